#!/usr/bin/env bash
# The one list of Debian packages that decentd is built, run and tested with, and their installation.
#
#   deploy/deps.sh [GROUP...]      install what is missing of the groups; default: build run
#   deploy/deps.sh --list [...]    print the packages' names, one a line, and install nothing
#   deploy/deps.sh --check [...]   print what is missing; exit 1 when something is
#
# Groups: build, run, test, dev; fast, the compiler and the linker of the quick build, which also
# works without them; library, what the built programs load, for a machine or an image
# without a compiler; container, what deploy/compose may need beside a Docker engine; package and
# wheel, for deploy/package; arm64, to build for this processor on Debian 13, and emulator, to run the
# result; unit, the part of test that the unit tests need; quick, the part that tests/run needs without
# options. '--list conda' prints conda-forge's names.
# pdf is the part of run that reads PDF files. action is what action.yml needs beside built programs.
# If apt does not offer a name of Debian 12, the newest package of its kind replaces it.
# A browser or linter that apt does not offer is left out, unless CI=true.
# Installs as root, or through sudo. When everything is there, it neither touches the network nor needs root.
set -euo pipefail

# shellcheck disable=SC2034  # the groups are read through a nameref
group_tools=(
  build-essential cmake ninja-build pkg-config  # compiler and build tools
  protobuf-compiler protobuf-compiler-grpc      # generate the code of messages and links
  nlohmann-json3-dev                            # JSON, headers only
  libcli11-dev                                  # command lines, headers only
  libboost-dev                                  # the HTTP server, headers only
  libjs-katex libjs-highlight.js                # formulas and code in the dashboard, embedded
)
linked=(
  libgrpc++-dev                                 # links between peers
  libprotobuf-dev                               # messages
  libabsl-dev                                   # Status, containers
  libsodium-dev                                 # Ed25519, passphrases
  libssl-dev                                    # certificates of the links, SHA-256
  librocksdb-dev                                # journal and records of rounds
  libcurl4-openssl-dev                          # calls to language models
  libyaml-cpp-dev                               # configuration files
  libspdlog-dev                                 # logs
  prometheus-cpp-dev                            # metrics
  libutf8proc-dev                               # widths and classes of characters on a terminal
  libzip-dev libexpat1-dev                      # Office files
  zlib1g-dev                                    # pictures as PNG
  libmd4c-dev                                   # Markdown on a terminal
  libedit-dev                                   # the line editor of the chat
)
# shellcheck disable=SC2034
group_build=("${group_tools[@]}" "${linked[@]}")
# shellcheck disable=SC2034
group_fast=(
  clang-16  # also must compute the same scores as GCC
  mold
)
# shellcheck disable=SC2034
group_emulator=(qemu-user)
# shellcheck disable=SC2034
group_arm64=("${group_tools[@]}" "${linked[@]/%/:arm64}" crossbuild-essential-arm64 pkgconf:arm64
  "${group_emulator[@]}")
