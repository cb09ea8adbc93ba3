import { dirname } from 'node:path'
import { oncePerObject } from '../../base/collections/memoize.ts'
import { baseName, withSuffix } from '../../base/paths/file-name.ts'
import type { NamedPaths } from '../../execution/calls/named-paths.ts'

/**
 * Reads a command line in the style of gcc, which most other programs follow. It needs no parser, so it also works for
 * links, unknown compilers, unknown options and the commands of builds.
 */
export const gccStylePaths = oncePerObject((args: readonly string[]): NamedPaths => {
  const output = args.findLast((_, at) => args[at - 1] === '-o') ?? valuesOf(args, '-o').at(-1)
  const named = [...valuesOf(args, '-o'), ...valuesOf(args, '-MF')]
  const unnamed = (arg: string) =>
    arg.startsWith('-') ? [] : ['.o', '.s'].map((end) => withSuffix(baseName(arg), end))
  return {
    folders: namedFolders(args),
    inputs: namedInputs(args),
    responseFiles: args.filter((arg) => arg.startsWith('@')).map((arg) => arg.slice(1)),
    outputs: output === undefined ? [...named, 'a.out', ...args.flatMap(unnamed)] : named,
    output,
    areOutputsKnown: output !== undefined || args.includes('-c') || args.includes('-S'),
    hidesOrigins: args.includes('-flto=thin'),
  }
})

/** Options whose value is a directory, joined or as the next argument. */
const FOLDER_OPTION = /^-(?:[ILFBC]|isystem|iquote|idirafter)(.*)$/s
/** What precedes a file's name in one argument: `@`, `-o`, `-include`, `--sysroot=`, `-DDATA="`. */
const BEFORE_FILE = /^(?:@|-(?:o|include|imacros|MF)(?=[./])|-[^=]*="?)/
/** On Windows, a drive is a directory too. */
const HAS_FOLDER = /[/\\:]/

function namedFolders(args: readonly string[]): readonly string[] {
  const named = new Set(['.'])
  let isFolder = false
  for (const arg of args) {
    const folder: string | undefined = isFolder ? arg : FOLDER_OPTION.exec(arg)?.[1]
    isFolder = folder === ''
    if (folder === undefined && !HAS_FOLDER.test(arg)) continue
    const path = folder ?? dirname(arg.replace(BEFORE_FILE, ''))
    if (!path.startsWith('-')) named.add(path)
  }
  return [...named]
}

/** Includes the static libraries that `-l` may find through `-L`. */
function namedInputs(args: readonly string[]): readonly string[] {
  const words = args.some(isForLinker) ? args.flatMap((arg) => (isForLinker(arg) ? arg.split(',') : arg)) : args
  // An output must not inherit from the file that it replaces.
  const outputs = new Set(['-o', '-MF', '-MT', '-MQ'].flatMap((option) => valuesOf(words, option)))
  const libraries = [...new Set(valuesOf(words, '-l'))].map((name) =>
    name.startsWith(':') ? name.slice(1) : `lib${name}.a`,
  )
  return [
    ...words.filter((word) => /^[^-][^=]*\.\w+$/.test(word) && !outputs.has(word)),
    ...[...new Set(valuesOf(words, '-L'))].flatMap((folder) =>
      folder.includes('=') ? [] : libraries.map((name) => `${folder}/${name}`),
    ),
  ]
}

function valuesOf(words: readonly string[], option: string): readonly string[] {
  const values: string[] = []
  words.forEach((word, at) => {
    // The first letter rules out most options, and is much quicker to compare.
    const value = word[1] === option[1] && word.startsWith(option) && (word.slice(option.length) || words[at + 1])
    if (value) values.push(value)
  })
  return values
}

function isForLinker(arg: string): boolean {
  return arg.startsWith('-Wl,')
}
