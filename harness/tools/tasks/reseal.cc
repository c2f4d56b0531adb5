#include "harness/tools/tasks/reseal.h"

#include <utility>

#include "harness/stores/live/view.h"
#include "harness/tools/reseal/reseal_report.h"
#include "harness/tools/source/analysis.h"
#include "harness/tools/source/sql/input.h"
#include "harness/tools/source/stan/analysis.h"
#include "harness/tools/tasks/sql/copy.h"
#include "harness/tools/tasks/store_in_use.h"
#include "reference/base/assign.h"
#include "reference/env/posix_env.h"

namespace atrest::tasks {
namespace {

using source::Kind;

Status CheckIsResealable(const source::Source& store, const ResealTask& task,
                         const reseal::Request& request) {
  if (request.is_jetstream && !task.source.server_options.empty())
    return {Code::kInvalid, "server options apply only to NATS Streaming"};
  if (!reseal::HasStore(request)) {
    return store.kind == Kind::kStanFiles ? reseal::Damaged(store.name, "server.dat is missing")
                                          : store.Refusal();
  }
  ATREST_TRY(CheckIsOutside(task.output.path, store.name));
  return CheckIsWhollyReadable(store.name);
}

analysis::Judgement JudgeStanCopy(const ResealTask& task, const reseal::Request& request) {
  source::Request copy = task.source;
  copy.paths = {task.output.path};
  copy.keys.clear();
  if (request.key && task.output.key)
    copy.keys.push_back({request.key->key, "--key-file " + task.output.key->file});
  return source::JudgeResealedStan(request.store.files, task.source, copy);
}

Ending WriteResealed(const source::Source& store, const ResealTask& task,
                     const reseal::Request& request, const Console& console) {
  env::PosixFileSystem files;
  env::SystemClock clock;
  env::SystemEntropy entropy;
  ATREST_ASSIGN(const std::string path, WithoutLink(task.output.path));
  ATREST_ASSIGN(const auto out, rescue::OutFolder::Make(files, path, rescue::SyncFileSystemOf));
  console.on_output(out->path());
  auto resealed = reseal::Reseal(request, {files, clock, entropy}, *out);
  // What a running server is writing looks like damage.
  if (HasSourceChanged(task.source))
    return RefuseChangingStore(task.output.has_json_report, console);
  const Code code = resealed.status().code();
  if (code == Code::kInvalid || code == Code::kCorrupt) return resealed.status();
  const Status finished = resealed.ok() ? out->Finish() : resealed.status();
  if (!finished.ok()) return NotWritten(finished);
  reseal::Summary& summary = resealed.value();
  if (!request.is_jetstream) summary.judgement = JudgeStanCopy(task, request);
  AddUseOfSource(task.source, summary.judgement.carried_over);
  if (task.output.key && task.output.key->doubt)
    summary.to_check.push_back(*task.output.key->doubt);
  WarnOfNewKey(task.output, summary.notes);
  ATREST_TRY(AddSkippedLinks(store.name, summary.to_check));
  return PrintReseal(request, summary, task.output, console);
}

Ending ResealFiles(const source::Source& store, const ResealTask& task, const Console& console) {
  const source::Request& given = task.source;
  if (!given.server_options.empty())
    ATREST_TRY(forecast::LimitsOf(store.name, source::StartedHere(given.server_options)).status());
  if (!store.trouble.ok() || store.kind == Kind::kOtherStore) return store.Refusal();
  source::ListedStore listed(store, given, false);
  if (!store.is_file()) ATREST_TRY(listed.List());
  reseal::Request request{std::move(listed.store())};
  if (task.output.key) {
    ATREST_ASSIGN(request.key, KeyToEncryptWith(*task.output.key));
  }
  request.cipher = task.output.cipher;
  request.question = QuestionAbout(store, given);
  request.as_stored = task.as_stored;
  request.crc_polynomial = given.crc_polynomial;
  request.is_jetstream = store.kind == Kind::kJetStream;
  if (request.is_jetstream && request.key && !request.cipher)
    request.cipher = given.jetstream_cipher;
  ATREST_TRY(CheckIsResealable(store, task, request));
  if (given.view && given.view->has_changed())
    return RefuseChangingStore(task.output.has_json_report, console);
  return WriteResealed(store, task, request, console);
}

}  // namespace

Ending Reseal(const ResealTask& task, const Console& console) {
  ATREST_TRY(source::CheckIsNoDataSource(task.output.path));
  ATREST_ASSIGN(const auto sources, source::Open(task.source, source::Reach::kDirectories));
  const source::Source& store = sources.named.front();
  if (store.kind == Kind::kStanSql)
    return ResealSql(store, task.source, task.output, task.as_stored, console);
  ATREST_TRY(CheckHasNoSqlSettings(task.output));
  if (sources.named.size() > 1)
    return Status(Code::kInvalid, "specify only one store, and reseal each node separately");
  return ResealFiles(store, task, console);
}

}  // namespace atrest::tasks
