/** How package managers name the directories that they make anew for each build. */
const NAMES: Readonly<Record<string, RegExp>> = {
  pip: /\/pip-(?:build-env|install|req-build|wheel)-/,
  build: /\/build-(?:env|via-sdist)-\w{8}(?:\/|$)/,
  uv: /\/\.tmp\w{6}(?:\/|$)/,
  R: /\/(?:Rtmp|R\.INSTALL)\w{6}/,
  go: /\/go-build\d+(?:\/|$)/,
  cargo: /\/cargo-install\w{6}(?:\/|$)/,
  Conan: /\/p\/b\/\w+[\da-f]{13}(?:\/|$)/,
}

/** Whether the next build will surely have this directory elsewhere. That only decides which work is done in advance. */
export function isTemporary(directory: string): boolean {
  return Object.values(NAMES).some((name) => name.test(directory))
}
