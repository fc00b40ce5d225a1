# Checks of disk space, ports and memory before a long installation. Source this file.
# shellcheck shell=bash

# free_mb PATH: prints the free megabytes on the file system for PATH. PATH can be missing.
free_mb() {
  local path=$1
  while [[ ! -e $path ]]; do path=$(dirname "$path"); done
  df -Pm "$path" | awk 'NR == 2 { print $4 }'
}

# need_disk PATH MB WHAT: fails if the file system of PATH has less free space.
need_disk() {
  local free
  free=$(free_mb "$1")
  ((free >= $2)) || fail "not enough disk space for $3: $free MB free at $1, about $2 MB needed." \
    "Free some space, or choose another folder with --dir."
}

port_in_use() { [[ -n $(listening_inodes "$1") ]]; }

# listening_inodes PORT: prints the inodes of the sockets that listen on a TCP port (state 0A).
listening_inodes() {
  local hex
  hex=$(printf '%04X' "$1")
  cat /proc/net/tcp /proc/net/tcp6 2>/dev/null |
    awk -v port="$hex" '$4 == "0A" { split($2, local, ":"); if (local[2] == port) print $10 }'
}

# port_owner PORT: prints "process PID (command line)" of the process that listens on the port.
port_owner() {
  local inode fd pid
  for inode in $(listening_inodes "$1"); do
    for fd in /proc/[0-9]*/fd/*; do
      [[ $(readlink "$fd" 2>/dev/null) == "socket:[$inode]" ]] || continue
      pid=${fd#/proc/}
      pid=${pid%%/*}
      echo "process $pid ($(tr '\0' ' ' <"/proc/$pid/cmdline" | cut -c1-80 | sed 's, *$,,'))"
      return
    done
  done
  echo "a process of another user"
}

# need_port PORT WHAT OPTION: fails if the port is in use. OPTION selects another port.
need_port() {
  local port=$1 what=$2 other=$3 owner
  port_in_use "$port" || return 0
  owner=$(port_owner "$port")
  port_in_use "$port" || return 0  # the process has ended
  fail "port $port for $what is in use by $owner." \
    "Stop this process, or choose another port with $other."
}

# memory_mb FIELD [ROOT]: prints this field of /proc/meminfo, or a lower limit of this process's
# control group or its parents. In a container, /proc/meminfo describes the whole machine.
memory_mb() {
  local mb controllers group folder file bytes
  mb=$(awk -v field="$1:" '$1 == field { print int($2 / 1024) }' "${2-}/proc/meminfo")
  while IFS=: read -r _ controllers group; do
    [[ -z $controllers || ,$controllers, == *,memory,* ]] || continue
    group=$group/
    while [[ $group == */* ]]; do
      group=${group%/*}
      folder=${2-}/sys/fs/cgroup/$controllers$group
      for file in memory.max memory.high memory.limit_in_bytes; do
        bytes=$(cat "$folder/$file" 2>/dev/null) || continue
        if [[ $bytes =~ ^[0-9]{1,18}$ ]] && ((bytes >> 20 < mb)); then mb=$((bytes >> 20)); fi
      done
    done
  done < <(cat "${2-}/proc/self/cgroup" 2>/dev/null)
  echo "$mb"
}

# jobs_in_memory FIELD [ROOT]: prints how many compilations fit. Each needs up to 1.9 GB.
jobs_in_memory() {
  local jobs
  jobs=$(($(memory_mb "$@") / 1900))
  echo $((jobs > 1 ? jobs : 1))
}

# has_broken_compiler FOLDER: whether the compiler of this build folder can no longer link a program.
# An incomplete newer GCC can do this to Clang.
has_broken_compiler() {
  local compiler
  compiler=$(sed -n 's/^CMAKE_CXX_COMPILER:[A-Z]*=//p' "$1/CMakeCache.txt" 2>/dev/null) || return 1
  [[ -n $compiler ]] && ! "$compiler" -x c++ -o "$1/link_probe" - <<<'int main() {}' &>/dev/null
}

# Precedes a build, because compilers are 5% faster with this allocator. Tests keep the usual one,
# because they measure memory.
# shellcheck disable=SC2034
tuned=(env GLIBC_TUNABLES=glibc.malloc.hugetlb=1:glibc.malloc.tcache_count=1000)

# Prints the number of concurrent compilations.
build_jobs() {
  local jobs
  jobs=$(jobs_in_memory MemAvailable)
  ((jobs <= $(nproc))) || jobs=$(nproc)
  echo "$jobs"
}
