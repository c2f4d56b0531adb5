#include "harness/tools/inspect/stan/text.h"

#include <utility>

#include "harness/base/table.h"
#include "harness/base/text_parts.h"
#include "harness/stores/stan/kind_names.h"
#include "harness/tools/inspect/paged_table.h"
#include "reference/base/go_quote.h"

namespace atrest::inspect {
namespace {

using std::to_string;

std::string DamageText(const std::vector<Damage>& damage) {
  if (damage.empty()) return "No damage found.\n";
  std::string text = "DAMAGE in " + Counted(damage.size(), "place", "places") + ":\n";
  Table table(
      {{"file"}, {"offset", Align::kRight}, {"bytes", Align::kRight}, {"kind"}, {"problem"}});
  for (const Damage& it : damage) {
    table.Add(
        {GoQuote(it.file), to_string(it.offset), to_string(it.bytes), NameOf(it.kind), it.why});
  }
  return text + table.Print(2);
}

std::string ReuseText(const std::vector<NonceReuse>& reuse) {
  if (reuse.empty()) return "";
  std::string text = "REUSED NONCES: " + to_string(reuse.size()) + ":\n";
  Table table({{"channel"}, {"cipher"}, {"nonce"}, {"key"}, {"data"}, {"sequence@slice:offset"}});
  for (const NonceReuse& it : reuse) {
    std::string places;
    for (const Place& place : it.at) {
      places += (places.empty() ? "" : " ") + to_string(place.sequence) + "@" +
                to_string(place.slice) + ":" + to_string(place.offset);
    }
    table.Add({GoQuote(it.channel), stores::NameOf(it.cipher), ToHex(it.nonce),
               it.key ? to_string(*it.key) : "none given",
               it.same_bytes ? "identical" : "different", places});
  }
  return text + table.Print(2);
}

std::string ClientsText(const std::vector<stores::ClientInfo>& clients) {
  if (clients.empty()) return "No clients.\n";
  Table table({{"client"},
               {"heartbeat inbox"},
               {"protocol", Align::kRight},
               {"ping interval (s)", Align::kRight},
               {"max missed pings", Align::kRight}});
  for (const stores::ClientInfo& it : clients) {
    table.Add({GoQuote(it.id), GoQuote(it.heartbeat_inbox), to_string(it.protocol),
               to_string(it.ping_interval_s), to_string(it.ping_max_out)});
  }
  return Counted(clients.size(), "client", "clients") + ":\n" + table.Print(2);
}

std::string SlicesText(const std::vector<Slice>& slices) {
  Table table({{"slice", Align::kRight},
               {"data bytes", Align::kRight},
               {"records", Align::kRight},
               {"padding", Align::kRight},
               {"index bytes", Align::kRight},
               {"index records", Align::kRight},
               {"index padding", Align::kRight}});
  for (const Slice& it : slices) {
    table.Add({to_string(it.number), to_string(it.data_size), to_string(it.records),
               to_string(it.data_padding), it.index_size ? to_string(*it.index_size) : "none",
               to_string(it.index_records), to_string(it.index_padding)});
  }
  return table.empty() ? "" : table.Print(2);
}

// What the subject and the reply of a message add to its channel's name.
std::string Remarks(const std::string& channel, const StoredMessage& message) {
  std::string remarks;
  if (!message.crc_ok) remarks += " WRONG CHECKSUM";
  if (message.subject != channel) remarks += " subject=" + GoQuote(message.subject);
  if (!message.reply.empty()) remarks += " reply=" + GoQuote(message.reply);
  if (message.payload) remarks += " payload=" + ShownPayload(*message.payload);
  return remarks.empty() ? "" : remarks.substr(1);
}

std::string OpenedBy(const StoredMessage& message) {
  if (!message.cipher) return "";
  return message.opened_by.empty() ? "no key" : "key " + Joined(message.opened_by);
}

Status PrintMessageTable(const Channel& channel, const MessageLister& list, std::ostream& out) {
  PagedTable table({{"sequence", Align::kRight},
                    {"slice", Align::kRight},
                    {"offset", Align::kRight},
                    {"time"},
                    {"data", Align::kRight},
                    {"cipher"},
                    {"nonce"},
                    {"decrypted by"},
                    {"plaintext", Align::kRight},
                    {"index"},
                    {""}},
                   out);
  ATREST_TRY(list(channel, [&](const StoredMessage& it) {
    table.Add({to_string(it.place.sequence), to_string(it.place.slice), to_string(it.place.offset),
               Utc(it.timestamp_ns), it.data_size ? to_string(*it.data_size) : "none",
               it.cipher ? stores::NameOf(*it.cipher) : "", it.cipher ? ToHex(it.nonce) : "",
               OpenedBy(it), it.plaintext_size ? to_string(*it.plaintext_size) : "",
               NameOf(it.index), Remarks(channel.name, it)});
  }));
  table.Flush();
  return Status();
}

std::string SubscriptionsText(const std::vector<stores::Subscription>& subscriptions) {
  Table table({{"subscription", Align::kRight},
               {"client"},
               {"durable"},
               {"queue group"},
               {"last sent", Align::kRight},
               {"pending"},
               {""}});
  for (const auto& [state, pending] : subscriptions) {
    table.Add({to_string(state.id), GoQuote(state.client_id),
               state.durable_name.empty() ? "" : GoQuote(state.durable_name),
               state.queue_group.empty() ? "" : GoQuote(state.queue_group),
               to_string(state.last_sent), Joined(pending), state.is_closed ? "closed" : ""});
  }
  return table.empty() ? "" : table.Print(2);
}

Status PrintChannelText(const Channel& channel, const MessageLister& list, std::ostream& out) {
  uint64_t messages = 0;
  for (const Tally& tally : channel.tallies) messages += tally.messages;
  out << "\nChannel " << GoQuote(channel.name) << ": " << Counted(messages, "message", "messages")
      << ", " << Counted(channel.subscriptions.size(), "subscription", "subscriptions") << "\n"
      << SlicesText(channel.slices);
  ATREST_TRY(PrintMessageTable(channel, list, out));
  out << SubscriptionsText(channel.subscriptions);
  return Status();
}

}  // namespace

Status PrintText(const Inspection& inspection, const MessageLister& list, std::ostream& out) {
  out << DamageText(inspection.damage) << ReuseText(inspection.nonce_reuse) << "\n"
      << (inspection.server ? "Cluster ID " + GoQuote(inspection.server->cluster_id) + ".\n"
                            : "No server information.\n")
      << ClientsText(inspection.clients);
  for (const Channel& channel : inspection.channels)
    ATREST_TRY(PrintChannelText(channel, list, out));
  if (!inspection.other_files.empty()) out << "\nFiles that are not part of the store:\n";
  for (const std::string& file : inspection.other_files) out << "  " << GoQuote(file) << "\n";
  return Status();
}

}  // namespace atrest::inspect
