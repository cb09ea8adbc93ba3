/**
 * A shell command that makes `llvm/bin/clang`. clang prefers a libc++ beside itself to that of its sysroot, and this
 * machine may have one. The copy has none.
 */
export const COPY_CLANG = [
  'mkdir -p llvm/bin llvm/lib',
  'cp /usr/lib/llvm-19/bin/clang llvm/bin/',
  'ln -s /usr/lib/llvm-19/lib/clang llvm/lib/',
].join(' && ')
