import { inFolder, isDevice, isFileName } from '../../../base/paths/file-name.ts'
import { parseCommandLine } from '../calls/command-line.ts'
import { isConfigureTest } from '../calls/configure-test.ts'
import type { CompilerCall } from '../calls/invocation.ts'
import { type FileReader, outputsCollide } from '../calls/local-files.ts'
import { hasSpecsInLibraryPath, isRefusedEnvironment } from '../calls/refused-environment.ts'
import { expandResponseFiles } from '../calls/response-file.ts'
import { withoutSpecs } from '../calls/specs-options.ts'

/** A call that links objects and libraries, and compiles no source. */
export interface LinkInvocation {
  /** With the response files of the driver and of the linker expanded. */
  readonly args: readonly string[]
  readonly responseFiles: readonly string[]
  /** The files that the command line names directly. */
  readonly inputs: readonly string[]
  readonly output: string
  /** Whether it asks for link-time optimization. gcc also optimizes LTO objects without being asked. */
  readonly optimizes: boolean
  /** Whether it is part of a configure test. */
  readonly isTest: boolean
  /** False if an option or a variable may make it read or write unknown files. */
  readonly isUnderstood: boolean
}

/** Returns undefined for any other call. */
export function parseLink(call: CompilerCall, files: FileReader): LinkInvocation | undefined {
  const { family, cwd, env } = call
  const responseFiles: string[] = []
  const expand = (given: readonly string[]) => expandResponseFiles(given, cwd, files, responseFiles)
  const forDriver = expand(call.args)
  if (typeof forDriver === 'string') return undefined
  const args = forDriver.flatMap((arg) => {
    const forLinker = /^-Wl,@[^,]+$/.test(arg) ? expand([arg.slice('-Wl,'.length)]) : undefined
    return typeof forLinker === 'object' ? forLinker.flatMap((arg) => ['-Xlinker', arg]) : [arg]
  })
  // The driver reports which specs files it read, and what they made of the linker's command.
  const line = parseCommandLine(family, withoutSpecs(args).rest, false)
  const { mode, asks, sources, readsStdin, linkerInputs: inputs, output = 'a.out' } = line
  if (mode !== 'link' || asks || readsStdin || sources.length > 0) return undefined
  const isTest = [output, ...inputs].some((name) => isConfigureTest(name, cwd))
  const { suffixes, namedInputs, namedOutputs, profilesUsed } = line
  const isUnderstood =
    line.refusal === undefined &&
    [suffixes, namedInputs, namedOutputs, profilesUsed].every(({ length }) => length === 0) &&
    !outputsCollide(files, cwd, { inputs, outputs: [output] }) &&
    !isRefusedEnvironment(env) &&
    !hasSpecsInLibraryPath(call, files)
  const optimizes = args.findLast((arg) => /^-f(?:no-)?lto(?:=|$)/.test(arg))?.startsWith('-flto') ?? false
  return { args, responseFiles, inputs, output, optimizes, isTest, isUnderstood }
}

/** Whether renaming a new file to this name does what a linker does. */
export function isReplaceable(files: FileReader, cwd: string, name: string): boolean {
  return isFileName(name) && !isDevice(name) && files.mayBeReplaced(inFolder(cwd, name))
}
