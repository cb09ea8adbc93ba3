import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { ShippedProject } from '../../bench/main-suites/main-suite.ts'
import { mustRun } from '../lab/command.ts'
import { cacheFolder } from '../lan/builds/debian-source.ts'
import type { RecordedCall } from './compare-groups.ts'

/** With CALLS set, it records a call and only creates its outputs. */
const recorder = (compiler: string) => `#!/bin/sh
case "$CALLS $*" in ' '* | *--version*) exec ${compiler} "$@" ;; esac
printf '%s\\0' "$PWD" "$@" '' >>"$CALLS"
for arg; do
  case $option in -o | -MF) : >"$arg" ;; esac
  option=$arg
done
`

/** The compiler calls of a project's build. Its configured tree is kept for later runs. */
export async function recordedCalls(
  project: ShippedProject,
  makeArgs: readonly string[],
): Promise<readonly RecordedCall[]> {
  const cwd = join(cacheFolder(), 'recorded-calls', `${project.name}-${project.version}`)
  const [calls, CC, CXX] = [join(cwd, 'calls'), join(cwd, 'clang'), join(cwd, 'clang++')]
  if (!existsSync(calls)) {
    mkdirSync(dirname(cwd), { recursive: true })
    await project.fetch(cwd)
    writeFileSync(CC, recorder('clang-19'), { mode: 0o755 })
    writeFileSync(CXX, recorder('clang++-19'), { mode: 0o755 })
    const init = { cwd, env: { PATH: process.env['PATH'] ?? '', CC, CXX }, timeoutMs: 1_200_000 }
    if (project.configure) await mustRun(project.configure, init)
    await mustRun(['make', '--ignore-errors', ...makeArgs], { ...init, env: { ...init.env, CALLS: `${calls}.new` } })
    renameSync(`${calls}.new`, calls)
  }
  return readFileSync(calls, 'utf8')
    .split('\0\0')
    .slice(0, -1)
    .map((call) => call.split('\0'))
    .map(([cwd = '', ...args]) => ({ cwd, args }))
}
