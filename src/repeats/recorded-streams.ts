import type { Planned } from '../contract/tool.ts'
import {
  JOBSERVER_IS_CLOSED,
  STDERR_IS_TERMINAL,
  STDOUT_IS_TERMINAL,
  STREAMS_ARE_SEPARATE,
} from '../protocols/launcher-messages.ts'
import type { LocalAnswer, NotedPlan } from './local-answer.ts'

/** Whether an answer could differ in a pipe or at another terminal. */
export function dependsOnTerminal(planned: Planned, { commands }: LocalAnswer): boolean {
  const prints = commands.some((command) => command.type === 'print' && command.bytes.length > 0)
  return prints || planned.terminalAffectsOnlyMessages !== true
}

/** Two bytes: the flags of the hello on which an answer depends, and those of them that are set. */
export function recordedStreams(
  { call: { hello }, planned, dependencies }: NotedPlan & { readonly planned: Planned },
  answer: LocalAnswer,
): Uint8Array {
  const allCount = planned.terminalAffectsOnlyMessages !== true
  const printsOn = (stream: string) => answer.commands.some((each) => each.type === 'print' && each.stream === stream)
  const counted = [
    { bit: STDERR_IS_TERMINAL, isSet: hello.stderrIsTerminal, counts: dependsOnTerminal(planned, answer) },
    { bit: STDOUT_IS_TERMINAL, isSet: hello.stdoutIsTerminal, counts: allCount },
    { bit: STREAMS_ARE_SEPARATE, isSet: hello.streamsAreSeparate, counts: allCount || printsOn('stdout') },
    { bit: JOBSERVER_IS_CLOSED, isSet: hello.jobserverIsClosed, counts: dependencies.variables.has('MAKEFLAGS') },
  ].filter(({ counts }) => counts)
  const bitsOf = (flags: typeof counted) => flags.reduce((bits, { bit }) => bits | bit, 0)
  return Uint8Array.of(bitsOf(counted), bitsOf(counted.filter(({ isSet }) => isSet)))
}
