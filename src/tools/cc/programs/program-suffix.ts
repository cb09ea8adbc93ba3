import { baseName } from '../../../base/file-name.ts'
import { isForWindows } from '../../../toolchain/targets.ts'
import { familyOf, readProgramCall } from './program-call.ts'

interface LinkCall {
  readonly tool: string
  readonly args: readonly string[]
  /** The executable comes first. */
  readonly outputs: readonly string[]
}

/**
 * Adapts a link to the compiler's target triple. Every compiler that targets Windows, on any host, writes `hello.exe`
 * when asked for `hello`.
 */
export function withProgramSuffix<T extends LinkCall>(call: T, target: string): T {
  const [program = ''] = call.outputs
  const args = isForWindows(target) ? suffixed(call.args, program) : call.args
  const read = args === call.args ? undefined : readProgramCall(call.tool, familyOf(call.tool), args)
  return read === undefined || 'refused' in read ? call : { ...call, args, outputs: read.outputs }
}

function suffixed(args: readonly string[], program: string): readonly string[] {
  const at = args.findIndex((arg, index) => arg === `-o${program}` || (arg === '-o' && args[index + 1] === program))
  if (at < 0) return ['-o', 'a.exe', ...args]
  const optionLength = args[at] === '-o' ? 2 : 1
  return baseName(program).includes('.')
    ? args
    : [...args.slice(0, at), '-o', `${program}.exe`, ...args.slice(at + optionLength)]
}
