import assert from 'node:assert/strict'
import { setTimeout } from 'node:timers/promises'
import { nullable } from '../../src/base/data/shape.ts'
import { type ExplainedBuild, isExplainedBuild } from '../../src/status/explanation/explanation.ts'
import { askNode, flushCalls, type TestNode } from './nodes.ts'

/** Makes a shell script take several times the CPU time below which `--cache-commands` ignores it. */
export const BUSY_LOOP = 'i=0; while [ $i -lt 50000 ]; do i=$((i + 1)); done'

/** Waits until a run of a command can confirm one that has just ended. */
export function runsAreApart(): Promise<void> {
  return setTimeout(1_100)
}

/** What `hg why --json` says about a node's last build. */
export async function lastBuild(node: TestNode): Promise<ExplainedBuild | null> {
  await flushCalls(node)
  return askNode(node, 'explain-build', nullable(isExplainedBuild))
}

/** Asserts how many commands of a node's last build were hits. */
export async function assertCachedCommands(node: TestNode, count: number): Promise<void> {
  const commands = (await lastBuild(node))?.commands
  assert.equal(commands?.cached, count, `${count} commands are cached: ${JSON.stringify(commands)}`)
}
