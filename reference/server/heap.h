// The heap of a server's process. Payloads come and go by the megabyte, and to get fresh memory
// from the system in small pages takes as long as to encrypt them.
// Errors: none; another allocator than glibc's is left as it is.
// Threads: one object, of one thread.
#pragma once

namespace atrest::server {

class Heap {
 public:
  // From now on it grows in large steps, and keeps some of what is freed.
  Heap();
  // Asks for huge pages where it has grown, ahead of their use. Cheap where it has not.
  void FollowGrowth();

 private:
  char* huge_from_ = nullptr;
  char* end_ = nullptr;
};

}  // namespace atrest::server
