// Mistakes that only a crash reveals. A name begins with the weakest persistence model of
// `atrest crash` that shows the fault.
ATREST_FAULT(AckedBeforeSynced, "crash/ext4-acked-before-sync", kConformance, kCrash,
             "P1-acked",
             "a message is acknowledged when it is written, and synced only later",
             "a killed process loses nothing that it has written, so only a power loss shows it")
ATREST_FAULT(RenamedUnsynced, "crash/xfs-renamed-unsynced", kConformance, kCrash,
             "P6-recovers",
             "the compacted subscriptions file replaces the old one without having been synced",
             "ext4 writes a file's data before it renames the file over another, and so hides it")
ATREST_FAULT(RewrittenInPlace, "crash/kill-rewritten-in-place", kConformance, kCrash,
             "P6-recovers",
             "the subscriptions file is compacted in place: it is truncated and written again",
             "the result is correct, and the file is incomplete only between two system calls")
