import { type AgentComponents, recordEarlyCall } from '../agent/agent.ts'
import { isSha256 } from '../base/data/digest.ts'
import { count } from '../base/data/shape.ts'
import { ifThere } from '../base/files/if-there.ts'
import { DESTINATION_VARIABLES } from '../base/launcher/build-variables.ts'
import { EARLY_CALL_REPORT } from '../base/launcher/record-constants.ts'
import { callOf } from '../execution/calls/call.ts'
import type { RepeatedBatch } from '../execution/privacy/privacy.ts'
import { FieldReader } from '../protocols/launcher-fields.ts'
import { STORED_HELLO } from '../protocols/launcher-messages.ts'
import { RecordingLauncher } from './recording-launcher.ts'

/**
 * Returns whether a line among the launchers' reports is about a call that has run while the node was starting. Its fields are
 * the start and the duration in ms, the exit code, and the call's hello in hexadecimal. For each output follow its name, its
 * size and the digest of its first bytes. Spec: docs/development/build-start.md
 */
export function readEarlyCall(components: AgentComponents, line: string, batch: RepeatedBatch): boolean {
  if (!line.startsWith(EARLY_CALL_REPORT)) return false
  const [, start, duration, code, hex = '', ...rest] = line.split('\t')
  const [wallTime = -1, localMs = -1, exitCode = -1] = [start, duration, code].map(Number)
  const fields = new FieldReader(Buffer.from(hex, 'hex'))
  const given = ifThere(() => STORED_HELLO.read(fields))
  if (given === undefined || fields.notUtf8 || ![wallTime, localMs, exitCode].every(count)) return true
  // Nobody has seen what it has read, so it has to count as private.
  const hello = { ...given, env: [...given.env, `${DESTINATION_VARIABLES.remote}=off`] }
  const launcher = new RecordingLauncher(hello)
  const call = callOf(hello, { now: components.clock.now() - localMs, wallTime }, launcher)
  const outputs = rest.flatMap((name, at) => {
    const [bytes, head = ''] = [Number(rest[at + 1]), rest[at + 2]]
    return at % 3 === 0 && count(bytes) && isSha256(head) ? { name, bytes, digest: () => head } : []
  })
  components.privacy.noteRepeated(call, { folders: [], files: [], headers: () => [] }, outputs, batch)
  recordEarlyCall(components, { ...call, launcher, times: { localMs } }, exitCode)
  return true
}