# shellcheck disable=SC2034
group_conda=(
  cxx-compiler binutils cmake ninja pkg-config nlohmann_json cli11 libboost-headers
  libgrpc libsodium openssl rocksdb libcurl yaml-cpp spdlog prometheus-cpp libutf8proc zlib
  libiconv libzip libedit expat python libgomp
)
group_pdf=(
  poppler-utils poppler-data  # pdftotext, and its tables for Asian fonts
)
# shellcheck disable=SC2034
group_run=(
  "${group_pdf[@]}"
  ca-certificates       # models behind https
  python3 python3-venv  # the small local model's server
  libgomp1 libstdc++6   # what its inference engine links to
)
# shellcheck disable=SC2034
group_library=(
  ca-certificates                # models behind https
  libgrpc++1.51 libgrpc29        # links between peers
  libre2-9                       # regular expressions
  libprotobuf32                  # messages
  libabsl20220623                # Status, containers
  libsodium23 libssl3            # signatures, certificates of the links
  librocksdb7.8                  # journal and records of rounds
  libcurl4                       # calls to language models
  libyaml-cpp0.7                 # configuration files
  libspdlog1.10 libfmt9          # logs
  libprometheus-cpp-core1.0      # metrics
  libutf8proc2                   # characters on a terminal
  libzip4 libexpat1              # Office files
  zlib1g                         # pictures as PNG
  libmd4c0                       # Markdown on a terminal
  libedit2                       # the line editor of the chat
  libstdc++6 libgcc-s1 libc6
)
# shellcheck disable=SC2034
group_action=("${group_library[@]}" git python3)
# shellcheck disable=SC2034
group_container=(
  mmdebstrap  # makes the base image where no registry can be reached
)
# shellcheck disable=SC2034
group_unit=(
  libgtest-dev libgmock-dev  # unit tests
  libbenchmark-dev           # tools/bench
  python3                    # end-to-end tests, standard library only
  ccache                     # a second build takes seconds
  mold                       # links the tests quickly
  git                        # lists the files to lint, and has the earlier releases
)
# shellcheck disable=SC2034
group_quick=(
  "${group_unit[@]}" "${group_fast[@]}"
  iproute2                   # tests, and their organisations, on networks of their own
)
# shellcheck disable=SC2034
group_test=(
  "${group_quick[@]}" "${group_pdf[@]}"
  git-lfs                    # reviews of repositories with large files
  pwgen                      # real passwords for the masks of reviews
  rocksdb-tools              # finds a deleted text in compressed tables
  python3-yaml               # the alert rules' test
  python3-venv               # for what Debian does not have (tests/requirements.txt)
  chromium-headless-shell    # the dashboard's tests
  libfaketime                # their nodes whose clock jumps
  nftables iptables          # packets that get lost between them, and between containers
  strace                     # kills decentctl up at its writes
  zsh fish groff-base        # read the completion and the manual pages
  shellcheck                 # the scripts of deploy/ and tests/
  clang-format-16 clang-tidy-22 eslint  # tools/lint/run
  libclang-rt-16-dev         # Clang's sanitizers and libFuzzer
  llvm-16                    # names the functions in their reports
  systemd                    # systemd-analyze checks the unit; this package does not replace init
  curl openssl               # the commands of the documentation
  golang-go golang-golang-x-mod-dev  # an independent verifier of the history
)
# shellcheck disable=SC2034
group_wheel=(
  python3-wheel  # packs the wheel
)
# shellcheck disable=SC2034
group_package=(
  "${group_wheel[@]}"
  dpkg-dev debhelper  # what builds Debian's packages
  po-debconf          # the question that purging asks
  lintian             # what Debian would say of the package
  mmdebstrap          # the clean Debian that tests/package installs it on
)
# shellcheck disable=SC2034
group_dev=(
  python3-matplotlib  # the plot of tests/sim/run --soak --plot
)

# Other systems have other versions in these packages' names.
declare -A kind=(
  [libgrpc++1.51]='libgrpc\+\+[0-9.]+' [libgrpc29]='libgrpc[0-9]+' [libre2-9]='libre2-[0-9]+'
  [libprotobuf32]='libprotobuf[0-9]+' [libabsl20220623]='libabsl[0-9]+' [libssl3]='libssl[0-9]+'
  [librocksdb7.8]='librocksdb[0-9.]+' [libcurl4]='libcurl4' [libyaml-cpp0.7]='libyaml-cpp[0-9.]+'
  [libspdlog1.10]='libspdlog[0-9.]+' [libfmt9]='libfmt[0-9]+' [libutf8proc2]='libutf8proc[0-9]+'
  [libprometheus-cpp-core1.0]='libprometheus-cpp-core[0-9.]+' [libsodium23]='libsodium[0-9]+'
  [libzip4]='libzip[0-9]+'
  [clang-16]=clang [clang-format-16]=clang-format [clang-tidy-22]=clang-tidy
  [libclang-rt-16-dev]=libclang-rt-dev [llvm-16]=llvm [pkg-config]=pkgconf
)

# Tests report a skip without these. Ubuntu, for example, has no such browser.
optional='^(chromium-headless-shell|clang-format.*|clang-tidy.*|eslint|shellcheck)$'

usage() { sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p}' "${BASH_SOURCE[0]}"; }

fail() {
  printf 'deps: %s\n' "$@" >&2
  exit 1
}

mode=install
groups=()
for argument in "$@"; do
  case $argument in
    --list) mode=list ;;
    --check) mode=check ;;
    -h | --help) usage; exit 0 ;;
    build | fast | run | unit | quick | test | dev | library | pdf | container | package | wheel | arm64 | emulator | conda | action)
      groups+=("$argument")
      ;;
    *)
      fail "unknown argument '$argument'; expected --list, --check or groups:" \
        "build fast run unit quick test dev library pdf container package wheel arm64 emulator action"
      ;;
  esac
