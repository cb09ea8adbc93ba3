import { posix } from 'node:path'
import { isNormalPath } from '../../../base/paths/normal-path.ts'

/** Whether a header is under `/usr`, so that its path does not depend on the project's directory. */
export function isSystemHeader(path: string): boolean {
  return (isNormalPath(path) ? path : posix.normalize(path)).startsWith('/usr/')
}

/**
 * Whether a header belongs to the standard library. It passes file names only to that library's functions, which the
 * compiler does not inline, so such a name appears in an object verbatim or not at all.
 */
export function isStandardHeader(path: string): boolean {
  const normal = posix.normalize(path)
  return STANDARD.test(normal) || STANDARD_IN_SDK.test(normal)
}

/** Whether a header belongs to the project, and not to the system, a compiler or an SDK. */
export function isProjectHeader(path: string): boolean {
  return !isSystemHeader(path) && !/\.sdk\/|\/include\/c\+\+\/|\/lib\/(?:gcc|clang)\/|\/sysroot\//.test(path)
}

/** `/usr/include/assert.h`, `/usr/include/c++/12/…`, `/usr/include/x86_64-linux-gnu/c++/12/…`, `/usr/lib/llvm-18/include/c++/v1/…`. */
const STANDARD = /^\/usr\/(?:lib\/[^/]+\/)?include\/(?:assert\.h$|(?:[^/]+\/)?c\+\+\/)/
/** The same headers in one of Apple's SDKs. */
const STANDARD_IN_SDK = /\.sdk\/usr\/include\/(?:_?assert\.h$|c\+\+\/)/
