#include "harness/scenario/members.h"

#include <algorithm>

#include "harness/scenario/jetstream/block_members.h"
#include "harness/scenario/jetstream/members.h"
#include "harness/scenario/overlap.h"
#include "harness/scenario/settings.h"
#include "harness/scenario/settings_json.h"
#include "reference/base/bytes.h"

namespace atrest::scenario {
namespace {

using Json = nlohmann::ordered_json;

// The values that only steps have.

constexpr Codec<int64_t> kPlace = {[](const JsonCursor& c) { return c.Signed(); }, AsItIs};
constexpr Codec<std::string> kHex = {
    [](const JsonCursor& c) { return c.Hex(); },
    [](const std::string& s) -> Json { return ToHex(AsBytes(s)); }};
constexpr Codec<uint32_t> kInFlight = {ReadUpTo<uint32_t, INT32_MAX>, AsItIs};
constexpr Codec<uint8_t> kByte = {ReadUpTo<uint8_t, UINT8_MAX>, AsItIs};

constexpr const char* kAt[] = {"write", "sync"};
constexpr const char* kHow[] = {"kill", "full"};

// True for the one word that there is, false where the member is left out.
template <const char* kWord>
constexpr Codec<bool> kOnly = {[](const JsonCursor& cursor) {
                                 if (cursor.Text() != kWord)
                                   cursor.Fail("only \"" + std::string(kWord) + "\" is known");
                                 return true;
                               },
                               [](const bool&) -> Json { return kWord; }};
constexpr char kData[] = "data";
constexpr char kManual[] = "manual";

constexpr const char* kBatches[] = {"none", "commit", "open", "fast"};
constexpr const char* kDatabaseActions[] = {"execute", "stop", "kill", "freeze", "start"};

// A path below the store and nowhere else.
void SayPath(const char* member, std::string& path, Form& form) {
  form.Need(member, path, kFileName);
  const bool leaves =
      path.empty() || path.front() == '/' || ("/" + path + "/").find("/../") != std::string::npos;
  form.Refuse(leaves, member, "a path below the store is expected");
}

void SayCopy(std::string& name, Form& form) {
  form.Need("copy", name, kText);
  form.Refuse(name.empty() || name.find('/') != std::string::npos || name[0] == '.', "copy",
              "a name without \"/\" that does not begin with a dot is expected");
}

// Where a subscription begins. Without AGO_MS it cannot be a time.
void SayFrom(From& from, uint64_t& sequence, int64_t* ago_ms, Form& form) {
  form.List("from", true);
  if (form.is_writing()) {
    Json& json = form.json()["from"] = NameOf(from);
    if (from == From::kSequence) json = sequence;
    if (from == From::kTimeDelta) json = {{"ago_ms", *ago_ms}};
  }
  if (!form.is_reading()) return;
  JsonCursor said = form.cursor().Need("from");
  if (ago_ms != nullptr && said.is_object()) {
    from = From::kTimeDelta;
    *ago_ms = kTime.read(said.Need("ago_ms"));
    return said.Finish();
  }
  from = From::kSequence;
  if (!said.is_string()) return void(sequence = said.Unsigned());
  for (const From word : {From::kFirst, From::kLast, From::kNew}) {
    if (said.Text() == NameOf(word)) from = word;
  }
  form.Refuse(from == From::kSequence, "from",
              ago_ms == nullptr
                  ? "\"first\", \"last\", \"new\" or a sequence is expected"
                  : "\"first\", \"last\", \"new\", a sequence or {\"ago_ms\": n} is expected");
}

// The members, kind by kind.

void Say(UseGolden& s, Form& form) { form.Whole(s.name, kText); }

void Say(Start& s, Form& form) {
  for (const Setting& setting : AllSettings()) form.List(setting.name);
  if (form.is_reading()) s.settings = ParseSettings(form.cursor(), form.keys());
  if (form.is_writing()) form.json() = SettingsJson(s.settings);
}

void Say(Publish& s, Form& form) {
  form.Need("channel", s.channel, kText);
  form.Need("payloads", s.payloads, kPayloads);
  form.May("client", s.client, kText);
  form.May("explicit_empty", s.explicit_empty, kFlag);
  form.May("headers", s.headers, kHeaders);
  form.May("batch", s.batch, kOneOf<Publish::Batch, kBatches>);
}

void Say(Read& s, Form& form) {
  form.Need("channel", s.channel, kText);
  SayFrom(s.from, s.sequence, nullptr, form);
  form.May("max", s.max, kNumber, UINT64_MAX);
}

// What has no members is an object all the same.
void SayNothing(Form& form) {
  if (form.is_reading()) form.cursor().Finish();
}

void Say(Stop&, Form& form) { SayNothing(form); }

void Say(Kill& s, Form& form) { form.May("power", s.power, kFlag); }

void Say(Wait& s, Form& form) { form.Need("ms", s.ms, kTime); }

void Say(Interrupt& s, Form& form) {
  form.Need("at", s.at, kEither<Interrupt::At, kAt>);
  form.Need("count", s.count, kNumber);
  form.Refuse(s.count == 0, "count", "it counts from 1");
  form.Need("how", s.how, kEither<Interrupt::How, kHow>);
  const bool is_full = s.how == Interrupt::How::kFull;
  form.Refuse(is_full && s.at == Interrupt::At::kSync, "at", "a full disk fails writes");
  std::optional<uint64_t> writes;
  if (s.writes != 0) writes = s.writes;
  form.May("writes", writes, kNumber);
  form.Refuse(writes && !is_full, "writes", "only a full disk has room again");
  form.Refuse(writes == 0, "writes", "at least one write fails");
  s.writes = writes.value_or(0);
  form.May("file", s.file, kFileName);
}

void Say(Tamper& s, Form& form) {
  if (form.is_reading()) s.operations = ParseTamperOperations(form.cursor());
  if (!form.is_writing()) return;
  form.json() = Json::array();
  for (TamperOperation& operation : s.operations) {
    Json json = {{"op", NameOf(operation)}};
    Form members(json);
    Members(operation, members);
    form.json().push_back(std::move(json));
  }
}

void Say(Inspect& s, Form& form) {
  if (form.is_reading()) {
    for (const auto& [name, unused] : form.keys()) s.keys.push_back(name);
  }
  form.Say("keys", s.keys, kListOf<std::string, kText>);
  for (size_t i = 0; form.is_reading() && i < s.keys.size(); ++i) {
    if (!form.keys().contains(s.keys[i]))
      form.cursor().Need("keys").Items()[i].Fail("no key of this name in /keys");
  }
  form.Say("texts", s.texts, kListOf<std::string, kBytes>);
  form.Refuse(std::ranges::find(s.texts, "") != s.texts.end(), "texts",
              "an empty text is found everywhere");
}

void Say(Elect&, Form& form) { SayNothing(form); }

void Say(Pause&, Form& form) { SayNothing(form); }
void Say(Resume&, Form& form) { SayNothing(form); }

void Say(CheckReplicas& s, Form& form) {
  constexpr uint64_t kStartsMax = 5;
  form.May("starts", s.starts, kNumber, CheckReplicas().starts);
  form.Refuse(s.starts < 1 || s.starts > kStartsMax, "starts", "1 to 5 starts are expected");
}

void Say(Await& s, Form& form) {
  form.May("ms", s.ms, kTime, Await().ms);
  form.Refuse(s.ms == 0, "ms", "some time is expected");
  form.May("snapshot", s.snapshot, kFlag);
}

void Say(Database& s, Form& form) {
  form.Need("do", s.does, kOneOf<Database::Does, kDatabaseActions>);
  form.May("sql", s.sql, kText);
  form.Refuse(s.sql.empty() == (s.does == Database::Does::kExecute), "",
              "\"execute\" needs \"sql\", and nothing else takes it");
}

void Say(Overlap& s, Form& form) { OverlapMembers(s, form); }

void Say(Connect& s, Form& form) { form.NeedName("client", s.client); }
void Say(Disconnect& s, Form& form) { form.NeedName("client", s.client); }
void Say(Vanish& s, Form& form) { form.NeedName("client", s.client); }

void Say(Subscribe& s, Form& form) {
  form.NeedName("client", s.client);
  form.NeedName("name", s.name);
  form.Need("channel", s.channel, kText);
  SayFrom(s.from, s.sequence, &s.time_delta_ms, form);
  form.May("durable", s.durable, kText);
  form.May("queue", s.queue, kText);
  form.Say("max_in_flight", s.max_in_flight, kInFlight);
  form.Say("ack_wait_s", s.ack_wait_s, kAckWait);
  form.May("acks", s.manual_acks, kOnly<kManual>);
}

void Say(Receive& s, Form& form) { form.NeedName("subscription", s.subscription); }
void Say(CloseSubscription& s, Form& form) { form.NeedName("subscription", s.subscription); }
void Say(Unsubscribe& s, Form& form) { form.NeedName("subscription", s.subscription); }

void Say(Ack& s, Form& form) {
  form.NeedName("subscription", s.subscription);
  form.NeedSequences(s.sequences);
}

void Say(Request& s, Form& form) {
  form.NeedName("subject", s.subject);
  form.Need("payload", s.payload, kBytes);
}

void Say(Raw& s, Form& form) { form.Need("bytes", s.bytes, kBytes); }

void Say(ClientStep& step, Form& form) {
  std::visit([&](auto& each) { Say(each, form); }, step);
}

void Say(JetstreamStep& step, Form& form) { JetstreamMembers(step, form); }

// Changes to files. All begin with the file.

void Say(FlipByte& s, Form& form) {
  form.Need("at", s.at, kPlace);
  form.Need("xor", s.mask, kByte);
}
void Say(Truncate& s, Form& form) {
  form.May("size", s.size, kNumber);
  form.May("by", s.by, kNumber);
  form.Refuse(s.size.has_value() == s.by.has_value(), "", "either \"size\" or \"by\" is expected");
}
void Say(AppendBytes& s, Form& form) { form.Need("hex", s.bytes, kHex); }
void Say(RemoveFile&, Form&) {}
void Say(RenameFile& s, Form& form) { SayPath("to", s.to, form); }
void Say(MakeDirectory&, Form&) {}
void Say(AddNextBlock&, Form&) {}
void Say(ChangeRecord& s, Form& form) {
  form.Need("record", s.record, kNumber);
  form.May("from", s.from_data, kOnly<kData>);
  form.Need("offset", s.offset, kPlace);
  form.May("set", s.set, kByte);
  form.May("xor", s.flip, kByte);
  form.Refuse(s.set.has_value() == s.flip.has_value(), "", "either \"set\" or \"xor\" is expected");
  form.May("repairCrc", s.repair_crc, kFlag);
}
template <typename OfTwo>
void SayTwo(OfTwo& s, Form& form) {
  form.Need("a", s.a, kNumber);
  form.Need("b", s.b, kNumber);
}
void Say(SwapData& s, Form& form) { SayTwo(s, form); }
void Say(CopyData& s, Form& form) { SayTwo(s, form); }
void Say(SwapRecords& s, Form& form) { SayTwo(s, form); }
void Say(FillData& s, Form& form) {
  form.Need("record", s.record, kNumber);
  form.Need("bytes", s.bytes, kBytes);
  form.Refuse(s.bytes.empty(), "bytes", "at least one byte is expected");
}
void Say(RemoveRecord& s, Form& form) { form.Need("record", s.record, kNumber); }
void Say(EmptyBucket& s, Form& form) { form.Need("bucket", s.bucket, kText); }
void Say(SaveCopy& s, Form& form) { SayCopy(s.name, form); }
void Say(RestoreCopy& s, Form& form) {
  SayCopy(s.name, form);
  form.May("node", s.node, kText);
  const bool is_node = s.node.size() == 1 && s.node[0] >= 'a' && s.node[0] <= 'z';
  form.Refuse(form.Has("node") && !is_node, "node", "no such node");
}
void Say(ChangeRows& s, Form& form) { form.NeedName("statement", s.statement); }

struct OperationKind {
  const char* name;
  TamperOperation made;
};
// Rows in braces would keep the constant evaluator of g++ busy for most of a minute.
template <typename Operation>
OperationKind OperationOf(const char* name) {
  return {name, Operation{}};
}
const std::vector<OperationKind>& OperationKinds() {  // in the order of TamperOperation
  static const std::vector<OperationKind> all = {
      OperationOf<FlipByte>("flip"),
      OperationOf<Truncate>("truncate"),
      OperationOf<AppendBytes>("append"),
      OperationOf<RemoveFile>("remove"),
      OperationOf<RenameFile>("rename"),
      OperationOf<MakeDirectory>("mkdir"),
      OperationOf<ChangeRecord>("record"),
      OperationOf<SwapData>("swapData"),
      OperationOf<CopyData>("copyData"),
      OperationOf<FillData>("fillData"),
      OperationOf<RemoveRecord>("removeRecord"),
      OperationOf<SwapRecords>("swapRecords"),
      OperationOf<EmptyBucket>("emptyBucket"),
      OperationOf<SaveCopy>("save"),
      OperationOf<RestoreCopy>("restore"),
      OperationOf<ChangeRows>("sql"),
      OperationOf<AddNextBlock>("nextBlock"),
  };
  return all;
}

TamperOperation ParseOperation(JsonCursor cursor) {
  const JsonCursor name = cursor.Need("op");
  const auto kind = std::ranges::find(OperationKinds(), name.Text(), &OperationKind::name);
  if (kind == OperationKinds().end()) name.Fail("no such operation");
  TamperOperation operation = kind->made;
  const Keys no_keys;
  Form form(cursor, no_keys);
  Members(operation, form);
  cursor.Finish();
  return operation;
}

}  // namespace

const char* NameOf(const TamperOperation& operation) {
  return OperationKinds()[operation.index()].name;
}

void Members(TamperOperation& operation, Form& form) {
  const auto say = [&](auto& each) {
    if (!std::holds_alternative<ChangeRows>(operation)) SayPath("file", each.file, form);
    Say(each, form);
  };
  std::visit(say, operation);
}

void Members(Action& action, Form& form) {
  std::visit([&](auto& each) { Say(each, form); }, action);
}

std::vector<TamperOperation> AllOperations() {
  std::vector<TamperOperation> all;
  for (const OperationKind& kind : OperationKinds()) all.push_back(kind.made);
  return all;
}

std::vector<TamperOperation> ParseTamperOperations(const JsonCursor& cursor) {
  std::vector<TamperOperation> operations;
  for (const JsonCursor& item : cursor.Items()) operations.push_back(ParseOperation(item));
  return operations;
}

}  // namespace atrest::scenario