done
((${#groups[@]})) || groups=(build run)

[[ $mode == list || " ${groups[*]} " != *" conda "* ]] || fail "the group conda requires --list"

# Prints NAME:ARCHITECTURE of each installed package, and NAME if apt means this package by it.
list_installed() {
  dpkg-query -W -f '${db:Status-Abbrev} ${Package} ${Architecture}\n' |
    awk -v own="$(dpkg --print-architecture)" \
      '$1 ~ /^.i/ { print $2 ":" $3; if ($3 == own || $3 == "all") print $2 }'
}

# Sets packages to the names of the groups on this system, and missing to those that are not installed.
# left_out has the optional ones that apt does not offer.
choose() {
  local installed offered='' group package other
  installed=$(list_installed 2>/dev/null || true)
  packages=() missing=() left_out=()
  for group in "${groups[@]}"; do
    declare -n members="group_$group"
    for package in "${members[@]}"; do
      if [[ $group != conda && -n ${kind[$package]-} ]] && ! grep -qxF "$package" <<<"$installed"; then
        : "${offered:=$(apt-cache pkgnames 2>/dev/null || true)}"
        if ! grep -qxF "$package" <<<"$offered"; then
          other=$(grep -xE "${kind[$package]}(t64)?" <<<"$offered" | sort -V | tail -n 1) || true
          package=${other:-$package}
        fi
      fi
      [[ " ${packages[*]} " != *" $package "* ]] || continue
      if [[ $mode != list && ${CI-} != true && $package =~ $optional ]] &&
        ! grep -qxF "$package" <<<"$installed"; then
        : "${offered:=$(apt-cache pkgnames 2>/dev/null || true)}"
        if ! grep -qxF "$package" <<<"$offered"; then
          left_out+=("$package")
          continue
        fi
      fi
      packages+=("$package")
      grep -qxF "$package" <<<"$installed" || missing+=("$package")
    done
  done
}
choose

if [[ $mode == list ]]; then
  printf '%s\n' "${packages[@]}"
  exit 0
fi

if ! command -v dpkg-query >/dev/null || ! command -v apt-get >/dev/null; then
  fail "this system has no apt-get: the list is for Debian and its derivatives." \
    "Install what 'deploy/deps.sh --list ${groups[*]}' names with your own package manager," \
    "then pass --no-install to deploy/quickstart or tests/run."
fi

report_left_out() {
  ((!${#left_out[@]})) || echo "deps: apt does not offer ${left_out[*]}, so their tests are skipped" >&2
}

if ((!${#missing[@]})); then
  report_left_out
  [[ $mode == check ]] || echo "deps: all ${#packages[@]} packages are installed (${groups[*]})"
  exit 0
fi
if [[ $mode == check ]]; then
  printf '%s\n' "${missing[@]}"
  exit 1
fi

as_root=()
if ((EUID != 0)); then
  command -v sudo >/dev/null ||
    fail "installing needs root and this user has no sudo. As root, run:" \
      "  apt-get install --no-install-recommends ${missing[*]}"
  as_root=(sudo)
  echo "deps: installing through sudo, which may ask for your password"
fi

log=$(mktemp)
trap 'rm -f "$log"' EXIT
apt=("${as_root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get -o Acquire::Retries=2
  -o Acquire::http::Timeout=20 -o Acquire::https::Timeout=20 -o DPkg::Lock::Timeout=120)

[[ " ${groups[*]} " != *" arm64 "* ]] || "${as_root[@]}" dpkg --add-architecture arm64
echo "deps: apt-get update"
# It succeeds although a source was not reached, so its output is what tells.
update_failed=
if ! "${apt[@]}" -q update >"$log" 2>&1 || grep -q '^\(Err:\|W: Failed to fetch\)' "$log"; then
  update_failed=$(grep -m3 -E '^(Err:|E: |W: Failed to fetch)' "$log" || tail -n 3 "$log")
fi

choose # apt may have had no lists
report_left_out
echo "deps: ${#missing[@]} of ${#packages[@]} packages are missing: ${missing[*]}"
echo "deps: apt-get install --no-install-recommends"
if ! "${apt[@]}" -q -y install --no-install-recommends "${missing[@]}" >"$log" 2>&1; then
  if [[ -n $update_failed ]]; then
    fail "the package sources could not be read (no network, or a wrong mirror?):" \
      "$update_failed" "Nothing else was changed. Run again when the network is there."
  fi
  tail -n 15 "$log" >&2
  fail "apt-get could not install the packages, see above." \
    "This list is tested on Debian 12 and 13; here is: $(grep -s '^PRETTY_NAME=' /etc/os-release)"
fi
echo "deps: installed"
