import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Spawners } from '../../src/agent/spawners.ts'
import { Slots } from '../../src/base/async/slots.ts'
import { systemClock } from '../../src/base/clock.ts'
import { INPUT_MAX_BYTES } from '../../src/base/limits/limits.ts'
import { silentLog } from '../../src/base/log.ts'
import { systemRandom } from '../../src/base/random.ts'
import type { RunInNode } from '../../src/execution/serving/run-in-node.ts'
import { disk } from '../../src/inputs/reads.ts'
import { Queries } from '../../src/toolchain/queries.ts'
import type { CompileInvocation } from '../../src/tools/cc/calls/invocation.ts'
import { parseInvocation } from '../../src/tools/cc/calls/parse-invocation.ts'
import { preprocessArgs } from '../../src/tools/cc/compatible/commands.ts'
import { sharedCommand } from '../../src/tools/cc/grouped/group-command.ts'
import { PreprocessorGroups } from '../../src/tools/cc/grouped/preprocessor-groups.ts'
import { probeGroups } from '../../src/tools/cc/grouped/probe.ts'
import { differenceOf } from '../../src/tools/cc/grouped/run-group.ts'
import { preprocessCommand } from '../../src/tools/cc/preprocessed/preprocess.ts'

/** The source for compatible compilers, and that for identical ones. */
export const MODES = {
  expanded: { args: [], argsFor: preprocessArgs },
  rewritten: { args: ['-frewrite-includes'], argsFor: (given: CompileInvocation) => preprocessCommand(given) ?? [] },
} as const

export interface ComparedPreprocessor {
  readonly compiler: string
  readonly mode: keyof typeof MODES
}

export interface RecordedCall {
  readonly cwd: string
  readonly args: readonly string[]
}

const BATCH = 32
const env = [`PATH=${process.env['PATH']}`]
const { signal } = new AbortController()

async function withSpawners<T>(work: (runInNode: RunInNode, temporaryFolder: string) => Promise<T>): Promise<T> {
  const spawners = new Spawners({ launcherPath: join(import.meta.dirname, '../../dist/launcher') })
  const folder = mkdtempSync(join(tmpdir(), 'hg-groups-'))
  try {
    return await work(spawners.run, folder)
  } finally {
    await spawners.stop()
    rmSync(folder, { recursive: true })
  }
}

/** Why the probe keeps a compiler from groups, if it does. */
export function probeFailure({ compiler, mode }: ComparedPreprocessor): Promise<string | undefined> {
  const argv = [compiler, '-E', ...MODES[mode].args]
  return withSpawners((runInNode, temporaryFolder) =>
    probeGroups({ runInNode, temporaryFolder }, { argv, env }, signal),
  )
}

/** Offers the first compile of each source to groups, and compares all that those serve with the single command. */
export function compareGroups({ compiler, mode }: ComparedPreprocessor, calls: readonly RecordedCall[]) {
  const { argsFor } = MODES[mode]
  return withSpawners(async (run, folder) => {
    const path = join(folder, 'dependencies')
    const seen = new Set<string>()
    const compiles = calls.flatMap((call) => {
      const parsed = parseInvocation({ ...call, family: 'clang', tool: 'clang', env: new Map() }, disk)
      if (parsed.kind !== 'compile' || seen.has(join(call.cwd, parsed.source))) return []
      seen.add(join(call.cwd, parsed.source))
      const args = parsed.dependency?.args.with(2, path) ?? ['-MD', '-MF', path, '-MQ', parsed.output]
      return { cwd: call.cwd, invocation: { ...parsed, dependency: { path, args } } }
    })
    const totals = {
      sources: compiles.length,
      grouped: [] as string[],
      differences: [] as string[],
      groupMs: 0,
      singleMs: 0,
    }
    const runInNode: RunInNode = async (...args) => {
      const child = await run(...args)
      totals.groupMs += child?.cpuMs ?? 0
      return child
    }
    const groups = new PreprocessorGroups({
      queries: new Queries({ clock: systemClock }),
      clock: systemClock,
      log: silentLog,
      random: systemRandom,
      lightSlots: new Slots(1),
      runInNode,
    })
    while (compiles.length > 0) {
      const batch = compiles.splice(0, BATCH).map(async ({ cwd, invocation }) => {
        const command = sharedCommand({ compiler, cwd, env }, invocation, argsFor)
        const request = { ...invocation, toolchain: compiler, command, asked: Promise.withResolvers<void>().promise }
        return { cwd, invocation, text: await groups.preprocess(request, signal) }
      })
      for (const { cwd, invocation, text } of await Promise.all(batch)) {
        if (text === undefined) continue
        const child = await run([compiler, ...argsFor(invocation)], { cwd, env, maxBytes: INPUT_MAX_BYTES }, signal)
        const isSilent = child?.exitCode === 0 && child.stderr.length === 0
        const difference = differenceOf(
          text,
          isSilent ? { text: child.stdout, dependencies: readFileSync(path) } : undefined,
        )
        totals.grouped.push(invocation.source)
        totals.singleMs += child?.cpuMs ?? 0
        if (difference !== undefined) totals.differences.push(`${join(cwd, invocation.source)}: ${difference}`)
      }
    }
    return totals
  })
}
