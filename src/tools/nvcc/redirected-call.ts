import { dirname } from 'node:path'
import type { Redirected } from '../../contract/action.ts'
import { mayBeRedirected } from '../cc/plans/comparison.ts'
import { FILE_NAME, type Role, readArguments } from './options.ts'
import type { ScannedCall } from './scan-call.ts'

/** Whether a call can run ahead of its build: it has steps for peers, and gives the same bytes under other output names. */
export function canBeGuessed({ command, toolchain, runs }: ScannedCall): boolean {
  // The default target of a dependency file is the output, with escapes for anything but these characters.
  const hasPlainTarget = command.dependencies === undefined || /^[\w./+-]+$/.test(command.output)
  const mayMove = runs.every(({ invocation }) => mayBeRedirected(invocation, toolchain.target))
  return hasPlainTarget && mayMove && command.product === 'object' && !command.hasDeviceDebug
}

/** The same call with output paths that begin with `prefix`. Its dependency file still names the real object. */
export function redirectedCall(args: readonly string[], scanned: ScannedCall, prefix: string): Redirected | undefined {
  if (!FILE_NAME.test(prefix) || !canBeGuessed(scanned)) return undefined
  const { output, dependencies } = scanned.command
  const [object, rule] = [`${prefix}.o`, `${prefix}.d`]
  const given = readArguments(args)
  const replaced: readonly (Role | undefined)[] = ['output', 'dependency-file']
  const kept = given.filter(({ option }) => !replaced.includes(option?.role)).flatMap(({ words }) => words)
  const target = given.some(({ option }) => option?.name === '-MT') ? [] : ['-MT', output]
  // A cancelled nvcc leaves its temporary files, so they go there too, unless debug information would name them.
  const hasDebugInfo = scanned.runs.some(({ invocation }) => invocation.args.some((arg) => arg.startsWith('-g')))
  return {
    args: [...kept, ...(dependencies ? [...target, '-MF', rule] : []), '-o', object],
    paths: dependencies ? [object, rule] : [object],
    variables: hasDebugInfo ? [] : [`TMPDIR=${dirname(prefix)}`],
  }
}
