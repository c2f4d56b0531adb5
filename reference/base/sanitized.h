// Defines ATREST_SANITIZED in a build with the address, thread or memory sanitizer. Such a build is
// many times slower, and it reserves far more address space than it uses.
#pragma once

#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
#define ATREST_SANITIZED
#elif defined(__has_feature)
#if __has_feature(address_sanitizer) || __has_feature(thread_sanitizer) || \
    __has_feature(memory_sanitizer)
#define ATREST_SANITIZED
#endif
#endif
