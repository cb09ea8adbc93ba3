/** The major version of clang on the desk's Mac and PC. Debian 12 and 13 both have packages of it. */
export const CURRENT_LLVM = 22

/** Where Debian installs that version. */
export const CURRENT_LLVM_ROOT = `/usr/lib/llvm-${CURRENT_LLVM}`
