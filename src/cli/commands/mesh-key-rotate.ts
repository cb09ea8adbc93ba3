import { isatty } from 'node:tty'
import { messageOf } from '../../base/errors.ts'
import { ROTATE_ANSWER_MS } from '../../protocols/key-rotation.ts'
import { isKnownMembers, isRotationReport } from '../../status/rotation.ts'
import { isNodeStatus } from '../../status/snapshot.ts'
import { isSilence } from '../agent-client.ts'
import { type Command, type Context, option } from '../command.ts'
import { answered, CommandError, EXIT } from '../exit-codes.ts'
import { joinableNode, untilRestarted } from '../nodes/joinable-node.ts'
import { planRotation, planText, reportText } from '../rotation-plan.ts'

export const meshKeyRotate: Command = {
  words: ['mesh', 'key', 'rotate'],
  summary: 'replace the key on all machines that are online, to shut out a lost one',
  notes:
    'Lists the machines that would get the new key, and asks before it sends it. Whoever has the old key can join ' +
    'under any name, so exclude every machine that you do not recognize. Blocked machines are always excluded.',
  flags: [
    option('--except NAME', 'a machine that must not get the new key, by name or id; may be repeated', {
      shape: 'repeated',
    }),
    option('--yes', 'do not ask for confirmation'),
  ],
  run: async ({ flags }, context) => {
    const { terminal, clock } = context
    const { ask, file } = await joinableNode(context)
    const status = answered(await ask('status', isNodeStatus))
    if (status.port === 0)
      throw new CommandError(EXIT.failed, 'no other machine has the key', 'add one with `hg mesh invite`')
    const members = answered(await ask('known-members', isKnownMembers))
    const plan = planRotation(members, Array.isArray(flags.except) ? flags.except : [])
    terminal.out(planText(plan, clock.wallTime()))
    if (flags.yes !== true) await confirm(context)

    // By id, so that a machine that has joined since the list was shown gets nothing.
    const order = { members: plan.recipients.map(({ id }) => id), excluded: plan.excluded.map(({ id }) => id) }
    const report = await ask('rotate-key', isRotationReport, order, 2 * ROTATE_ANSWER_MS).then(answered, (error) => {
      throw isSilence(error) ? unfinished(error) : error
    })
    if (report.own !== 'accepted') throw notRotated(report.own, file)
    terminal.out(reportText(plan, report.deliveries))
    await untilRestarted({ ...context, ask }, status)
    terminal.err(
      'to invite a machine, run `hg mesh invite` here and `hg mesh join CODE --replace` there\n' +
        'machines that keep the old key still work with the excluded ones\n' +
        'also update any copy of the key, such as a CI secret, from `hg mesh key show`\n',
    )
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

function unfinished(error: unknown): CommandError {
  return new CommandError(
    EXIT.failed,
    `the rotation did not finish: ${messageOf(error)}; this machine and some others may have the new key already`,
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
