import { readFile } from 'node:fs/promises'
import { sha256 } from '../../../base/data/digest.ts'

/** The values with which compilers and assemblers ask the processor, which takes no system call. */
const OF_THIS_MACHINE = /(?:^|[=,])(?:native|host)(?:$|[,+])/i
/** The lines of `/proc/cpuinfo` that describe a model, on x86-64 and arm64. */
const OF_MODEL = /^(?:vendor_id|cpu family|model|stepping|cache size|flags|Features|CPU (?!MHz)).*/gm

/** Whether one of these arguments may make a program ask the processor. */
export function namesProcessor(args: readonly string[]): boolean {
  return args.some((arg) => OF_THIS_MACHINE.test(arg) && !arg.startsWith('-D'))
}

/** What binds a result to this machine's kind of processor, if one of the arguments may ask for that. */
export async function processorFacts(args: readonly string[]): Promise<readonly string[]> {
  if (!namesProcessor(args)) return []
  const lines = new Set((await readFile('/proc/cpuinfo', 'utf8')).match(OF_MODEL))
  return [`processor ${sha256([...lines].join('\n'))}`]
}
