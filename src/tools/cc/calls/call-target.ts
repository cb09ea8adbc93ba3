import { isCxxDriver } from '../../../toolchain/compiler-names.ts'
import type { CompilerCall } from './invocation.ts'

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
