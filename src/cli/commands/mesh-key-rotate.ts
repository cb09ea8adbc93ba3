import { isatty } from 'node:tty'
import { ROTATE_ANSWER_MS } from '../../protocols/key-rotation.ts'
import { isKnownMembers, isRotationReport } from '../../status/rotation.ts'
import { isNodeStatus } from '../../status/snapshot.ts'
import { type AgentError, isSilence } from '../agent-client.ts'
import type { Command, Context } from '../command.ts'
import { CommandError, EXIT, noNode } from '../exit-codes.ts'
import { joinableNode, untilRestarted } from '../nodes/joinable-node.ts'
import { planRotation, planText, reportText } from '../rotation-plan.ts'

export const meshKeyRotate: Command = {
  words: ['mesh', 'key', 'rotate'],
  summary: 'replace the key on all machines that are online, to shut out a lost one',
  notes:
    'Lists the machines that would get the new key, and asks before it sends it. Whoever has the old key can join ' +
    'under any name, so exclude every machine that you do not recognize. Blocked machines are always excluded.',
  flags: [
    {
      name: 'except',
      shape: 'repeated',
      usage: '--except NAME',
      help: 'a machine that must not get the new key, by name or id; may be repeated',
    },
    { name: 'yes', shape: 'switch', usage: '--yes', help: 'do not ask for confirmation' },
  ],
  run: async ({ flags }, context) => {
    const { terminal, clock } = context
    const { ask, file } = await joinableNode(context)
    const status = await ask('status', isNodeStatus)
    if (status === undefined) throw noNode()
    if (status.port === 0)
      throw new CommandError(EXIT.failed, 'no other machine has the key', 'add one with `hg mesh invite`')
    const members = await ask('known-members', isKnownMembers)
    if (members === undefined) throw noNode()
    const plan = planRotation(members, Array.isArray(flags.except) ? flags.except : [])
    terminal.out(planText(plan, clock.wallTime()))
    if (flags.yes !== true) await confirm(context)

    // By id, so that a machine that has joined since the list was shown gets nothing.
    const order = { members: plan.recipients.map(({ id }) => id), excluded: plan.excluded.map(({ id }) => id) }
    const report = await ask('rotate-key', isRotationReport, order, 2 * ROTATE_ANSWER_MS).catch((error: unknown) => {
      throw isSilence(error) ? unfinished(error) : error
    })
    if (report === undefined) throw noNode()
    if (report.own !== 'accepted') throw notRotated(report.own, file)
    terminal.out(reportText(plan, report.deliveries))
    await untilRestarted({ ...context, ask }, status)
    terminal.err(
      'to invite a machine, run `hg mesh invite` here and `hg mesh join CODE --replace` there\n' +
        'machines that keep the old key still work with the excluded ones\n' +
        'also update any copy of the key, such as a CI secret, from `hg mesh key show`\n',
    )
    return EXIT.ok
  },
}

async function confirm({ terminal, interrupted }: Context): Promise<void> {
  const unchanged = (hint: string) => new CommandError(EXIT.failed, 'the mesh key was not replaced', hint)
  if (!isatty(0) || terminal.onKey === undefined) throw unchanged('confirm the list at a terminal, or add --yes')
  const pressed = Promise.withResolvers<string>()
  const stopListening = terminal.onKey(pressed.resolve)
  interrupted.addEventListener('abort', () => pressed.resolve(''), { once: true })
  terminal.err('replace the key? [y/N] ')
  const key = await pressed.promise
  stopListening()
  terminal.err('\n')
  if (!/^y/i.test(key)) throw unchanged('leave a machine out with `--except NAME`')
}

function unfinished({ message }: AgentError): CommandError {
  return new CommandError(
    EXIT.failed,
    `the rotation did not finish: ${message}; this machine and some others may have the new key already`,
    'start the node and run this command again; it lists the machines that then need an invitation',
  )
}

function notRotated(outcome: string, file: string): CommandError {
  const [why, hint] =
    outcome === 'changed'
      ? ['has changed since the node started', 'run `hg node restart`, then try again']
      : ['is not a regular file that the node’s user owns and may rewrite', 'run this command on another member']
  return new CommandError(EXIT.failed, `the mesh key was not replaced: ${file} ${why}`, hint)
}
