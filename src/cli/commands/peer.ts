import { printable } from '../../base/data/printable.ts'
import { fields, text } from '../../base/data/shape.ts'
import { isPeerMatches } from '../../status/distrust-listing.ts'
import type { Command, CommandCall, Context } from '../command.ts'
import { answered, commandFailed, usageError } from '../exit-codes.ts'

export const peerBlock: Command = {
  words: ['peer', 'block'],
  summary: 'stop using a machine and all results that it has produced',
  notes: 'It can no longer compile here either. It need not be running. NAME is its name or id.',
  argument: 'NAME',
  flags: [],
  run: async (call, context) => {
    const name = await changePeer('block', call, context)
    context.terminal.out(`blocked ${name}; do a clean build to replace the objects that it has already produced\n`)
  },
}

export const peerUnblock: Command = {
  words: ['peer', 'unblock'],
  summary: 'use a blocked or quarantined machine again',
  notes: 'The results that it produced before stay unused.',
  argument: 'NAME',
  flags: [],
  run: async (call, context) => {
    context.terminal.out(`unblocked ${await changePeer('unblock', call, context)}\n`)
  },
}

const NO_MATCH = {
  block: (name: string) => `no other machine named ${name} is known`,
  unblock: (name: string) => `no machine named ${name} is blocked or quarantined`,
} as const

const isNotSaved = fields({ notSaved: text })
const isAnswer = (value: unknown) => isPeerMatches(value) || isNotSaved(value)

/** Has the node block or unblock the machine that the argument names. Resolves to its printable name. */
async function changePeer(verb: keyof typeof NO_MATCH, { argument }: CommandCall, { ask }: Context): Promise<string> {
  if (argument === undefined) throw usageError('no machine was named', `name one, as in \`hg peer ${verb} pi\``)
  const matches = answered(await ask(`${verb}-peer`, isAnswer, { peer: argument }))
  if (isNotSaved(matches)) throw commandFailed(`the change was not saved: ${matches.notSaved}`, 'see `hg doctor`')
  const [match, ...others] = matches
  if (match === undefined) throw commandFailed(NO_MATCH[verb](argument), '`hg peers` lists the machines')
  if (others.length > 0) {
    const hint = `give its id instead: ${matches.map(({ id }) => printable(id)).join(' or ')}`
    throw commandFailed(`${matches.length} machines are named ${argument}`, hint)
  }
  return printable(match.name)
}
