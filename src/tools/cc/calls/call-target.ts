import { isCxxDriver } from '../../../toolchain/compiler-names.ts'
import { FAMILIES } from '../families/families.ts'
import type { CompilerCall } from './invocation.ts'
import { recordsCommandLine } from './recorded-options.ts'

/** The target triple of a call: its last `--target` option, or else the compiler's default. */
export function targetOf(args: readonly string[], defaultTarget: string | undefined): string | undefined {
  const at = args.findLastIndex((arg) => arg === '-target' || arg.startsWith('--target='))
  if (at === -1) return defaultTarget
  return args[at] === '-target' ? args[at + 1] : args[at]?.slice('--target='.length)
}

/** Whether a triple names one of Apple's systems. */
export function isAppleTarget(target: string | undefined): boolean {
  return /-(?:apple|darwin|macos|ios|tvos|watchos|xros|driverkit)/.test(target ?? '')
}

/** Whether the driver takes C sources for C++, as g++ does. */
export function compilesCxx({ toolchain, tool }: CompilerCall): boolean {
  return toolchain?.cxx ?? isCxxDriver(tool)
}

const VARIABLE = 'MACOSX_DEPLOYMENT_TARGET'

type Call = Pick<CompilerCall, 'family' | 'toolchain' | 'args' | 'env'>

/**
 * The arguments with `MACOSX_DEPLOYMENT_TARGET` as an option, if clang would take its deployment version from there. CPython's
 * Makefile always exports it. Follows `Darwin::AddDeploymentTarget` in clang's driver.
 */
export function withDeploymentTarget({ family, toolchain, args, env }: Call): readonly string[] {
  const version = env.get(VARIABLE) ?? ''
  if (!/^\d+(?:\.\d+){0,2}$/.test(version) || !FAMILIES[family].driver.isCrossCompiler) return args
  const named = targetOf(args, undefined)
  const leavesSystemOpen = named === undefined ? isAppleTarget(toolchain?.target) : named.includes('-darwin')
  const mayOverride = args.some((arg) => /^@|^-m[a-z-]+-version-min=|^-mtargetos=/.test(arg))
  return leavesSystemOpen && !mayOverride && !recordsCommandLine(args)
    ? [`-mmacosx-version-min=${version}`, ...args]
    : args
}

/** Whether the variable is set, and no option overrides it. `args` are the call's options. */
export function takesDeploymentTargetFromEnvironment({ family, args, env }: Call): boolean {
  if (!env.has(VARIABLE)) return false
  const isOverridden =
    args.some((arg) => /^-mmacosx?-version-min=/.test(arg)) || targetOf(args, undefined)?.includes('-macos') === true
  return !(isOverridden && FAMILIES[family].driver.isCrossCompiler)
}
