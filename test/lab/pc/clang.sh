#!/bin/bash
# The Linux half of clang.c: EXE CWD INCLUDE STDIN STDOUT STDERR ARGS... It lies beside drives.so and a copy of clang.
bin=${0%/*} exe=$1 include=$3 in=$4 out=$5 err=$6
cd "$2" || exit
shift 6
name=${exe##*\\} folder=${exe%\\*}
/usr/bin/env -i ${include:+"INCLUDE=$include"} WINEPREFIX="$WINEPREFIX" LD_PRELOAD="$bin/drives.so" "$bin/${name%.exe}" \
  --target=x86_64-pc-windows-msvc -resource-dir "${folder%\\*}\\lib\\clang" "$@" <"$in" >"$out" 2>"$err"
code=$?
# Where clang names itself, it must name the program for Windows.
case " $* " in *" -v "* | *" -### "* | *" -print-"* | *" --version "*)
  /bin/sed -i "s|\"$bin/clang\"|\"${exe//\\/\\\\\\\\}\"|; s|$bin|${folder//\\/\\\\}|g" "$out" "$err"
esac
exit $code
