import { printable } from '../base/data/printable.ts'
import type { Delivery, KnownMember } from '../status/rotation.ts'
import { CommandError, EXIT } from './exit-codes.ts'
import { textTable } from './terminal/text-table.ts'
import { counted, duration } from './terminal/wording.ts'

/** Who gets the new key in a rotation, and who does not. */
export interface RotationPlan {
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
    throw new CommandError(EXIT.failed, `no other machine named ${unknown} is known`, hint)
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
