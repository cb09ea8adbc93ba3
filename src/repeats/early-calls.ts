import { type AgentComponents, recordEarlyCall } from '../agent/agent.ts'
import { ifThere } from '../base/files/if-there.ts'
import { EARLY_CALL_REPORT } from '../base/launcher/record-constants.ts'
import { callOf } from '../execution/calls/call.ts'
import { decodeFromLauncher } from '../protocols/launcher-codec.ts'
import { RecordingLauncher } from './recording-launcher.ts'

/**
 * Returns whether a line among the launchers' reports is about a call that has run while the node was starting. Its fields are
 * the start and the duration in ms, the exit code, and the call's hello in hexadecimal. Spec: docs/development/build-start.md
 */
export function readEarlyCall(components: AgentComponents, line: string): boolean {
  if (!line.startsWith(EARLY_CALL_REPORT)) return false
  const [, start, duration, code, hex = ''] = line.split('\t')
  const [wallTime = -1, localMs = -1, exitCode = -1] = [start, duration, code].map(Number)
  const hello = ifThere(() => decodeFromLauncher(Buffer.from(hex, 'hex')))
  if (
    hello?.type !== 'hello' ||
    ![wallTime, localMs, exitCode].every((each) => Number.isSafeInteger(each) && each >= 0)
  )
    return true
  const launcher = new RecordingLauncher(hello)
  const call = callOf(hello, { now: components.clock.now() - localMs, wallTime }, launcher)
  recordEarlyCall(components, { ...call, launcher, times: { localMs } }, exitCode)
  return true
}
