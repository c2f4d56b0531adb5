#!/bin/bash
# Installs the Debian packages that the jobs of ci/run.py need and that are missing; nothing else.
#
#   ci/install.sh [GROUP...]     build (the default), programs (what these need, without their
#                                tests), demo, checks, clang, deb, root, arm64, flake
#
#   ci/install.sh --list GROUP...     names the packages, one a line, and installs nothing
#   ci/install.sh --or-name GROUP...  exits with 0 also on a system where it can only name them
#
# Debian 12 and 13, as root or with sudo. Nothing missing: it says nothing and touches nothing.
# On any other system, and without apt, it names the programs and libraries to install, and fails.
# Neither release of Debian has GCC 16 or CMake 4.4, so these two must be in PATH already.
# It names the packages before it installs them, and leaves no new service enabled or running.
# It never removes a package. Debian 12's default Boost (1.74, libboost-dev) excludes the 1.81 that
# is needed here, so where the former is installed this stops and says so; ATREST_REPLACE=1 lets apt
# replace what is in the way.
set -euo pipefail

GCC=16
CMAKE=4.4

fail() {
  echo "ci/install.sh: $*" >&2
  exit 1
}

# What a Debian package provides, in words that hold on any system.
describe() {
  case "$1" in
    libc6-dev) echo "the C library" ;;
    ninja-build) echo "Ninja" ;;
    ccache) echo "ccache (optional)" ;;
    clang-22) echo "clang 22, as clang++-22 (optional; the quick build needs it)" ;;
    mold) echo "mold (optional; the quick build needs it)" ;;
    python3) echo "Python 3.11 or later" ;;
    libboost-url*) echo "the compiled library url of Boost" ;;
    libboost*) echo "Boost 1.81 or later (from 1.86 on, with its compiled library process)" ;;
    libbotan*) echo "Botan 2.19 or 3" ;;
    nlohmann-json3-dev) echo "nlohmann-json 3" ;;
    libcli11-dev) echo "CLI11" ;;
    libnats-dev) echo "libnats (nats.c) 3.4 or later, with its NATS Streaming client" ;;
    libisal-dev) echo "ISA-L" ;;
    libssl-dev) echo "OpenSSL 3" ;;
    zlib1g-dev) echo "zlib" ;;
    libgtest-dev) echo "GoogleTest" ;;
    libgmock-dev) echo "GoogleMock" ;;
    librapidcheck-dev) echo "RapidCheck" ;;
    *) echo "${1%-dev}" ;;
  esac
}

distribution=none
if [ -r /etc/os-release ]; then
  distribution=$(. /etc/os-release && echo "${ID:-}-${VERSION_ID:-}")
fi
if [ "$distribution" = debian-12 ]; then
  boost=(libboost1.81-dev libboost-url1.81-dev) botan=libbotan-2-dev
else
  boost=(libboost-dev libboost-url-dev) botan=libbotan-3-dev
fi

programs=(libc6-dev ninja-build pkg-config ccache mold python3 "${boost[@]}" "$botan"
          nlohmann-json3-dev libcli11-dev libhighwayhash-dev libnats-dev libsnappy-dev
          libarchive-dev libdeflate-dev libisal-dev libpugixml-dev libssl-dev zlib1g-dev libpq-dev
          libmariadb-dev libzstd-dev)
demo=("${programs[@]}" python3-cryptography libgtest-dev libgmock-dev librapidcheck-dev
      libprotobuf-dev protobuf-compiler nats-server clang-22)
list=
exit_after_naming=1
case "${1:-}" in
  --list) list=1 && shift ;;
  --or-name) exit_after_naming=0 && shift ;;
esac
packages=()
for group in "${@:-build}"; do
  case "$group" in
    build)
      packages+=("${demo[@]}" python3-yaml postgresql postgresql-client mariadb-server-core
                 mariadb-client sqlcipher zstd) ;;
    demo) packages+=("${demo[@]}") ;;
    programs) packages+=("${programs[@]}") ;;
    clang) packages+=(clang-22 libclang-rt-22-dev) ;;
    checks) packages+=(flake8 mypy valgrind clang-format-22 clang-tidy-22) ;;
    deb) packages+=(dpkg-dev file) ;;
    root) packages+=(mmdebstrap debootstrap) ;;
    arm64) packages+=(qemu-user-static mmdebstrap) ;;
    flake) packages+=(stress-ng) ;;
    *) fail "no package group is called '$group'; there are build, programs, clang, deb, root," \
            "arm64, demo, checks and flake" ;;
  esac
