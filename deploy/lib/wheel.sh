# Packs a relocatable installation as a wheel. Source this file; it uses the caller's $root.
#
# The wheel has no Python code. Installers put its files into bin, libexec and share of their prefix,
# and not into site-packages, whose path has Python's version. A hook's command therefore stays valid
# when the wheel or Python is upgraded.
# shellcheck shell=bash disable=SC2154

# pack_wheel PREFIX VERSION MACHINE FOLDER: creates the wheel in FOLDER.
pack_wheel() {
  local prefix=$1 version=$2 machine=$3 tree=$4/wheel
  local data=$tree/decentd-$version.data info=$tree/decentd-$version.dist-info
  mkdir -p "$data" "$info"
  cp -rL "$prefix" "$data/data" || return # a wheel has no links
  mv "$data/data/bin" "$data/scripts" || return
  cp "$root/LICENSE" "$info"
  cat >"$info/METADATA" <<TEXT
Metadata-Version: 2.1
Name: decentd
Version: $version
Summary: A council of language models that agrees without a leader
License: Apache-2.0; the licences of its libraries are in share/doc/decentd/third-party
Description-Content-Type: text/markdown

$(cat "$root/README.md")
TEXT
  # The programs bring their own loader and C library, so they need neither glibc nor musl of the system.
  cat >"$info/WHEEL" <<TEXT
Wheel-Version: 1.0
Generator: deploy/package
Root-Is-Purelib: false
Tag: py3-none-manylinux_2_17_$machine
Tag: py3-none-musllinux_1_1_$machine
TEXT
  chmod -R a+rX,go-w "$tree"
  /usr/bin/python3 -m wheel pack --dest-dir "$4" "$tree"
}
