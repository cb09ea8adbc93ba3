import type { Subject } from './subjects.ts'

/** What is never changed, and why. docs/caveats.md names those that can affect a result. */
const EXEMPT: readonly RegExp[] = [
  // The kernel's files, which are not in the overlay.
  /^\/(?:proc|sys|dev)(?:\/|$)/,
  // The dynamic loader's configuration, and its directories for processor variants. They affect every program.
  /^\/etc\/ld\.so\.(?:preload|cache)$|\/(?:glibc-hwcaps|tls|haswell|xeon_phi|avx512_1|atomics)(?:\/|$)/,
  /\/(?:x86_64|aarch64)\/[^/]+\.so\b[^/]*$/,
  // The libraries and the shell on which compilers run. They differ between machines whose compilers make equal objects.
  /\/(?!libclang|libLLVM)[^/]+\.so(?:\.\d+)+$|\/bin\/(?:da|ba)?sh$/,
]

export function isExempt(path: string): boolean {
  return EXEMPT.some((pattern) => pattern.test(path))
}

/** Known gaps of single calls, which are in the caveats too. Each pattern is matched against `SUBJECT PATH`. */
const GAPS: readonly RegExp[] = [
  // The key of a configure test has the linker, but not its libraries, which are upgraded together with it.
  /-configure .*\/libbfd-[^/]+$/,
]

export function isExemptFor({ name }: Subject, path: string): boolean {
  return GAPS.some((pattern) => pattern.test(`${name} ${path}`))
}
