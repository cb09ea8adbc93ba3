import { HybridgridError } from '../../base/errors.ts'
import { isFirstContact } from '../../status/invitation.ts'
import type { NodeStatus } from '../../status/snapshot.ts'
import { askList, isAnything, isLines } from '../agent-client.ts'
import type { Context } from '../command.ts'
import { printError } from '../exit-codes.ts'
import { aloneNotice, invitationNotice, TRUST_NOTICE } from './invitation-notices.ts'
import { joinWithCode, typedCode } from './join-with-code.ts'
import { runningNode } from './joinable-node.ts'
import { isAtTerminal } from './processes.ts'

export interface FirstStartInit {
  readonly status: NodeStatus
  readonly trustsNetwork: boolean
  readonly isDetached: boolean
}

/**
 * Helps a node that `hg node start` has just started to find members, if it never had any. At a terminal, it asks for the code
 * of a machine that invites, or else prints a code of its own.
 */
export async function findMembers(context: Context, init: FirstStartInit): Promise<void> {
  const { status, trustsNetwork, isDetached } = init
  const { ask, env, terminal } = context
  const isInteractive = env.CI === undefined && (await isAtTerminal()) // A code must not end up in a job's log.
  const node = await runningNode(context)
  if (isInteractive || isDetached)
    for (const line of await askList(ask, 'upgrade-news', isLines)) terminal.err(`  ${line}\n`)
  if (node.hasMembers) {
    if (trustsNetwork) terminal.err(HAS_MESH)
  } else if (trustsNetwork) {
    await ask('trust-network', isAnything, 'alone')
    terminal.err(`  ${TRUST_NOTICE}\n`)
  } else if (!isInteractive) {
    terminal.err(`  ${aloneNotice()}`)
  } else if (node.peers[0] !== undefined) {
    await askForCode(context, node.peers[0], 'to join its mesh, run `hg mesh invite` there')
  } else {
    const { inviter, code } = (await ask('first-contact', isFirstContact)) ?? {}
    if (code !== undefined)
      terminal.err(`  it is alone in its mesh\n  ${invitationNotice(code, status, 'hg node start')}`)
    else if (inviter !== undefined) {
      const name = inviter.name ?? inviter.address
      await askForCode(context, name, `${name} (${inviter.address}) is inviting machines`)
    }
  }
}

const HAS_MESH =
  'warning: --trust-network has no effect, because this machine already has a mesh\n  hint: to add machines to it, run `hg mesh invite --trust-network`\n'

/** Asks until the node has joined, or the user gives up. */
async function askForCode(context: Context, inviter: string, introduction: string): Promise<void> {
  const { terminal, interrupted } = context
  terminal.err(`${introduction}; members can read each other’s sources\n`)
  while (!interrupted.aborted) {
    terminal.err(`code shown on ${inviter} (Enter to stay alone): `)
    const typed = await terminal.readLine?.(interrupted)
    if (typed === undefined) terminal.err('\n')
    if (interrupted.aborted) return
    const node = await runningNode(context)
    if (node.hasMembers) return // It has joined from another terminal.
    if (!typed?.trim()) return terminal.err(aloneNotice())
    try {
      return await joinWithCode(context, node, { code: typedCode(typed) })
    } catch (error) {
      if (!(error instanceof HybridgridError)) throw error
      printError(error, terminal)
    }
  }
}
