import { isDeepStrictEqual } from 'node:util'
import { sha256 } from '../../../base/data/digest.ts'
import { LAUNCHER_FILES_MAX } from '../../../base/limits/limits.ts'
import { baseName, isDevice } from '../../../base/paths/file-name.ts'
import type { CompilerFamily } from '../../../toolchain/toolchain.ts'
import { FAMILIES } from '../families/families.ts'
import { matchOption } from '../option-allowlist/option.ts'
import { needsOneCall } from './compile-and-link.ts'
import type { CompileInvocation, CompilerCall, Invocation } from './invocation.ts'
import type { FileReader } from './local-files.ts'
import { expandResponseFiles } from './response-file.ts'

/** A call with several `-arch` options or with `-Xarch_`, as one compile for each architecture. */
export interface ArchitectureCompiles {
  readonly source: string
  /** The files that the call writes. */
  readonly output: string
  readonly dependencyFile: string | undefined
  /** In the driver's order. */
  readonly compiles: readonly ArchitectureCompile[]
  /** How the names of the temporary files begin. */
  readonly prefix: string
}

export interface ArchitectureCompile {
  readonly args: readonly string[]
  /** Temporary, unless this is the only compile. */
  readonly object: string
  readonly dependencyFile: string | undefined
}

/** A compile writes an object and a dependency file, and so does the call. */
const ARCHITECTURES_MAX = LAUNCHER_FILES_MAX / 2 - 1
/** `-Xarch_host` and `-Xarch_device` are for offloading. */
const FOR_ONE_ARCHITECTURE = /^-Xarch_(?!host$|device$)(.+)$/s

/** The command line of each architecture, by its name. Undefined unless the call has several `-arch` options or `-Xarch_`. */
export function linesOfArchitectures(
  call: Pick<CompilerCall, 'family' | 'args' | 'cwd'>,
  files: FileReader,
): ReadonlyMap<string, readonly string[]> | undefined {
  if (!FAMILIES[call.family].driver.joinsArchitectures) return undefined
  const args = expandResponseFiles(call.args, call.cwd, files)
  // The driver's commands are read line by line.
  if (typeof args === 'string' || args.some((arg) => arg.includes('\n'))) return undefined
  const groups = optionsAndInputs(call.family, args)
  const names = groups.flatMap(([option, name]) => (option === '-arch' && name ? [name] : []))
  const isWanted = names.length > 1 || groups.some(([option = '']) => FOR_ONE_ARCHITECTURE.test(option))
  if (!isWanted || names.length > ARCHITECTURES_MAX) return undefined
  return new Map(names.map((name) => [name, argsFor(name, groups)]))
}

/**
 * Makes the parts of a call from those lines, if each is a plain compile. Only the driver can confirm that they do the same.
 * Their outputs are hidden files beside the call's, whose names go into cache keys and so are the same in every build.
 */
export function compilesByArchitecture(parsed: ReadonlyMap<string, Invocation>): ArchitectureCompiles | undefined {
  const plain = [...parsed].flatMap(([name, each]) => (isPlainCompile(each) ? [{ name, invocation: each }] : []))
  const first = plain[0]?.invocation
  if (first === undefined || plain.length < parsed.size) return undefined
  if (!plain.every(({ invocation }) => isDeepStrictEqual(filesOf(invocation), filesOf(first)))) return undefined

  const { source, output, dependency } = first
  const dependencyFile = dependency === undefined || isDevice(dependency.path) ? undefined : dependency.path
  const prefix = `${output.slice(0, -baseName(output).length)}.hg-${sha256(baseName(output)).slice(0, 12)}`
  const compiles = plain.map(({ name, invocation }) => {
    const object = plain.length === 1 ? output : `${prefix}-${name}`
    const ownFile = plain.length === 1 ? dependencyFile : dependencyFile && `${object}-dependencies`
    return { args: withOutputs(invocation, object, ownFile), object, dependencyFile: ownFile }
  })
  return { source, output, dependencyFile, compiles, prefix }
}

/** Groups each option with its value. */
function optionsAndInputs(family: CompilerFamily, args: readonly string[]): readonly (readonly string[])[] {
  const groups: (readonly string[])[] = []
  for (let at = 0; at < args.length;) {
    const takesOption = FOR_ONE_ARCHITECTURE.test(args[at] ?? '')
    const count = takesOption ? 2 : (matchOption(FAMILIES[family].driver.options, args, at)?.argCount ?? 1)
    groups.push(args.slice(at, at + count))
    at += count
  }
  return groups
}

/** Follows `MachO::TranslateArgs` in clang's driver. */
function argsFor(architecture: string, groups: readonly (readonly string[])[]): readonly string[] {
  const chosen = groups.flatMap((group) => {
    const [option = '', ...value] = group
    const only = FOR_ONE_ARCHITECTURE.exec(option)?.[1]
    if (only !== undefined) return only === architecture ? value : []
    return option === '-arch' ? [] : group
  })
  // The driver calls an option unused only if no architecture uses it.
  return ['-arch', architecture, '-Qunused-arguments', ...chosen]
}

function isPlainCompile(invocation: Invocation): invocation is CompileInvocation {
  if (invocation.kind !== 'compile') return false
  const { mode, extraOutputs, options } = invocation
  return mode === 'object' && extraOutputs.length === 0 && !options.some(needsOneCall)
}

function filesOf({ source, output, dependency }: CompileInvocation): unknown {
  return { source, output, dependency }
}

/** The dependency file's targets remain those of the call. */
function withOutputs(
  { options, dependency, language, source }: CompileInvocation,
  object: string,
  dependencyFile: string | undefined,
): readonly string[] {
  const listing = dependency?.args.with(dependency.args.indexOf('-MF') + 1, dependencyFile ?? dependency.path) ?? []
  return ['-c', ...options.flatMap(({ args }) => args), ...listing, '-x', language, source, '-o', object]
}
