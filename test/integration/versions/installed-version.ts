import assert from 'node:assert/strict'
import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { type CommandResult, describeResult, runCommand } from '../../lab/command.ts'
import type { SmallProject } from '../storage/small-project.ts'
import { PRESENT } from './version-node.ts'

export type Installed = ReturnType<typeof installed>

/** The package in `program`, on the machine of a project. */
export function installed(program: string, project: SmallProject) {
  // A release identifies compilers itself, so that tests notice if its IDs differ from ours.
  if (program !== PRESENT) rmSync(join(project.path, 'state/home/toolchains.json'), { force: true })
  const attempt = (line: string, ...more: string[]): Promise<CommandResult> => {
    const [name = '', ...args] = line.split(' ')
    return runCommand([join(program, 'bin', name), ...args, ...more], { cwd: project.path, env: project.env })
  }
  const succeed = async (line: string, ...more: string[]) => {
    const result = await attempt(line, ...more)
    assert.equal(result.exitCode, 0, describeResult(result))
    return result
  }
  return {
    project,
    attempt,
    run: async (line: string, ...more: string[]) => (await succeed(line, ...more)).stderr,
    json: async (line: string) => JSON.parse((await succeed(`hg ${line} --json`)).stdout),
    start: (...flags: string[]) => succeed('hg node start --detach', ...flags),
    object: () => readFileSync(join(project.path, 'a.o')),
  }
}
