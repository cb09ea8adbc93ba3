import { disposable } from '../../../base/async/disposable.ts'
import { LAUNCHER_FILES_MAX } from '../../../base/limits/limits.ts'
import type { RunPart, Split } from '../../../contract/tool.ts'
import { BufferedLauncher, type BufferedResult, replay } from '../../../execution/calls/buffered-launcher.ts'
import type { Call, LauncherCall } from '../../../execution/calls/call.ts'
import type { LauncherConnection } from '../../../execution/calls/launcher-connection.ts'
import { leaveToCompiler } from '../../../execution/planning/delivery.ts'
import { type Part, runParts } from '../../../execution/planning/parts.ts'
import type { SeparateCalls } from '../calls/invocation.ts'
import type { CcComponents } from '../components.ts'

/** Enough to keep some peers busy. */
const COMPILES_AT_ONCE = 4
/** A compile writes an object and a dependency file. */
const BATCH_MAX = LAUNCHER_FILES_MAX / 2

/** Splits a call into one compile for each source, and a call for its link or headers. Undefined if it has to run as one. */
export function splitCompiles(
  components: CcComponents,
  call: Call,
  { compiles, headers, link }: SeparateCalls,
): Split | undefined {
  const parts = compiles.map((args) => ({ args }))
  const onlyCompiles: Split['serve'] = async (whole, run) => {
    const results = await runInBatches(whole, parts, run, (result) => !hasDriverMessage(result))
    return results !== undefined && endAsDriver(whole.launcher, results)
  }
  if (headers !== undefined) return { logsParts: true, serve: compilesThenRest(components, parts, headers) }
  if (link === undefined) return { logsParts: true, serve: onlyCompiles }
  // The link would no longer name the private sources, so its LTO partitions could leave the machine.
  if (call.options.remote && components.privacy.ofJob({ call }) !== undefined) return undefined
  const serve = compilesThenRest(components, parts, link.args)
  return { logsParts: true, serve: withTemporaries(components, link.prefix, link.objects, serve) }
}

/** Serves a call whose parts write these temporary files, unless another call has claimed their `prefix`. */
export function withTemporaries(
  { pendingOutputs }: CcComponents,
  prefix: string,
  paths: readonly string[],
  serve: Split['serve'],
): Split['serve'] {
  return async (whole, run) => {
    const claim = pendingOutputs.begin(whole.launcher.hello.cwd, [prefix])
    using _claim = disposable(() => claim.end())
    // A parallel build may run one recipe twice at once, and each call would remove the other's objects.
    if (claim.unlessShared(() => true) === undefined) return false
    for (const path of paths) whole.launcher.temporary(path)
    return await serve(whole, run)
  }
}

/** Runs the compiles, writes their objects, and then runs the rest of the call, whose arguments are `args`. */
function compilesThenRest(components: CcComponents, parts: readonly Part[], args: readonly string[]): Split['serve'] {
  return async (whole, run) => {
    const { launcher } = whole
    // Drivers differ in what they do after a compile has failed.
    const results = await runInBatches(whole, parts, run, hasSucceeded)
    if (results === undefined) return false
    for (const result of results) await replay(launcher, result)
    launcher.commit()
    const rest = await launcherOfRest(launcher, args)
    await run({ ...whole, launcher: rest }).catch(async (error: unknown) => {
      launcher.closed.throwIfAborted()
      await leaveToCompiler(components, rest, error)
    })
    return true
  }
}

/**
 * Runs compiles, and returns what remains to be replayed. A launcher has room for the files of only one batch, so those of
 * all but the last are written at once, which also bounds the node's memory. Undefined if a result does not fit.
 */
async function runInBatches(
  whole: LauncherCall,
  parts: readonly Part[],
  run: RunPart,
  fits: (result: BufferedResult) => boolean,
): Promise<readonly BufferedResult[] | undefined> {
  const { launcher } = whole
  const written: BufferedResult[] = []
  for (let at = 0; ; at += BATCH_MAX) {
    const batch = await runParts(whole, parts.slice(at, at + BATCH_MAX), COMPILES_AT_ONCE, run)
    if (!batch?.every(fits)) return undefined
    if (at + BATCH_MAX >= parts.length) return [...written, ...batch]
    for (const { files, ...result } of batch) {
      for (const { path, mode, bytes } of files) await launcher.write(path, mode, bytes)
      written.push({ ...result, files: [] })
    }
    launcher.commit()
  }
}

/** Ends a launcher as a driver that took the parts' sources in turn, after printing `note`. False if it has to do so itself. */
export async function endAsDriver(
  launcher: LauncherConnection,
  results: readonly BufferedResult[],
  note?: string,
): Promise<boolean> {
  if (results.some(hasDriverMessage)) return false
  if (note !== undefined) launcher.print('stderr', note)
  for (const result of results) await replay(launcher, result)
  return launcher.exit(Math.max(...results.map(({ exitCode }) => exitCode)))
}

/** The rest of a call holds nothing back. It runs as a child, so that the launcher can remove a link's objects afterwards. */
async function launcherOfRest(real: LauncherConnection, args: readonly string[]): Promise<LauncherConnection> {
  /** A launcher starts no child after it could not write an object. */
  let lacksObject = false
  const run: LauncherConnection['run'] = async (request) => {
    const child = lacksObject ? undefined : await real.run(request)
    lacksObject = child === undefined
    return child
  }
  const become = async (argv: readonly string[]) => {
    const child = await run({ argv, stdout: 'inherit', stderr: 'inherit', maxBytes: 0 })
    if (child === undefined) await real.become([real.hello.compiler, ...real.hello.args])
    else await real.exit(child.exitCode ?? 128 + (child.signal ?? 0))
  }
  const launcher = new BufferedLauncher(real, { args, signal: real.closed, run, become })
  await launcher.release()
  return launcher
}

/** Whether a compile has succeeded without a message from the driver. */
export function hasSucceeded(result: BufferedResult): boolean {
  return result.exitCode === 0 && !hasDriverMessage(result)
}

/** Whether the driver itself printed a message, in any language: `gcc: warning: …`. The whole call would print it only once. */
function hasDriverMessage({ stdout, stderr }: BufferedResult): boolean {
  return [stdout, stderr].some((text) => DRIVER.test(Buffer.from(text).toString('latin1').replace(COLOURS, '')))
}

/** Messages of the compiler proper (`cc1: …`) do not count, because it runs once for each source anyway. */
const DRIVER = /^(?!cc1(?:plus)?: )[\w+-]*(?:cc|\+\+|clang)[-\w]*(?:\.\d+)*: /m
const COLOURS = new RegExp(`${String.fromCharCode(27)}\\[[\\d;]*[mK]`, 'g')
