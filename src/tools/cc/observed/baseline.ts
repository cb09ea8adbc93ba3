import { mkdtempDisposable, readFile } from 'node:fs/promises'
import { withDeadline } from '../../../base/async/deadline.ts'
import { PRINTED_MAX_BYTES, TOOLCHAIN_QUERY_MS } from '../../../base/limits/limits.ts'
import type { Uncached } from '../../../cache/uncached.ts'
import { type Access, parseLog } from '../../../observer/observer-log.ts'
import type { Observation } from '../../shared/observed/observed-action.ts'
import { observedCode, PLUGIN_TRAPS } from '../../shared/observed/observed-code.ts'
import type { ObservedCommand } from '../../shared/observed/observed-command.ts'
import { inputAccesses } from '../../shared/observed/observed-paths.ts'
import { observerPrefix } from '../../shared/observed/observed-run.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import { decidingOptions } from '../toolchain/driver-decision.ts'
import type { CcObserving } from './components.ts'

// A compiler looks at many paths whatever it compiles, and they differ from machine to machine. An observed compile of an
// empty source with only listed options shows them. The toolchain's ID and the driver's decision stand for this baseline,
// as they do for every compile that is not observed.

/** The arguments of a compile's baseline, without `-o`. */
export function baselineArgs({ family, options, language, mode }: CompileInvocation): readonly string[] {
  const listed = options.flatMap(({ args, unlisted }) => (unlisted ? [] : args))
  return [...decidingOptions(family, listed).flat(), mode === 'assembly' ? '-S' : '-c', '-x', language, '/dev/null']
}

/** The accesses of a baseline that do not depend on where it ran and what it wrote. */
export function baselineAccesses(accesses: readonly Access[], directories: readonly string[]): readonly Access[] {
  const written = new Set(accesses.flatMap(({ kind, path }) => (kind === 'write' ? path : [])))
  return accesses.filter(
    ({ path }) => !written.has(path) && !directories.some((each) => `${path}/`.startsWith(`${each}/`)),
  )
}

/** The accesses of a compile that its baseline has not made. */
export function beyondBaseline(accesses: readonly Access[], baseline: readonly Access[]): readonly Access[] {
  const textOf = ({ kind, found, path }: Access) => `${kind} ${found} ${path}`
  const usual = new Set(baseline.map(textOf))
  return accesses.filter((access) => !usual.has(textOf(access)))
}

/** Why a compiler cannot be observed at all. Tracing may be forbidden, or the compiler may not load the library. */
export async function objectionToObserving(
  components: CcObserving,
  command: ObservedCommand,
): Promise<Uncached | undefined> {
  const probe = await components.queries.ask({
    kind: 'observable',
    inputs: [command.toolchain.id],
    dependsOn: 'nothing',
    argv: [],
    parse: () => observe(components, command, ['-S', '-x', 'c', '/dev/null']),
    isFailure: (seen) => 'reason' in seen,
  })
  return 'reason' in probe ? probe : undefined
}

/** The present baseline for these arguments. Undefined if there is none. */
export async function baselineOf(
  components: CcObserving,
  command: ObservedCommand,
  args: readonly string[],
): Promise<Observation | undefined> {
  const { call, toolchain } = command
  const { compiler, calledAs = compiler, cwd } = call.hello
  const paths = ['PATH', 'LD_LIBRARY_PATH', 'LIBRARY_PATH', 'TMPDIR'].map((name) => call.env.get(name))
  return components.queries.ask(
    {
      kind: 'baseline',
      inputs: [toolchain.id, compiler, paths],
      dependsOn: 'installation',
      argv: [calledAs, ...args],
      cwd,
      async parse(_, addProbed) {
        const seen = await observe(components, command, args)
        if ('reason' in seen) return undefined
        addProbed(seen.accesses)
        return seen
      },
    },
    { env: call.env },
  )
}

async function observe(
  components: CcObserving,
  command: ObservedCommand,
  args: readonly string[],
): Promise<Observation | Uncached> {
  const { clock, runInNode, temporaryFolder } = components
  const { compiler, calledAs = compiler, cwd, env } = command.call.hello
  await using folder = await mkdtempDisposable(`${temporaryFolder}/hg-baseline-`)
  const scratch = folder.path
  const observer = observerPrefix(components, `${scratch}/log`)
  const init = { cwd, env: [...env, PLUGIN_TRAPS], maxBytes: PRINTED_MAX_BYTES }
  const run = (signal: AbortSignal) =>
    runInNode([...observer, calledAs, ...args, '-o', `${scratch}/empty.o`], init, signal)
  const child = await withDeadline(clock, TOOLCHAIN_QUERY_MS, undefined, run).catch(() => undefined)
  const log = parseLog(await readFile(`${scratch}/log`).catch(() => new Uint8Array()), cwd)
  if (log.accesses.length === 0) return { reason: 'tracing-refused' }
  if (child?.exitCode !== 0 || !log.isComplete) return { reason: 'unobserved', cause: compiler }
  const usual = baselineAccesses(log.accesses, [scratch, `${cwd}/.`]).filter(({ path }) => path !== cwd)
  const accesses = inputAccesses({ accesses: usual, remaining: [] }, command)
  if ('reason' in accesses) return accesses
  const code = observedCode(command, log)
  return 'reason' in code ? code : { ...code, accesses }
}
