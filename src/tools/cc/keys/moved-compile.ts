import { lazy } from '../../../base/collections/memoize.ts'
import { asBuffer } from '../../../base/data/bytes.ts'
import { loaded } from '../../../base/data/content.ts'
import type { CompileResult } from '../../../cache/compile-result.ts'
import { decompressedSections } from '../../../toolchain/formats/elf.ts'
import { debugSections } from '../../../toolchain/formats/object-formats.ts'
import type { CompilerFamily } from '../../../toolchain/toolchain.ts'
import { movedBytes, movedMessages, movedOutputs } from '../../shared/path-map.ts'
import { escaped, movedDependencies } from './moved-dependencies.ts'

/** How a compile's result gets from other directories to those of a call. */
export interface Move {
  /** The directories that it leaves. */
  readonly from: readonly string[]
  /** The new form of a path in a message or a dependency file, with one character per byte. Undefined if that is uncertain. */
  path(name: string): string | undefined
  /** Whose style the dependency file has, if that is known. */
  readonly family?: CompilerFamily
  /** The old checksums of inputs that change with the move, in hexadecimal. */
  readonly checksums?: readonly string[] | undefined
  /** Without these, every occurrence of an old directory in an object counts. */
  readonly names?: (() => RecordedNames) | undefined
  /** Whether the user accepts debug information that names the old directories. */
  readonly sharesDebugInfo?: boolean | undefined
}

/** The names that a compile may record. */
export interface RecordedNames {
  /** Those that the move leaves as they are, such as `/mapped/p/src/a.c` and `../src/a.c`. */
  readonly fixed: readonly string[]
  /** The old paths of its inputs and outputs. */
  readonly files: readonly string[]
}

/** What the compiler gives after a move, for a result whose outputs have their new names. Undefined if that is uncertain. */
export function movedCompile(
  result: CompileResult,
  [object]: readonly string[],
  move: Move,
): CompileResult | undefined {
  const spellings = [...new Set([...move.from, ...move.from.map(escaped)])]
  const contents = new Map<string, Uint8Array>()
  for (const [name, bytes] of loaded(result.outputs)) {
    const hidden = move.sharesDebugInfo ? [] : decompressedSections(bytes)
    if (hidden === undefined) return undefined
    const parts = [bytes, ...hidden].map(asBuffer)
    const holds = (text: string | Buffer) => parts.some((part) => part.includes(text))
    if (move.checksums?.some((checksum) => holds(Buffer.from(checksum, 'hex')))) return undefined
    const sections = lazy(() => debugSections(asBuffer(bytes)))
    const found = spellings.filter((text) =>
      move.sharesDebugInfo ? namesOutsideDebugInfo(asBuffer(bytes), text, sections) : holds(text),
    )
    if (found.length === 0) continue
    if (name === object || bytes.includes(0)) {
      const names = move.names?.()
      if (names && found.every((text) => isOnlyInFixedNames(text, parts, names))) continue
      return undefined
    }
    const rule = movedBytes(bytes, (text) => movedDependencies(text, move.path, move.family))
    if (rule === undefined) return undefined
    contents.set(name, rule)
  }
  const moved = movedOutputs(result, (name) => name, contents)
  return withMovedDiagnostics(moved, move)
}

/**
 * Whether a directory such as `/src` occurs only in the middle of fixed names, such as `/mapped/p/src/a.c`. The bytes before
 * it do not prove that alone: a string table may store one string as the end of another, and `"text" __FILE__` joins two.
 * So it also counts wherever the real path of a file begins. A bare directory gets into an object only through a macro,
 * which must be unused, or as a string of the debug information, which only linkers merge.
 */
function isOnlyInFixedNames(directory: string, parts: readonly Buffer[], { fixed, files }: RecordedNames): boolean {
  const beginnings = new Set<string>()
  for (const name of fixed)
    for (let at = name.indexOf(directory, 1); at !== -1; at = name.indexOf(directory, at + 1))
      beginnings.add(name.slice(0, at))
  const before = [...beginnings].map((text) => Buffer.from(text))
  const real = [...new Set(files)].filter((path) => path.startsWith(directory)).map((path) => Buffer.from(path))
  return parts.every((part) => {
    const has = (text: Buffer, at: number) => at >= 0 && text.equals(part.subarray(at, at + text.length))
    for (let at = part.indexOf(directory); at !== -1; at = part.indexOf(directory, at + 1))
      if (!before.some((text) => has(text, at - text.length)) || real.some((path) => has(path, at))) return false
    return true
  })
}

export function withMovedDiagnostics(result: CompileResult, { from, path }: Move): CompileResult | undefined {
  return movedMessages(result, (text, format) => {
    const moved = movedDiagnostics(text, from, path)
    // When lines are wrapped, the length of a path affects where they break.
    return moved !== text && format.includes('-fmessage-length') ? undefined : moved
  })
}

/** Moves the paths that start lines. Undefined if one of the `old` directories occurs outside those that `move` knows. */
export function movedDiagnostics(
  diagnostics: string,
  old: readonly string[],
  move: (name: string) => string | undefined,
): string | undefined {
  // Compilers may escape bytes outside ASCII, so only the part before them is sure to appear.
  const prefixes = old.map((directory) => directory.replace(/[^ -~].*/s, ''))
  const namesOld = (text: string) => prefixes.some((prefix) => text.includes(prefix))
  if (!namesOld(diagnostics)) return diagnostics
  const rest = diagnostics.replace(NAMED_FIRST, (line, _, name: string) => (move(name) === undefined ? line : ''))
  if (namesOld(rest)) return undefined
  return diagnostics.replace(NAMED_FIRST, (_, before: string, name: string) => before + (move(name) ?? name))
}

/** Any number of terminal colour escape sequences. */
const COLOURS = '(?:\u001b\\[[\\d;]*[mK])*'

/**
 * A path at the start of a line, with or without colours: `/home/ada/x.c:3:1: warning: …`, `In file included from
 * /home/ada/x.h:1,` or an indented `from /home/ada/y.h:2:`.
 */
const NAMED_FIRST = new RegExp(`^(${COLOURS}(?:In file included from | {2,}from )?${COLOURS})(/[^:\\n\u001b]*)`, 'gm')

/** Whether `name` occurs in an object outside its debug sections. */
export function namesOutsideDebugInfo(
  object: Buffer,
  name: string,
  sections = lazy(() => debugSections(object)),
): boolean {
  for (let at = object.indexOf(name); at !== -1; at = object.indexOf(name, at + 1)) {
    const offset = object.byteOffset + at
    if (!sections().some((bytes) => offset >= bytes.byteOffset && offset < bytes.byteOffset + bytes.length)) return true
  }
  return false
}
