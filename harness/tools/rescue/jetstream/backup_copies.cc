#include "harness/tools/rescue/jetstream/backup_copies.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "harness/base/text.h"

namespace atrest::rescue {
namespace {

bool HasConsumerNamed(const StreamCopy& copy, const std::string& name) {
  return std::ranges::count(copy.files.consumers, name, &stores::jetstream::ConsumerFiles::name) >
         0;
}

bool IsDoubtfulConsumer(const StreamCopy& copy, const std::string& name) {
  return copy.backup != nullptr && std::ranges::contains(copy.backup->doubtful_consumers, name);
}

// A store among the copies shows which consumers the stream has now.
void ReportUnsavedConsumers(const std::vector<const StreamCopy*>& copies, Rescued& outcome) {
  uint64_t expected = 0;
  for (const StreamCopy* copy : copies) {
    if (copy->backup == nullptr) return;
    if (copy->backup->is_incomplete || !copy->backup->state) continue;
    expected = std::max(expected, copy->backup->state->consumers);
  }
  if (expected <= outcome.consumers.size()) return;
  outcome.to_check.push_back("the backup has only " + std::to_string(outcome.consumers.size()) +
                             " of the " + Counted(expected, "consumer") +
                             " that the stream had. Create the others again if they were durable");
}

}  // namespace

Status AssignAccountsToBackups(std::vector<StreamCopy>& copies) {
  std::map<std::string, std::set<std::string>> owners;  // By the name of the stream.
  std::set<std::string> accounts;
  for (const StreamCopy& copy : copies) {
    if (copy.folder.is_raft || (copy.backup != nullptr && !copy.backup->has_account)) continue;
    const std::string account = copy.folder.account.empty() ? "$G" : copy.folder.account;
    owners[copy.folder.stream].insert(account);
    accounts.insert(account);
  }
  for (StreamCopy& copy : copies) {
    if (copy.backup == nullptr || copy.backup->has_account || accounts.empty()) continue;
    const std::set<std::string>& own = owners[copy.folder.stream];
    const std::set<std::string>& possible = own.empty() ? accounts : own;
    const bool is_named = accounts.contains(copy.backup->parent_name);
    if (!is_named && possible.size() > 1) {
      return {Code::kUnsupported,
              "a backup does not say which account its stream belongs to, and " +
                  copy.folder.stream + " in " + copy.store_name + " could belong to " +
                  Join(possible, " or ") +
                  ". Put the backup's folder into a directory that is named after the account"};
    }
    copy.folder.account = is_named ? copy.backup->parent_name : *possible.begin();
  }
  return {};
}

void PreferIntactConsumers(const std::vector<StreamCopy*>& copies) {
  const auto is_intact_somewhere = [&](const std::string& name) {
    return std::ranges::any_of(copies, [&](const StreamCopy* copy) {
      return !IsDoubtfulConsumer(*copy, name) &&
             std::ranges::any_of(copy->files.consumers, [&](const auto& consumer) {
               return consumer.name == name && consumer.state && !consumer.meta.json.empty();
             });
    });
  };
  for (StreamCopy* copy : copies) {
    if (copy->backup == nullptr) continue;
    for (const std::string& name : copy->backup->doubtful_consumers) {
      if (!is_intact_somewhere(name)) continue;
      std::erase_if(copy->files.consumers, [&](const auto& it) { return it.name == name; });
    }
  }
}

void ReportBackups(const std::vector<const StreamCopy*>& copies, Rescued& outcome) {
  if (copies.front()->backup != nullptr && copies.front()->backup->was_in_memory)
    outcome.notes.emplace_back("the stream was kept in memory, and gets file storage");
  ReportUnsavedConsumers(copies, outcome);
  uint64_t expected = 0;
  for (const StreamCopy* copy : copies) {
    if (copy->backup == nullptr || !copy->backup->is_incomplete) continue;
    if (copy->backup->state) expected = std::max(expected, copy->backup->state->consumers);
    if (!copy->backup->state && copies.size() == 1)
      outcome.to_check.emplace_back("consumers may be missing, because the backup is incomplete");
    for (const std::string& name : copy->backup->doubtful_consumers) {
      if (!HasConsumerNamed(*copy, name)) continue;
      outcome.to_check.push_back("consumer " + name + " was read from a damaged part of " +
                                 copy->store_name + ", so its position may be wrong");
    }
  }
  // The count includes consumers that no backup has, such as those in memory.
  const auto has_all_that_were_saved = [&](const StreamCopy* copy) {
    return copy->backup != nullptr && !copy->backup->is_incomplete && copy->backup->state &&
           copy->backup->state->consumers == expected && !copy->files.consumers.empty();
  };
  if (expected <= outcome.consumers.size() || std::ranges::any_of(copies, has_all_that_were_saved))
    return;
  outcome.lost.push_back(std::to_string(expected - outcome.consumers.size()) + " of the " +
                         Counted(expected, "consumer") +
                         " that the stream had when it was backed up");
}

}  // namespace atrest::rescue
