import type { Planned } from '../contract/tool.ts'
import type { LauncherHello } from '../execution/calls/launcher-connection.ts'
import type { Dependencies } from '../inputs/dependencies.ts'
import { CALL_FLAGS } from '../protocols/launcher-messages.ts'
import type { LocalAnswer, NotedPlan } from './local-answer.ts'

/** Whether an answer could differ in a pipe or at another terminal. */
export function dependsOnTerminal(planned: Planned, { commands }: LocalAnswer): boolean {
  const prints = commands.some((command) => command.type === 'print' && command.bytes.length > 0)
  return prints || planned.terminalAffectsOnlyMessages !== true
}

/** Two bytes: the flags of the hello on which an answer depends, and those of them that are set. */
export function recordedStreams(
  { call: { hello }, planned, dependencies }: NotedPlan<Planned>,
  answer: LocalAnswer,
): Uint8Array {
  const allCount = planned.terminalAffectsOnlyMessages !== true
  const printsOnStdout = answer.commands.some((each) => each.type === 'print' && each.stream === 'stdout')
  const stderrIsTerminal = dependsOnTerminal(planned, answer)
  const streamsAreSeparate = allCount || printsOnStdout
  return streamsOf(hello, dependencies, { stderrIsTerminal, stdoutIsTerminal: allCount, streamsAreSeparate })
}

type Flags = Parameters<typeof CALL_FLAGS.byteOf>[0]

/** The same for given flags. An option set has none, because its hits print nothing. */
export function streamsOf(hello: LauncherHello, { variables }: Dependencies, flags: Flags = {}): Uint8Array {
  const counted = CALL_FLAGS.byteOf({ ...flags, jobserverIsClosed: variables.has('MAKEFLAGS') })
  return Uint8Array.of(counted, counted & CALL_FLAGS.byteOf(hello))
}
