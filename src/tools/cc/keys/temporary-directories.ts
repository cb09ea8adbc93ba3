import type { CompilerStart } from '../../../toolchain/registry-entries.ts'
import { anyOf } from '../includes/source-text.ts'

/** How package managers name the directories that they make anew for each build. */
const NAMES: Readonly<Record<string, RegExp>> = {
  pip: /\/pip-(?:build-env|install|req-build|wheel)-/,
  build: /\/build-(?:env|via-sdist)-\w{8}(?:\/|$)/,
  uv: /\/\.tmp\w{6}(?:\/|$)/,
  R: /\/(?:Rtmp|R\.INSTALL)\w{6}/,
  go: /\/go-build\d+(?:\/|$)/,
  cargo: /\/cargo-install\w{6}(?:\/|$)/,
  // Its finished packages, in `p` beside this `b`, stay.
  Conan: /\/p\/b\/\w+[\da-f]{13}\/b(?:\/|$)/,
}
const ANY_NAME = anyOf(Object.values(NAMES))

/** Whether the next build will surely have this directory elsewhere. That only decides which work is worth doing. */
export function isTemporary(directory: string): boolean {
  return ANY_NAME.test(directory)
}

/** Whether no other build will make the very same call. */
export function usesTemporaryDirectory({ cwd, args }: Pick<CompilerStart, 'cwd' | 'args'>): boolean {
  return isTemporary(cwd) || args.some(isTemporary)
}
