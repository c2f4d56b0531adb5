// What a volume holds besides a store: the file system's lost+found, the files of the server's
// process, and the incomplete output of one of our commands.
// Errors: what cannot be read is not recognised. Threads: pure functions.
#pragma once

#include <string>
#include <string_view>

#include "reference/env/env.h"

namespace atrest::stores {

inline constexpr char kLostAndFound[] = "lost+found";
// A command writes here if its output directory exists already. No channel can have this name.
inline constexpr char kUnfinishedInVolume[] = ".atrest.unfinished";

// These look at the last component of PATH.
bool IsLostAndFound(std::string_view path);
// Rotated and compressed logs count too.
bool IsNamedLikeLog(std::string_view path);
// A log, a pid file or a ports file.
bool IsNamedLikeProcessFile(std::string_view path);

// Whether TEXT begins as the lines of both servers' logs do: with the process ID and the time,
// which are optional, and a level such as [INF].
bool BeginsLikeLogLine(std::string_view text);

// Whether DIRECTORY exists and has no entry other than lost+found.
bool IsEmptyVolume(env::FileSystem& files, const std::string& directory);
// Fails if a command has left its incomplete output in DIRECTORY.
Status CheckHasNoUnfinishedOutput(env::FileSystem& files, const std::string& directory);

}  // namespace atrest::stores
