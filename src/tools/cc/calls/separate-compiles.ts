import { baseName, inFolder, isDevice, isFileName, withSuffix } from '../../../base/file-name.ts'
import type { CommandLine } from './command-line.ts'
import { compilesAndLink, needsOneCall } from './compile-and-link.ts'
import type { CompilerCall, Invocation, SeparateCalls } from './invocation.ts'
import { linesOfSources } from './lines-of-sources.ts'
import type { FileReader } from './local-files.ts'

/**
 * Splits a call that compiles several sources, or that also links, into calls with one source each, if these do the
 * same. `parse` classifies each of them.
 */
export function separateCalls(
  call: CompilerCall,
  files: Pick<FileReader, 'exists' | 'identify'>,
  line: CommandLine,
  parse: (call: CompilerCall) => Invocation,
): SeparateCalls | undefined {
  const calls = (line.mode === 'link' ? compilesAndLink : separateCompiles)(call, files, line)
  return calls?.compiles.every((args) => isPlainCompile(parse({ ...call, args }))) ? calls : undefined
}

/** Splits `-c a.c b.c`. Drivers compile each source independently and continue after one that fails. */
function separateCompiles(
  call: CompilerCall,
  files: Pick<FileReader, 'exists'>,
  { sources, mode, output, linkerInputs, readsStdin, explicitLanguage, options, dependencies, refusal }: CommandLine,
): SeparateCalls | undefined {
  const { args, cwd } = call
  const names = sources.map(({ name }) => name)
  if (names.length < 2 || mode !== 'object' || output !== undefined || refusal !== undefined) return undefined
  if (linkerInputs.length > 0 || readsStdin || explicitLanguage !== undefined || dependencies.file !== undefined)
    return undefined
  // A recorded command line would name all of the sources.
  if (args.includes('--') || options.some(needsOneCall)) return undefined
  // The driver reports missing files before any other output, so splitting the call would reorder messages.
  const there = names.every((name) => isFileName(name) && !isDevice(name) && files.exists(inFolder(cwd, name)))
  const objects = new Set(names.map((name) => withSuffix(baseName(name), '')))
  if (!there || objects.size < names.length) return undefined
  const compiles = linesOfSources(args, names)
  return compiles && { compiles }
}

function isPlainCompile(invocation: Invocation): boolean {
  return invocation.kind === 'compile' && invocation.extraOutputs.length === 0
}
