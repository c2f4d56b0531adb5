"""The jobs that run tests or fuzz targets under sanitizers."""
from jobs import sanitizer_reports
from jobs.runner import LONG, NOT_LONG, REPORTS, ROOT, Failed, Run, say

REPORTS_SHOWN = 5
# The release gate runs the regular tests except these, which leaves two fifths of their time. It
# keeps all unit tests, the parsers' seed inputs, and the store tools and the server on bad input.
NOT_SELECTED = (
    # These test scripts and packaging rather than C++ code.
    "tidy citations page_index packaging ci_examples containers flake_test jobs_test "
    # These run many scenarios through code that the unit tests and shorter scripts also reach.
    "run_program reference_over_the_wire atrest_program prove_program crash_program "
    "saved_failures findings_program false_successes foreign_server secured_target store_option "
    "demo_test rehearse_stan secured_stan "
    "named_defects option_spellings bench_program adapters sqlcipher replicated_log "
    # These mostly wait for clusters or for real servers, or repeat a tool on more data.
    "cluster_faults cluster_target node_faults server_partitions rehearse_program crosscheck "
    "operator_mode stale_node secured_plans audit_stan large_stores").split()
# The values of --tests, with their options for ctest.
TESTS = {
    "all": (),
    "regular": NOT_LONG,
    "long": LONG,
    "selection": (*NOT_LONG, "-E", f"^({'|'.join(NOT_SELECTED)})$"),
    "codec": ("-L", "^codec$"),
    "ladder": ("-R", "DamageLadder"),
    "overlap": ("-R", "^(overlap|shared_cluster)$"),
}
# The build targets of the values that do not need everything.
TARGETS = {"codec": ["tests_codec"], "overlap": ["atrest", "atrest-server"]}


def test_sanitized(run: Run, preset: str, tests: str) -> None:
    """Runs tests, and also fails if a sanitizer has reported anything in any process."""
    folder = REPORTS / preset
    try:
        with sanitizer_reports.collected_in(folder):
            run.test(preset, *TESTS[tests])
    finally:
        reports = sorted(folder.glob("*"))
        for report in reports[:REPORTS_SHOWN]:
            say(f"\n{report.relative_to(ROOT)}:\n{report.read_text(errors='replace')}")
    if reports:
        raise Failed(f"sanitizer reports in {folder.relative_to(ROOT)}: {len(reports)}")


def build_and_test(run: Run, preset: str) -> None:
    run.install()
    run.build(preset, *TARGETS.get(run.options.tests, []))
    test_sanitized(run, preset, run.options.tests)


def job_asan(run: Run) -> None:
    """Run the tests under the address, leak and undefined-behaviour sanitizers."""
    build_and_test(run, "ladder" if run.options.tests == "ladder" else "asan")


def job_tsan(run: Run) -> None:
    """Run the tests under the thread sanitizer."""
    build_and_test(run, "tsan")


def job_fuzz(run: Run) -> None:
    """Run each libFuzzer target under sanitizers for --seconds N."""
    run.install("clang")
    fuzzers, work = ROOT / "build/fuzz/fuzzers", ROOT / "build/fuzz/work"
    for stale in fuzzers.glob("*.seeds"):
        stale.unlink()
    run.build("fuzz", "fuzzers")
    targets = sorted(path.stem for path in fuzzers.glob("*.seeds"))
    if not targets:
        raise Failed("no fuzz target was built")
    for name in targets:
        corpus = work / name
        corpus.mkdir(parents=True, exist_ok=True)
        seeds = (fuzzers / f"{name}.seeds").read_text().split()
        run.step(f"build/fuzz/fuzzers/{name}", f"-max_total_time={run.options.seconds}",
                 "-timeout=10", "-print_final_stats=1",
                 f"-artifact_prefix={work.relative_to(ROOT)}/{name}-",
                 corpus.relative_to(ROOT), *seeds)
