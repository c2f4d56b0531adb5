// The statements that the SQL store prepares at its start, for the tables of sql.md 1. Clients and
// logs quote a statement that fails, so those that the real server also runs have its exact text.
// Their order decides which one a start reports when a table or column is missing (sql.md 4).
#pragma once

namespace atrest::sql {

inline constexpr char kSelectLock[] = "SELECT id, tick from StoreLock FOR UPDATE";
inline constexpr char kInsertLock[] = "INSERT INTO StoreLock (id, tick) VALUES (?, ?)";
inline constexpr char kUpdateLock[] = "UPDATE StoreLock SET id=?, tick=?";

inline constexpr char kCountServers[] = "SELECT COUNT(uniquerow) FROM ServerInfo";
inline constexpr char kUpdateServer[] =
    "UPDATE ServerInfo SET id=?, proto=?, version=? WHERE uniquerow=1";
inline constexpr char kInsertServer[] =
    "INSERT INTO ServerInfo (id, proto, version) VALUES (?, ?, ?)";
inline constexpr char kSelectServer[] =
    "SELECT id, proto, version FROM ServerInfo WHERE uniquerow=1";

inline constexpr char kInsertClient[] = "INSERT INTO Clients (id, hbinbox, proto) VALUES (?, ?, ?)";
inline constexpr char kDeleteClient[] = "DELETE FROM Clients WHERE id=?";

inline constexpr char kInsertChannel[] =
    "INSERT INTO Channels (id, name, maxmsgs, maxbytes, maxage) VALUES (?, ?, ?, ?, ?)";
inline constexpr char kSaveLastSequence[] = "UPDATE Channels SET maxseq=? WHERE id=?";
inline constexpr char kMarkChannelDeleted[] = "UPDATE Channels SET deleted=true WHERE id=?";

inline constexpr char kInsertMessage[] = "INSERT INTO Messages VALUES (?, ?, ?, ?, ?)";
inline constexpr char kSelectMessage[] =
    "SELECT timestamp, data FROM Messages WHERE id=? AND seq=?";
inline constexpr char kSelectSequenceAtTime[] =
    "SELECT seq FROM Messages WHERE id=? AND timestamp>=? ORDER BY seq LIMIT 1";
inline constexpr char kSelectExpired[] =
    "SELECT COUNT(seq), COALESCE(MAX(seq), 0), COALESCE(SUM(size), 0) FROM Messages "
    "WHERE id=? AND timestamp<=?";
inline constexpr char kDeleteMessagesUpTo[] = "DELETE FROM Messages WHERE id=? AND seq<=?";

inline constexpr char kCountSubscriptions[] =
    "SELECT COUNT(subid) FROM Subscriptions WHERE id=? AND deleted=FALSE";
inline constexpr char kInsertSubscription[] =
    "INSERT INTO Subscriptions (id, subid, proto) VALUES (?, ?, ?)";
inline constexpr char kUpdateSubscription[] =
    "UPDATE Subscriptions SET proto=? WHERE id=? AND subid=?";
inline constexpr char kMarkSubscriptionDeleted[] =
    "UPDATE Subscriptions SET deleted=TRUE WHERE id=? AND subid=?";
inline constexpr char kDeleteSubscription[] = "DELETE FROM Subscriptions WHERE id=? AND subid=?";
inline constexpr char kSaveLastSent[] =
    "UPDATE Subscriptions SET lastsent=? WHERE id=? AND subid=?";

inline constexpr char kDeleteAllPending[] = "DELETE FROM SubsPending WHERE subid=?";
inline constexpr char kInsertPendingSequence[] =
    "INSERT INTO SubsPending (subid, `row`, seq) VALUES (?, ?, ?)";
inline constexpr char kInsertPendingRow[] =
    "INSERT INTO SubsPending (subid, `row`, lastsent, pending, acks) VALUES (?, ?, ?, ?, ?)";
inline constexpr char kDeletePendingSequence[] = "DELETE FROM SubsPending WHERE subid=? AND seq=?";
inline constexpr char kDeletePendingRow[] = "DELETE FROM SubsPending WHERE subid=? AND `row`=?";

// clang-format off
inline constexpr const char* kPreparedAtStart[] = {
    kSelectLock, kCountServers, kUpdateServer, kInsertClient, kInsertChannel, kInsertMessage,
    kSelectMessage, kSaveLastSequence, kSelectExpired, kCountSubscriptions, kInsertSubscription,
    kDeleteAllPending, kSaveLastSent, kInsertPendingSequence, kInsertPendingRow,
    kMarkChannelDeleted};
// clang-format on

}  // namespace atrest::sql
