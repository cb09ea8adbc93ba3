import { disposable } from '../../../base/async/disposable.ts'
import { OUTPUT_MAX_BYTES, PRINTED_MAX_BYTES } from '../../../base/limits/limits.ts'
import { inFolder } from '../../../base/paths/file-name.ts'
import type { RunPart, Split, Tool } from '../../../contract/tool.ts'
import type { BufferedResult } from '../../../execution/calls/buffered-launcher.ts'
import type { Call, LauncherCall } from '../../../execution/calls/call.ts'
import { printAll } from '../../../execution/calls/launcher-connection.ts'
import { slotFor } from '../../../execution/calls/suspension.ts'
import { type Part, runParts } from '../../../execution/planning/parts.ts'
import { KEEPS_RIGHTS } from '../../../protocols/launcher-messages.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import { type ArchitectureCompiles, compilesByArchitecture, linesOfArchitectures } from '../calls/architectures.ts'
import type { Invocation } from '../calls/invocation.ts'
import type { CcComponents } from '../components.ts'
import { confirmSplit } from '../toolchain/universal-commands.ts'
import { endAsDriver, hasSucceeded, withTemporaries } from './compiler-splits.ts'
import { concreteArgs } from './concrete-call.ts'

export interface ArchitectureSplitInit {
  readonly toolchain: Toolchain
  /** These parse and plan one of the compiles. */
  readonly parse: (args: readonly string[]) => Invocation
  readonly plan: Tool['plan']
}

type Compiles = ArchitectureCompiles & ArchitectureSplitInit

/** Splits a call into one compile for each architecture, whose objects the driver's own `lipo` joins. */
export async function splitArchitectures(
  components: CcComponents,
  call: Call,
  init: ArchitectureSplitInit,
): Promise<Split | undefined> {
  const { toolchain, parse } = init
  const parsed = new Map<string, Invocation>()
  for (const [name, args] of linesOfArchitectures({ ...call.hello, family: toolchain.family }, components.files) ?? [])
    parsed.set(name, parse(await concreteArgs(components, { ...call, hello: { ...call.hello, args } }, toolchain)))
  const compiles = compilesByArchitecture(parsed)
  return compiles && { logsParts: true, serve: compilesThenJoin(components, { ...compiles, ...init }) }
}

function compilesThenJoin(components: CcComponents, init: Compiles): Split['serve'] {
  const temporaries = init.compiles.flatMap(({ object, dependencyFile }) => [object, dependencyFile ?? []].flat())
  return async (call, run) => {
    const { launcher } = call
    const confirmed = await confirmSplit(components, launcher, init.toolchain, init)
    if (confirmed === undefined) return false
    const { join } = confirmed
    if (join === undefined) {
      const results = await compileAll(components, call, init, run)
      return results !== undefined && endAsDriver(launcher, results)
    }
    const serve = async () => {
      const results = await compileAll(components, call, init, run)
      // After a failure the driver skips the other architectures, and leaves the dependency file of that one.
      if (!results?.every(hasSucceeded) || !(await writeJoined(components, call, init, results, join))) return false
      for (const result of results) printAll(launcher, result)
      return launcher.exit(0)
    }
    return withTemporaries(components, init.prefix, temporaries, serve)(call, run)
  }
}

/** Each part is as private as the call, which may name more than the part does. The call then inherits all that they read. */
async function compileAll(
  { privacy }: CcComponents,
  call: LauncherCall,
  { compiles, plan }: Compiles,
  run: RunPart,
): Promise<readonly BufferedResult[] | undefined> {
  const begun: Call[] = []
  const planPart: Part['plan'] = (part) => {
    privacy.inherit(part, call)
    begun.push(part)
    return plan(part)
  }
  const parts = compiles.map(({ args }) => ({ args, plan: planPart }))
  const results = await runParts(call, parts, parts.length, run)
  for (const part of begun) privacy.inherit(call, part)
  return results
}

/** Writes the call's dependency file, and then its object. False if that fails, or if `lipo` has anything to say. */
async function writeJoined(
  { privacy, pendingOutputs, lightSlots, files }: CcComponents,
  call: LauncherCall,
  { output, dependencyFile, compiles }: ArchitectureCompiles,
  results: readonly BufferedResult[],
  argv: readonly string[],
): Promise<boolean> {
  const { launcher, hello } = call
  const outputs = dependencyFile === undefined ? [output] : [output, dependencyFile]
  const slot = await slotFor(launcher, lightSlots)
  const writing = pendingOutputs.begin(hello.cwd, outputs)
  const outputsEnded = privacy.trackOutputs(call, outputs)
  using _slot = disposable(() => slot.release())
  using _writing = disposable(() => writing.end())
  using _outputs = disposable(outputsEnded)
  privacy.ofJob({ call }) // Records private outputs before they exist.
  // A compile that ran locally has written its own files.
  const held = results.flatMap((result) => result.files)
  const objects = held.filter(({ path }) => compiles.some(({ object }) => object === path))
  // Each of the driver's compiles overwrites the dependency file.
  const last = compiles.at(-1)?.dependencyFile
  if (dependencyFile !== undefined && last !== undefined) {
    const bytes =
      held.find(({ path }) => path === last)?.bytes ?? files.read(inFolder(hello.cwd, last), OUTPUT_MAX_BYTES)
    if (bytes === undefined) return false
    await launcher.write(dependencyFile, 0o666 | KEEPS_RIGHTS, bytes)
  }
  for (const { path, mode, bytes } of objects) await launcher.write(path, mode, bytes)
  launcher.commit()
  const child = await launcher.run({ argv, stdout: 'send', stderr: 'send', maxBytes: PRINTED_MAX_BYTES })
  return child?.exitCode === 0 && child.stdout.length + child.stderr.length === 0
}
