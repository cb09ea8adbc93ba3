import { baseName, isDevice, withSuffix } from '../../../base/file-name.ts'
import type { CompilerFamily } from '../../../toolchain/toolchain.ts'
import { FAMILIES } from '../families/families.ts'
import type { DependencyOutput } from './invocation.ts'

/** The dependency file options of a call, collected while its arguments are parsed. */
export interface DependencyOptions {
  /** `-MMD` wins over `-MD` regardless of their order. */
  headers: 'all' | 'user' | undefined
  /** Both `-MD` and `-MMD` were given; clang warns that one of them is unused. */
  both: boolean
  file: string | undefined
  /** `-MT x` and `-MQ x` in their order. */
  targets: string[]
  /** `-MT` and `-MQ` passed through `-Wp,`. */
  innerTargets: string[]
  /** `-MP`, and clang's `-MV`. */
  flags: string[]
  /** Set by `-Wp,-MD,FILE`, which bypasses the driver, so gcc uses a different default target. */
  behindDriver: boolean
  /** The options are combined in a way that compilers interpret differently. */
  contradictory: boolean
}

export function noDependencyOptions(): DependencyOptions {
  return {
    headers: undefined,
    both: false,
    file: undefined,
    targets: [],
    innerTargets: [],
    flags: [],
    behindDriver: false,
    contradictory: false,
  }
}

/** Records one option with the role `dependencies`. */
export function noteDependencyOption(noted: DependencyOptions, name: string, value: string | undefined): void {
  const headers = HEADERS.get(name)
  if (headers !== undefined) {
    noted.both ||= noted.headers !== undefined && noted.headers !== headers
    noted.headers = noted.headers === 'user' ? 'user' : headers
  } else if (name === '-MF') noted.file = value
  else if (value !== undefined) noted.targets.push(name, value)
  else noted.flags.push(name)
}

const HEADERS: ReadonlyMap<string, 'all' | 'user'> = new Map([
  ['-MD', 'all'],
  ['-MMD', 'user'],
])

/**
 * Records `-Wp,-MD,FILE` or `-Wp,-MMD,FILE` and, for gcc, any `-MT`, `-MQ` and `-MP` that follow. Returns false for any
 * other arguments.
 */
export function noteDependencyArgs(noted: DependencyOptions, family: CompilerFamily, args: readonly string[]): boolean {
  const [name, file, ...more] = args
  if ((name !== '-MD' && name !== '-MMD') || file === undefined || file === '') return false
  if (more.length > 0 && (!FAMILIES[family].dependencies.acceptsTargetsInWp || !noteInnerArgs(noted, more)))
    return false
  if (noted.headers !== undefined || noted.file !== undefined) noted.contradictory = true
  noted.behindDriver = true
  noted.headers = name === '-MD' ? 'all' : 'user'
  noted.file = file
  return true
}

function noteInnerArgs(noted: DependencyOptions, args: readonly string[]): boolean {
  for (let at = 0; at < args.length; at += 1) {
    const [arg = '', value] = args.slice(at)
    if (arg === '-MP') noted.flags.push(arg)
    else if ((arg !== '-MT' && arg !== '-MQ') || value === undefined) return false
    else {
      noted.innerTargets.push(arg, value)
      at += 1
    }
  }
  return true
}

export interface DependencyContext {
  readonly family: CompilerFamily
  readonly source: string
  /** The value of `-o`, if any. */
  readonly output: string | undefined
}

/**
 * The dependency file that the call writes, and the arguments that make a preprocessor run write an identical one.
 * Undefined if there is none; 'unclear' if the options are invalid or contradictory, or the file is a device.
 */
export function dependencyOutput(
  noted: DependencyOptions,
  { family, source, output }: DependencyContext,
): DependencyOutput | 'unclear' | undefined {
  const { headers, file, innerTargets, flags, behindDriver, contradictory } = noted
  // gcc puts the driver's targets before those from `-Wp,`.
  const targets = [...noted.targets, ...innerTargets]
  if (headers === undefined) {
    // gcc: "to generate dependencies you must specify either -M or -MM"; clang: "argument unused".
    return file === undefined && targets.length === 0 && flags.length === 0 ? undefined : 'unclear'
  }
  const object = withSuffix(baseName(source), '.o')
  const path = file ?? withSuffix(output ?? baseName(source), '.d')
  const { acceptsMdWithMmd, wpIgnoresOutputName } = FAMILIES[family].dependencies
  if (contradictory || (noted.both && !acceptsMdWithMmd) || path === '' || path === '-') return 'unclear'
  if (isDevice(path) && path !== '/dev/null') return 'unclear'
  const target = behindDriver && wpIgnoresOutputName ? object : (output ?? object)
  const named = targets.length > 0 ? targets : ['-MQ', target]
  return { path, args: [headers === 'all' ? '-MD' : '-MMD', '-MF', path, ...named, ...flags] }
}
