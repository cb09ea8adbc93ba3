import { readFileSync } from 'node:fs'
import { lazy } from '../../../base/collections/memoize.ts'
import { sha256 } from '../../../base/data/digest.ts'
import { noteUntilRestart } from '../../../inputs/dependencies.ts'

/** The values with which compilers and assemblers ask the processor, which takes no system call. */
const OF_THIS_MACHINE = /(?:^|[=,])(?:native|host)(?:$|[,+])/i
/** The lines of `/proc/cpuinfo` that describe a model, on x86-64 and arm64. */
const OF_MODEL = /^(?:vendor_id|cpu family|model|stepping|cache size|flags|Features|CPU (?!MHz)).*/gm
const model = lazy(() => sha256([...new Set(readFileSync('/proc/cpuinfo', 'utf8').match(OF_MODEL))].join('\n')))

/** Whether one of these arguments may make a program ask the processor. */
export function namesProcessor(args: readonly string[]): boolean {
  return args.some((arg) => OF_THIS_MACHINE.test(arg) && !arg.startsWith('-D'))
}

/** What binds a result to this machine's kind of processor, if one of the arguments may ask for that. */
export function processorFacts(args: readonly string[]): readonly string[] {
  if (!namesProcessor(args)) return []
  noteUntilRestart() // The processor may be another by then.
  return [`processor ${model()}`]
}
