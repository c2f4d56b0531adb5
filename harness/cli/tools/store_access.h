// Finds the parts of a store directory that a command cannot read: symbolic links that it does not
// follow, and files that the user has no permission for. Such parts are not damage, and a command
// must not report success without them.
// Errors: CommandError. Threads: one.
#pragma once

#include <string>
#include <vector>

namespace atrest::cli {

// Ends a command that follows no links if one in the store leads to data.
void RefuseLinks(const std::string& directory);
// Ends the command if the user may not read a file of the store.
void RefuseUnreadableFiles(const std::string& directory);

// Returns a sentence for each link whose data a reading command has left out. The readers of
// JetStream follow links as its server does, so only a broken link is reported for such a store.
std::vector<std::string> SkippedLinks(const std::string& directory, bool is_jetstream);
// Returns the directories that the links in a store lead to.
std::vector<std::string> LinkedDirectories(const std::string& directory);

}  // namespace atrest::cli
