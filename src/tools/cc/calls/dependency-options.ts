import { baseName, isDevice, withSuffix } from '../../../base/paths/file-name.ts'
import type { CompilerFamily } from '../../../toolchain/toolchain.ts'
import { FAMILIES } from '../families/families.ts'
import type { DependencyOutput } from './invocation.ts'

/** The dependency file options of a call, collected while its arguments are parsed. */
export class DependencyOptions {
  /** `-MMD` wins over `-MD` regardless of their order. */
  headers: 'all' | 'user' | undefined
  /** Both `-MD` and `-MMD` were given; clang warns that one of them is unused. */
  both = false
  file: string | undefined
  /** `-MT x` and `-MQ x` in their order. */
  readonly targets: string[] = []
  /** `-MT` and `-MQ` passed through `-Wp,`. */
  readonly innerTargets: string[] = []
  /** `-MP`, and clang's `-MV`. */
  readonly flags: string[] = []
  /** Set by `-Wp,-MD,FILE`, which bypasses the driver, so gcc uses a different default target. */
  behindDriver = false
  /** The options are combined in a way that compilers interpret differently. */
  contradictory = false
}

/** Whether a call has any of them. Without `-MD` or `-MMD`, gcc rejects the others and clang warns of them. */
export function hasDependencyOptions({ headers, file, targets, innerTargets, flags }: DependencyOptions): boolean {
  return headers !== undefined || file !== undefined || targets.length + innerTargets.length + flags.length > 0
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

/** Records `-Wp,-MD,FILE` or `-Wp,-MMD,FILE`. */
export function noteForwardedFile(noted: DependencyOptions, name: string, file: string): void {
  if (noted.headers !== undefined || noted.file !== undefined) noted.contradictory = true
  noted.behindDriver = true
  noted.headers = HEADERS.get(name)
  noted.file = file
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
  const { headers, file, targets, innerTargets, flags, behindDriver, contradictory } = noted
  if (headers === undefined) return hasDependencyOptions(noted) ? 'unclear' : undefined
  const object = withSuffix(baseName(source), '.o')
  const path = file ?? withSuffix(output ?? baseName(source), '.d')
  const { acceptsMdWithMmd, translatesWp } = FAMILIES[family].dependencies
  if (contradictory || (noted.both && !acceptsMdWithMmd) || path === '' || path === '-') return 'unclear'
  if (isDevice(path) && path !== '/dev/null') return 'unclear'
  // The driver's targets come first. The front end names one after the source only if it gets none at all.
  const driverNamesTarget = translatesWp || (!behindDriver && output !== undefined)
  const ofDriver = targets.length === 0 && driverNamesTarget ? ['-MQ', output ?? object] : targets
  const named = ofDriver.length + innerTargets.length > 0 ? [...ofDriver, ...innerTargets] : ['-MQ', object]
  return { path, args: [headers === 'all' ? '-MD' : '-MMD', '-MF', path, ...named, ...flags] }
}

/** Whether a compile writes a dependency file with all that it has read. `-MMD` leaves out system headers. */
export function listsAllInputs(dependency: DependencyOutput | undefined): boolean {
  return dependency?.args[0] === '-MD' && dependency.path !== '/dev/null'
}
