# Separates the files of a council from other files in $dir. Source this file; it uses say.sh.
# shellcheck shell=bash disable=SC2154  # the files share variables

# need_plain_path NAME PATH: fails if the shell has not replaced the "~" at the start of PATH.
need_plain_path() {
  [[ ${2%%/*} != \~ ]] || fail "$1: the path begins with '~', which means no home folder here;" \
    "write the full path, or './~' for a folder with this name"
}

# has_any NAME...: whether $dir contains one of the files.
has_any() {
  local name
  for name; do [[ ! -e $dir/$name ]] || return 0; done
  return 1
}

# need_own_folder NAME...: fails if $dir has only other files than these. All releases create the
# empty file `lock` first, so it also identifies a failed start.
need_own_folder() {
  [[ -z $(ls -A "$dir") || (-f $dir/lock && ! -s $dir/lock) ]] || has_any "$@" ||
    fail "no council in $dir; set --dir to the folder of the council"
}

has_own_settings() { grep -qsE '^(given_bin|bin_dir)=' "$dir/settings"; }

need_no_other_settings() {
  [[ ! -s $dir/settings ]] || has_own_settings ||
    fail "$dir/settings belongs to another program; choose another --dir"
}

# Deletes the files that a start can leave even without a council, and then the empty folders.
remove_leftovers() {
  ! has_own_settings || rm "$dir/settings"
  rm -f "$dir"/logs/{build,download,drill,base,image,setup,compose,verify,alice,bob,carol,dave}.log \
    "$dir"/logs/{node[0-9]*,model,model-*}.log{,.1} "$dir"/run/round "$dir"/{lock,decentd.pending,{,.}decentd.pending.next}
  rmdir "$dir"/{logs,run,rounds,nodes,secrets} "$dir" 2>/dev/null || true
}
