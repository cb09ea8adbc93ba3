import { isatty } from 'node:tty'
import { printable } from '../../base/data/printable.ts'
import { messageOf } from '../../base/errors.ts'
import { ROTATE_ANSWER_MS } from '../../protocols/key-rotation.ts'
import { type Delivery, isKnownMembers, isRotationReport, type KnownMember } from '../../status/rotation.ts'
import { isNodeStatus } from '../../status/snapshot.ts'
import { isSilence } from '../agent-client.ts'
import { type Command, type Context, option } from '../command.ts'
import { answered, type CommandError, commandFailed } from '../exit-codes.ts'
import { joinableNode, untilRestarted } from '../nodes/joinable-node.ts'
import { textTable } from '../terminal/text-table.ts'
import { counted, duration } from '../terminal/wording.ts'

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
    if (status.port === 0) throw commandFailed('no other machine has the key', 'add one with `hg mesh invite`')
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
  const unchanged = (hint: string) => commandFailed('the mesh key was not replaced', hint)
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
  return commandFailed(
    `the rotation did not finish: ${messageOf(error)}; this machine and some others may have the new key already`,
    'start the node and run this command again; it lists the machines that then need an invitation',
  )
}

function notRotated(outcome: string, file: string): CommandError {
  const [why, hint] =
    outcome === 'changed'
      ? ['has changed since the node started', 'run `hg node restart`, then try again']
      : ['is not a regular file that the node’s user owns and may rewrite', 'run this command on another member']
  return commandFailed(`the mesh key was not replaced: ${file} ${why}`, hint)
}

/** Who gets the new key in a rotation, and who does not. */
interface RotationPlan {
  readonly recipients: readonly KnownMember[]
  readonly excluded: readonly KnownMember[]
  readonly offline: readonly KnownMember[]
}

/** Excludes blocked machines, those excluded before, and every machine that has, or first had, one of these names or ids. */
export function planRotation(members: readonly KnownMember[], except: readonly string[]): RotationPlan {
  const namesOf = ({ id, name, first }: KnownMember) => [id, name, first?.name]
  // A typo must not hand the new key to the machine that it was meant to shut out.
  const unknown = except.find((name) => !members.some((member) => namesOf(member).includes(name)))
  if (unknown !== undefined) {
    const hint = 'run `hg mesh key rotate` alone to list the machines; one that is not listed gets no key'
    throw commandFailed(`no other machine named ${unknown} is known`, hint)
  }
  const isExcluded = (member: KnownMember) =>
    member.blocked || member.excluded || except.some((name) => namesOf(member).includes(name))
  const sorted = members.toSorted((a, b) => a.name.localeCompare(b.name))
  const others = sorted.filter((member) => !isExcluded(member))
  return {
    recipients: others.filter(({ online }) => online),
    excluded: sorted.filter(isExcluded),
    offline: others.filter(({ online }) => !online),
  }
}

/** The plan as the user sees it before confirming, with the signs of a machine that poses as another. */
export function planText({ recipients, excluded, offline }: RotationPlan, now: number): string {
  const all = [...recipients, ...excluded, ...offline]
  const rows = recipients.map(({ id, name, first }) => {
    const remarks = [
      first === undefined ? 'first met just now' : `first met ${duration(now - first.at)} ago`,
      ...(first === undefined || first.name === name ? [] : [`was named ${first.name}`]),
      ...(all.some((other) => other.id !== id && other.name === name) ? ['another machine has the same name'] : []),
    ]
    return [`  ${name}`, id, remarks.join('; ')]
  })
  return [
    rows.length === 0 ? 'only this machine gets the new key\n' : `the new key goes to:\n${textTable(rows)}`,
    excluded.length === 0 ? '' : `excluded: ${names(excluded)}\n`,
    offline.length === 0 ? '' : `offline: ${names(offline.map(withVersion))}\n`,
  ].join('')
}

/** Why a machine has not got the key. */
const MISSED: Readonly<Record<Exclude<Delivery['outcome'], 'accepted'> | 'offline', string>> = {
  'read-only': 'it cannot rewrite its key file; put the key from `hg mesh key show` there, and restart it',
  blocked: 'it has blocked this machine',
  changed: 'its key was being replaced by someone else',
  unanswered: 'it did not answer; it has the key only if it returns to `hg peers`',
  offline: 'it is offline',
}

/** What a rotation did, and which machines still need the key. */
export function reportText({ recipients, offline }: RotationPlan, deliveries: readonly Delivery[]): string {
  const outcomes = new Map(deliveries.map(({ id, outcome }) => [id, outcome]))
  const outcomeOf = ({ id }: KnownMember) => outcomes.get(id) ?? 'offline'
  const accepted = recipients.filter((member) => outcomeOf(member) === 'accepted')
  const rows = [...recipients, ...offline].flatMap((member) => {
    const outcome = outcomeOf(member)
    if (member.version !== undefined) return [[`  ${member.name}`, `it runs ${member.version}; upgrade it first`]]
    return outcome === 'accepted' ? [] : [[`  ${member.name}`, MISSED[outcome]]]
  })
  const others = accepted.length === 0 ? '' : ` and on ${names(accepted)}`
  const need = `${counted(rows.length, 'machine still needs', 'machines still need')} an invitation:\n`
  return `replaced the mesh key on this machine${others}\n${rows.length === 0 ? '' : need + textTable(rows)}`
}

function withVersion(member: KnownMember): KnownMember {
  return member.version === undefined ? member : { ...member, name: `${member.name} (runs ${member.version})` }
}

function names(members: readonly KnownMember[]): string {
  return members.map(({ name }) => printable(name)).join(', ')
}