done

if [ -n "$list" ]; then
  printf '%s\n' "${packages[@]}"
  exit 0
fi

if [[ "$distribution" != debian-1[23] ]] || ! command -v apt-get >/dev/null; then
  {
    echo "ci/install.sh: packages are installed automatically only on Debian 12 and 13 with apt."
    echo "Make sure that this system has the following, each library with its headers:"
    printf '  %s\n' "GCC $GCC or later" "CMake $CMAKE or later"
    for package in "${packages[@]}"; do echo "  $(describe "$package")"; done
  } >&2
  exit "$exit_after_naming"
fi

require() {
  [ "$(printf '%s\n' "$2" "$3" | sort -V | head -n 1)" = "$2" ] ||
    fail "atrest needs $1 $2 or later, but PATH has ${3:-none}. Debian's package is too old, so" \
         "install it from its makers or from conda-forge."
}
require GCC "$GCC" "$(g++ -dumpfullversion 2>/dev/null)"
require CMake "$CMAKE" "$(cmake --version 2>/dev/null | sed -n 's/^cmake version //p')"

# One dpkg-query for all of them; that it has never heard of one is no error here.
installed=$(dpkg-query -W -f '${db:Status-Status} ${Package}\n' "${packages[@]}" 2>/dev/null) ||
  true
missing=()
for package in "${packages[@]}"; do
  grep -qxF "installed $package" <<<"$installed" || missing+=("$package")
done
[ ${#missing[@]} -gt 0 ] || exit 0
echo "These Debian packages will be installed, with those that they need: ${missing[*]}" | fmt

as_root=()
if [ "$(id -u)" -ne 0 ]; then
  command -v sudo >/dev/null || fail "must install ${missing[*]}, but this is not root and there" \
                                     "is no sudo. Run ci/install.sh ${*:-build} as root."
  as_root=(sudo)
fi
apt() {
  "${as_root[@]}" env DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 LC_ALL=C \
    apt-get -q -o DPkg::Lock::Timeout=300 -o Acquire::Retries=3 -o Dpkg::Use-Pty=0 "$@"
}

may_remove=--no-remove
[ -z "${ATREST_REPLACE:-}" ] || may_remove=
apt update
# If the plan cannot be made, the installation below fails and says why.
plan=$(apt install --simulate --no-install-recommends $may_remove "${missing[@]}" 2>&1) || true
upgrades=$(sed -n 's/^Inst \([^ ]*\) \[.*/\1/p' <<<"$plan")
[ -z "$upgrades" ] || echo "These will be upgraded: $upgrades" | fmt
if server=$(grep -m 1 -xE 'nats-server|postgresql-[0-9]+|mariadb-server' <<<"$upgrades"); then
  fail "this would upgrade your own $server. Upgrade it when that suits you, and try again."
fi

. "$(dirname -- "$0")/platforms/services.sh"
links_before=$(service_links /etc)
units_before=$(active_units)
# The tests start private servers, so the packages must not start a service or create a PostgreSQL
# cluster. The two files that prevent this exist only during the installation.
temporary=()
clean_up() {
  [ ${#temporary[@]} -eq 0 ] || "${as_root[@]}" rm -f "${temporary[@]}"
  disable_new_services /etc "$links_before" "$units_before"
}
trap clean_up EXIT
write_unless_present() {
  [ ! -e "$1" ] && [ ! -L "$1" ] || return 0
  temporary+=("$1")
  "${as_root[@]}" install -D -m "$2" /dev/null "$1"
  printf '%s\n' "${@:3}" | "${as_root[@]}" tee "$1" >/dev/null
}
write_unless_present /usr/sbin/policy-rc.d 755 '#!/bin/sh' 'exit 101'
if [[ " ${missing[*]} " = *" postgresql "* ]]; then
  write_unless_present /etc/postgresql-common/createcluster.d/atrest.conf 644 \
    'create_main_cluster = false'
fi

apt install -y --no-install-recommends $may_remove "${missing[@]}" ||
  fail "apt-get could not install: ${missing[*]}. If it said that packages would have to be" \
       "removed (as libboost1.74-dev on Debian 12), this lets it remove them:" \
       "ATREST_REPLACE=1 ci/install.sh ${*:-build}"
