# Toolchain file for 64-bit ARM with the cross compiler of GCC 16. ATREST_SYSROOT is a root of
# arm64 packages, as ci/platforms/arm64.py makes one; programs that the build runs are run by QEMU.
set(CMAKE_SYSTEM_NAME Linux)
set(CMAKE_SYSTEM_PROCESSOR aarch64)
set(CMAKE_CXX_COMPILER aarch64-linux-gnu-g++)
set(CMAKE_LIBRARY_ARCHITECTURE aarch64-linux-gnu)

list(APPEND CMAKE_TRY_COMPILE_PLATFORM_VARIABLES ATREST_SYSROOT)
set(CMAKE_SYSROOT ${ATREST_SYSROOT})
set(CMAKE_FIND_ROOT_PATH_MODE_PROGRAM NEVER)
set(CMAKE_FIND_ROOT_PATH_MODE_LIBRARY ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_INCLUDE ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_PACKAGE ONLY)
set(ENV{PKG_CONFIG_SYSROOT_DIR} ${ATREST_SYSROOT})
set(ENV{PKG_CONFIG_LIBDIR}
    ${ATREST_SYSROOT}/usr/lib/aarch64-linux-gnu/pkgconfig:${ATREST_SYSROOT}/usr/share/pkgconfig)

set(CMAKE_CROSSCOMPILING_EMULATOR qemu-aarch64-static -L ${ATREST_SYSROOT})
