# shellcheck shell=bash
# Runs make, ninja, CMake and cargo through hgbuild, in bash and zsh. `command make` runs without it.
_hybridgrid_run() {
  case ${2-} in
    --version | --help) command "$@" ;;
    *) if command -v hgbuild >/dev/null; then command hgbuild "$@"; else command "$@"; fi ;;
  esac
}
for _hybridgrid_tool in make ninja cmake cargo; do
  # A function of your own stays, and a tool that is not installed stays missing.
  if [ "${BASH_VERSION-}${ZSH_VERSION-}" ] && command -v "$_hybridgrid_tool" >/dev/null &&
    ! typeset -f "$_hybridgrid_tool" >/dev/null; then
    eval "function $_hybridgrid_tool { _hybridgrid_run $_hybridgrid_tool \"\$@\"; }"
  fi
done
unset _hybridgrid_tool
# zsh's `which` would print these functions, where a command such as -DCMAKE_MAKE_PROGRAM=$(which ninja) needs a path.
if [ "${ZSH_VERSION-}" ] && ! typeset -f which >/dev/null; then
  eval 'function which { (
    for tool in make ninja cmake cargo; do
      if [[ ${functions[$tool]-} == *_hybridgrid_run* ]]; then unfunction $tool; fi
    done
    builtin which "$@"
  ) }'
fi
