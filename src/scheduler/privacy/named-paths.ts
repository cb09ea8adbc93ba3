import { dirname, resolve } from 'node:path'
import { asBuffer } from '../../base/bytes.ts'
import { oncePerObject } from '../../base/memoize.ts'

/** Options whose value is a directory, joined or as the next argument. */
const FOLDER_OPTION = /^-(?:[ILFBC]|isystem|iquote|idirafter)(.*)$/s
/** What precedes a file's name in one argument: `@`, `-o`, `-include`, `--sysroot=`, `-DDATA="`. */
const BEFORE_FILE = /^(?:@|-(?:o|include|imacros|MF)(?=[./])|-[^=]*="?)/

/**
 * The working directory of a command line and the directories that its arguments name or name a file in. It needs no
 * parser, so it also works for links, unknown compilers and unknown options.
 */
export function namedFolders(cwd: string, args: readonly string[]): readonly string[] {
  const named = new Set(['.'])
  let isFolder = false
  for (const arg of args) {
    const folder: string | undefined = isFolder ? arg : FOLDER_OPTION.exec(arg)?.[1]
    isFolder = folder === ''
    const path = folder ?? dirname(arg.replace(BEFORE_FILE, ''))
    if (!path.startsWith('-')) named.add(path)
  }
  return [...named].map((path) => resolve(cwd, path))
}

/** The files that a command line may read, including the static libraries that `-l` may find through `-L`. */
export function namedInputs(args: readonly string[]): readonly string[] {
  const words = args.flatMap((arg) => (arg.startsWith('-Wl,') ? arg.split(',') : arg))
  const valuesOf = (option: string) =>
    words.flatMap((word, at) => (word.startsWith(option) ? word.slice(option.length) || (words[at + 1] ?? []) : []))
  // An output must not inherit from the file that it replaces.
  const outputs = new Set(['-o', '-MF', '-MT', '-MQ'].flatMap(valuesOf))
  const libraries = [...new Set(valuesOf('-l'))].map((name) => (name.startsWith(':') ? name.slice(1) : `lib${name}.a`))
  return [
    ...words.filter((word) => /^[^-][^=]*\.\w+$/.test(word) && !outputs.has(word)),
    ...[...new Set(valuesOf('-L'))].flatMap((folder) =>
      folder.includes('=') ? [] : libraries.map((name) => `${folder}/${name}`),
    ),
  ]
}

/** The names of the files that preprocessed source was made from, according to its line markers. */
export function preprocessedFiles(text: Uint8Array): readonly string[] {
  return [...markedFiles(text).keys()]
}

type MarkedFiles = ReadonlyMap<string, { readonly isSystem: boolean }>

/**
 * The same, each with whether it is a system header.
 * A guess's text is checked twice: for private files, and for files that no scan saw.
 */
export const markedFiles = oncePerObject((text: Uint8Array) => parseMarkers(asBuffer(text).toString('latin1')))

function parseMarkers(lines: string): MarkedFiles {
  const files = new Map<string, boolean>()
  for (let at = lines.indexOf('#'); at >= 0; at = lines.indexOf('#', at + 1)) {
    LINE_MARKER.lastIndex = at
    const [, name, flag] = LINE_MARKER.exec(lines) ?? []
    if (name !== undefined) files.set(name, flag !== undefined && files.get(name) !== false)
  }
  return new Map([...files].map(([name, isSystem]) => [unescaped(name), { isSystem }]))
}

/** Flag 3 marks a system header: https://gcc.gnu.org/onlinedocs/cpp/Preprocessor-Output.html */
const LINE_MARKER = /^#(?:line)? \d+ "([^"\\\n]*(?:\\.[^"\\\n]*)*)"((?: [12])? 3)?/my

/** Compilers escape quotes and backslashes in a file's name, and clang writes other bytes in octal. */
function unescaped(name: string): string {
  if (!/[\\\x80-\xff]/.test(name)) return name
  const bytes = name.replace(/\\(?:([0-7]{3})|(.))/g, (_, octal: string | undefined, plain: string) =>
    octal === undefined ? (CONTROLS[plain] ?? plain) : String.fromCharCode(Number.parseInt(octal, 8)),
  )
  return Buffer.from(bytes, 'latin1').toString()
}

const CONTROLS: Readonly<Record<string, string>> = { n: '\n', t: '\t' }
