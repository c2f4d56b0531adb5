"""The jobs that make what users install, or that try it on another system."""
import os
import sys

from jobs.machine import cores
from jobs.runner import ROOT, USAGE, Failed, Run

PACKAGED = "build/package/bin/atrest"
# Patterns of the files that the jobs make.
ARCHIVE = "build/portable/atrest-*.tar.gz"
DEB = "build/package/atrest_*.deb"


def require_root(why: str) -> None:
    if os.getuid() != 0:
        raise Failed(f"this job must run as root, because {why}")


def job_portable(run: Run) -> None:
    """Make build/portable/atrest-VERSION-ARCH.tar.gz, which runs on any Linux, and test it."""
    run.install()
    run.build("package", "all", "portable_launcher")
    run.step(sys.executable, "packaging/portable/make_archive.py", "build/package",
             "build/portable")
    run.step(sys.executable, "-B", "packaging/portable/portable_test.py", *ROOT.glob(ARCHIVE))


def job_deb(run: Run) -> None:
    """Make the Debian package in build/package, and test it on a fresh Debian (needs root)."""
    require_root("it installs the package in a new root file system")
    run.install("root", "deb")
    run.build("package")
    for older in ROOT.glob(DEB):
        older.unlink()
    run.step("cpack", "--preset", "package")
    # The packaged programs have no fault injection. Like the real server, atrest-server answers an
    # unknown option with its usage and exit code 0; an unknown fault would give 1.
    run.step("build/package/bin/atrest-server", "--fault", "no/such-fault")
    run.step(PACKAGED, "list", "--faults")
    run.step(PACKAGED, "run", "--target", "inproc", "--fault", "key/without-channel", ok=(USAGE,))
    run.step(PACKAGED, "run", "--target", "inproc", "--jobs", cores(), "--quiet")
    run.step(sys.executable, "ci/platforms/packages.py", "--deb", *ROOT.glob(DEB))


def job_packages(run: Run) -> None:
    """Build the package and CMake projects that use atrest on Debian 12 and 13 (needs root)."""
    require_root("it builds in new root file systems")
    run.install("root")
    run.step(sys.executable, "ci/platforms/packages.py")


def job_arm64(run: Run) -> None:
    """Cross-compile with aarch64-linux-gnu-g++ of GCC 16, and run tests in an emulator."""
    run.install("arm64")
    run.build("package", "atrest")
    run.step(sys.executable, "ci/platforms/arm64.py", PACKAGED)


def job_clean_root(run: Run) -> None:
    """Run ./ci/demo and ./ci/test on a freshly installed Debian (needs root)."""
    require_root("it uses debootstrap and chroot")
    run.install("root")
    root = run.options.root
    if root is None:
        root = ROOT / "build/roots/clean"
        run.step("rm", "-rf", "--one-file-system", root)
    run.step(sys.executable, "-B", "ci/platforms/clean_root.py", run.options.suite, root.resolve())
