# Sets `programs` to the directory whose dist/ holds the programs of `package`. `find_node` sets `node` to the Node.js
# to use. An installed package is platform-independent, so on first use the native programs are built in a copy in the
# user's cache.
programs=$package

# The bundled Node needs glibc: on Alpine or NixOS it exists but does not start. Testing that is too slow for every
# compile.
find_node() {
  node=$package/node_modules/node/bin/node
  [ -x "$node" ] && "$node" --version >/dev/null 2>&1 || node=node
}

find_copy() {
  build=
  if [ -r "$package/dist/contents" ]; then
    read -r build <"$package/dist/contents"
  else # Installed from sources, without running any scripts.
    at=$copies/at$(CDPATH='' cd -P -- "$package" && pwd)/build
    [ "$at" -nt "$package/package.json" ] && read -r build <"$at"
  fi
  copy=$copies/$build-$machine
  [ -n "$build" ] && [ -O "$copy" ] && programs=$copy
}

case $XDG_CACHE_HOME in
  /*) copies=$XDG_CACHE_HOME/hybridgrid ;;
  *) copies=$HOME/.cache/hybridgrid ;;
esac
case $copies in
  /.cache/* | //*) ;; # Without a home directory, use the package as it is.
  /*)
    machine= # Machines of different platforms may share a home directory.
    [ -r /etc/machine-id ] && read -r machine </etc/machine-id
    if ! [ -x "$package/dist/launcher" ] && ! find_copy; then
      find_node
      # Only on a terminal, because a configure script takes any message for a failed test.
      [ -t 2 ] && echo 'hybridgrid: compiling the launcher for this machine; this is done once and takes a few seconds' >&2
      "$node" "$package/bin/build-copy.js" "$package" "$copies" "$machine" </dev/null >/dev/null 2>&1
      find_copy
    fi
    ;;
esac
