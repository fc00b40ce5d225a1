# Turns an installation into a folder that runs from any place: it adds the loader, all libraries,
# certificate authorities and their licences. Source this file; it uses say.sh and the caller's $root.
# shellcheck shell=bash disable=SC2154

# Their code is in the programs, although no library is loaded.
header_packages=(libcli11-dev nlohmann-json3-dev libboost-dev libjs-katex libjs-highlight.js)

# make_relocatable PREFIX LIB [EMULATOR]: the additions go to PREFIX/LIB. The emulator runs the loader of
# another processor.
make_relocatable() {
  local prefix=$1 lib=$1/$2 emulator=("${@:3}") file name loader loaded='' libraries
  mkdir -p "$lib/programs" "$lib/names"
  for file in "$prefix"/bin/* "$prefix"/libexec/decentd/*; do
    [[ -f $file && $(head -c 4 "$file") == $'\x7fELF' ]] || continue
    loader=$(LC_ALL=C readelf --program-headers "$file" | sed -n 's/.*interpreter: \(.*\)]/\1/p')
    loaded+=$("${emulator[@]}" "$loader" --list "$file")$'\n' || fail "a library of $file is missing"
    name=${file##*/}
    mv "$file" "$lib/programs/$name"
    ln -s ../ld.so "$lib/names/$name"
    sed "s|@NAME@|$name|; s|@LIB@|$(realpath --relative-to="${file%/*}" "$lib")|" \
      "$root/deploy/lib/launcher.sh" >"$file"
    chmod 755 "$file"
  done
  mapfile -t libraries < <(awk '$2 == "=>" { print $3 }' <<<"$loaded" | sort -u)
  cp -L -t "$lib" "${libraries[@]}"
  cp -L "$loader" "$lib/ld.so"
  # iconv loads its tables at run time. Those of the system can be missing, or need another C library.
  cp -rL "$(dirname "$(realpath "$loader")")/gconv" "$lib"
  # The chat's line editor needs the widths of characters, in the format of this C library.
  install -D -m 644 /usr/lib/locale/C.utf8/LC_CTYPE "$lib/locale/C.utf8/LC_CTYPE"
  # Not the file of this machine, which can contain private authorities.
  awk 1 /usr/share/ca-certificates/mozilla/*.crt >"$lib/ca-certificates.crt"
  add_licences "$prefix/share/doc/decentd/third-party" "${libraries[@]}"
}

# add_licences FOLDER LIBRARY...
add_licences() {
  local folder=$1 files owners packages package
  mapfile -t files < <(realpath "${@:2}")
  # Some packages name their files without /usr, so one of the two names is unknown.
  owners=$(dpkg-query --search "${files[@]}" "${files[@]#/usr}" 2>/dev/null | grep -v '^diversion' ||
    true)
  local file
  for file in "${files[@]}"; do
    [[ $owners == *"${file#/usr}"* ]] ||
      fail "$file belongs to no package, so its licence is unknown; build with Debian's libraries"
  done
  mapfile -t packages < <(cut -d: -f1 <<<"$owners" | sort -u)
  packages+=(ca-certificates "${header_packages[@]}")
  mkdir -p "$folder"
  for package in "${packages[@]}"; do
    cp -L "/usr/share/doc/$package/copyright" "$folder/$package.copyright" ||
      fail "the licence of $package is missing; install the package with its documentation"
  done
  cp -rL /usr/share/common-licenses "$folder"
  {
    echo "The libraries beside ld.so are unchanged files of these Debian packages, and can be replaced."
    echo "'apt-get source SOURCE=VERSION' or https://snapshot.debian.org provides their sources."
    dpkg-query --show --showformat '${Package} ${source:Package}=${source:Version}\n' "${packages[@]}" |
      sort -u
  } >"$folder/SOURCES"
}
