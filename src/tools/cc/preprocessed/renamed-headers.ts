import { posix } from 'node:path'
import { baseName } from '../../../base/paths/file-name.ts'

/** The oldest version that is known to call a file by its first name throughout. */
export const LLVM_KEEPS_FIRST_NAMES = 19

/** A directive, with the line markers of its own file and of the file that it enters; or the marker that leaves a file. */
const INCLUSION =
  /^#if 0 \/\* expanded by -frewrite-includes \*\/\r?\n[ \t]*#[ \t]*(?:include|import)((?:\\\r?\n|.)*)\r?\n#e.*\r?\n# \d+ "(.*)".*\r?\n(?:# 1 "(.*)" 1)?|^# \d+ ".*" 2/gm

/** An `#include` as it is written. The name is empty if macros make it. */
interface Request {
  readonly name: string
  /** The name that a file beside the including one gets. Undefined for angle brackets. */
  readonly beside: string | undefined
}

interface Header extends Request {
  readonly path: string
}

/**
 * Whether a file's name may differ between a source and its `-frewrite-includes` text. An old clang calls a file by the name
 * of its latest lookup, such as `./a.h` after `a.h`, while the text's line markers keep the first. That shows in `__FILE__`
 * if the file is read again or is still open, and at any time in `__builtin_FILE` and in the name of a lambda.
 */
export function mayRenameHeader(text: string, { cxx }: { readonly cxx?: boolean | undefined }): boolean {
  const isNamedLate = text.includes('__builtin_FILE') || (cxx && /__PRETTY_FUNCTION__|source_location/.test(text))
  const byBaseName = new Map<string, Header[]>()
  const searched = new Set<string>()
  const open: string[] = []
  const keepsName = ({ name, beside }: Request, known: Header) =>
    beside === known.path ||
    (name !== '' && name === known.name && beside === known.beside) ||
    (searched.has(folderFor(name, known.path) ?? '') && !isSamePath(beside, known.path))
  for (const [, operand, includer = '', path] of text.matchAll(INCLUSION)) {
    if (operand === undefined) {
      open.pop()
      continue
    }
    const [, quote, name = ''] = /(["<])([^">]*)/.exec(operand) ?? []
    const request = { name, beside: quote === '"' ? `${posix.dirname(includer)}/${name}` : undefined }
    const others = byBaseName.getOrInsert(baseName(path ?? name), [])
    const ending = `/${name.replace(/^.*\.\//, '')}`
    const known = others.filter((other) =>
      path === undefined ? `/${other.path}`.endsWith(ending) : other.path === path,
    )
    const shows = known.some((other) => path !== undefined || isNamedLate || open.includes(other.path))
    if (shows && !known.some((other) => keepsName(request, other))) return true
    if (path === undefined) continue
    open.push(path)
    if (known.length > 0) continue
    others.push({ ...request, path })
    const folder = path === request.beside ? undefined : folderFor(name, path)
    if (folder !== undefined) searched.add(folder)
  }
  return false
}

/** The directory of the search path in which a name leads to this path. */
function folderFor(name: string, path: string): string | undefined {
  return name !== '' && path.endsWith(`/${name}`) ? path.slice(0, -name.length) : undefined
}

/** A relative path may name the same file as any absolute one. */
function isSamePath(one: string | undefined, other: string): boolean {
  if (one === undefined) return false
  const [first = '', second = ''] = [one, other].map((path) => posix.normalize(path).replace(/^(?:\.\.\/)+/, ''))
  return `/${first}`.endsWith(`/${second}`) || `/${second}`.endsWith(`/${first}`)
}
