import { posix } from 'node:path'

/** The oldest version that is known to call a file by its first name throughout. */
export const LLVM_KEEPS_FIRST_NAMES = 19

/** A directive, with the line markers of its own file and of the file that it enters; or the marker that leaves a file. */
const INCLUSION =
  /^#if 0 \/\* expanded by -frewrite-includes \*\/\r?\n[ \t]*#[ \t]*(?:include|import)((?:\\\r?\n|.)*)\r?\n#e.*\r?\n# \d+ "(.*)".*\r?\n(?:# 1 "(.*)" 1( 3)?)?|^# \d+ ".*" 2/gm

interface Header {
  /** How it was asked for. Equal requests give equal names. */
  readonly request: string
  readonly path: string
}

/**
 * Whether `__FILE__` may differ between a source and its `-frewrite-includes` text. An old clang calls a file by the name
 * of its latest lookup, such as `./a.h` after `a.h`, while the text's line markers keep the first. That shows if the file
 * is read again or is still open, and at any time in `__builtin_FILE`.
 */
export function mayRenameHeader(text: string): boolean {
  const isNamedLate = text.includes('__builtin_FILE')
  const byPath = new Map<string, Header>()
  const byName = new Map<string, Header>()
  const open: string[] = []
  for (const [, operand, includer = '', path, system] of text.matchAll(INCLUSION)) {
    if (operand === undefined) {
      open.pop()
      continue
    }
    const [, quote, name = ''] = /(["<])([^">]*)/.exec(operand) ?? []
    const request = quote === '<' ? name : `${posix.dirname(includer)}\0${name}`
    const known = path === undefined ? byName.get(posix.basename(name)) : byPath.get(path)
    const shows = known && (path !== undefined || isNamedLate || open.includes(known.path))
    if (shows && (known.request !== request || quote === undefined)) return true
    if (path === undefined) continue
    open.push(path)
    if (system !== undefined) continue
    byPath.set(path, { request, path })
    byName.set(posix.basename(path), { request, path })
  }
  return false
}
