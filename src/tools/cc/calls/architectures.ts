import { isDeepStrictEqual } from 'node:util'
import { sha256 } from '../../../base/digest.ts'
import { baseName, isDevice } from '../../../base/file-name.ts'
import { LAUNCHER_FILES_MAX } from '../../../base/limits.ts'
import { FAMILIES } from '../families/families.ts'
import { matchOption } from '../option-allowlist/option.ts'
import { needsOneCall } from './compile-and-link.ts'
import type { CompileInvocation, CompilerCall } from './invocation.ts'
import type { FileReader } from './local-files.ts'
import { parseInvocation } from './parse-invocation.ts'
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

/**
 * Splits a call by architecture, if each part is a plain compile. Only the driver can confirm that the parts do the same.
 * Their outputs are hidden files beside the call's, whose names go into cache keys and so are the same in every build.
 */
export function compilesByArchitecture(call: CompilerCall, files: FileReader): ArchitectureCompiles | undefined {
  if (!FAMILIES[call.family].driver.joinsArchitectures) return undefined
  const args = expandResponseFiles(call.args, call.cwd, files)
  // The driver's commands are read line by line.
  if (typeof args === 'string' || args.some((arg) => arg.includes('\n'))) return undefined
  const groups = optionsAndInputs(call, args)
  const names = new Set(groups.flatMap(([option, name]) => (option === '-arch' && name ? [name] : [])))
  if (names.size > ARCHITECTURES_MAX) return undefined
  const invocations = [...names].map((name) => parseInvocation({ ...call, args: argsFor(name, groups) }, files))
  const plain = invocations.filter((each) => each.kind === 'compile').filter(writesOnlyObject)
  const [first] = plain
  if (first === undefined || plain.length < names.size) return undefined
  if (!plain.every((each) => isDeepStrictEqual(filesOf(each), filesOf(first)))) return undefined

  const { source, output, dependency } = first
  const dependencyFile = dependency === undefined || isDevice(dependency.path) ? undefined : dependency.path
  const prefix = `${output.slice(0, -baseName(output).length)}.hg-${sha256(baseName(output)).slice(0, 12)}`
  const compiles = [...names].map((name, at) => {
    const object = names.size === 1 ? output : `${prefix}-${name}`
    const ownFile = names.size === 1 ? dependencyFile : dependencyFile && `${object}-dependencies`
    return { args: withOutputs(plain[at] ?? first, object, ownFile), object, dependencyFile: ownFile }
  })
  return { source, output, dependencyFile, compiles, prefix }
}

/** Groups each option with its value. */
function optionsAndInputs({ family }: CompilerCall, args: readonly string[]): readonly (readonly string[])[] {
  const groups: (readonly string[])[] = []
  for (let at = 0; at < args.length; ) {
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

function writesOnlyObject({ mode, extraOutputs, options }: CompileInvocation): boolean {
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
