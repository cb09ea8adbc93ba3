import { inFolder } from '../../base/paths/file-name.ts'
import { isProcessPath } from '../../base/paths/process-path.ts'
import type { ActionKey } from '../../cache/digest.ts'
import { type InputPaths, joinPaths, pathsIn } from '../../cache/inputs/input-check.ts'
import type { SharingAdvice } from '../../cache/miss-reason.ts'
import { type Call, hasOtherView } from '../../execution/calls/call.ts'
import type { TreeShipment } from '../../execution/remote/shipment.ts'
import { noting } from '../../inputs/dependencies.ts'
import { disk } from '../../inputs/reads.ts'
import { findInPath, pathFolders } from '../../toolchain/toolchain-driver.ts'
import { refusedVariable } from '../cc/calls/refused-environment.ts'
import { type ActionDescription, actionKey } from '../cc/keys/action-key.ts'
import type { ccComponents } from '../cc/make-components.ts'
import { actionOf } from '../cc/plans/tree-packer.ts'
import type { DryRun } from './dry-run.ts'
import { type HostRun, scanHostRuns } from './host-compiler.ts'
import { DEVICE_QUERY, type NativeArchitectures } from './native.ts'
import { parseNvccCommand, type Refusal } from './nvcc-command.ts'
import { askForDryRun, type CheckedCall, nativeArchitectures } from './nvcc-queries.ts'
import { filesOf, type Part, partOf, partsInUse } from './toolkit.ts'
import { keyedVariables, refusedNvccVariable } from './variables.ts'
import { directoryObstacle, withoutDirectory } from './working-directory.ts'

export type NvccComponents = ReturnType<typeof ccComponents>

/** A call with all that its result depends on. */
export interface ScannedCall extends CheckedCall {
  /** The files of the toolkit. */
  readonly parts: readonly string[]
  /** That of `description`, without the working directory if that does not matter. */
  readonly key: ActionKey
  /** Why the working directory matters, if it does. */
  readonly binding: SharingAdvice | undefined
  readonly architectures: number
  /** For `-arch=native`, the images of device code that the key stands for. */
  readonly nativeImages: readonly number[] | undefined
  readonly runs: readonly [HostRun, ...HostRun[]]
  readonly shipment: TreeShipment
  readonly description: ActionDescription & { readonly outputs: readonly string[] }
  inputs(): InputPaths
}

const NATIVE_UNKNOWN: Refusal = { reason: 'host-specific', cause: '-arch=native' }

/** Finds the inputs of a call, or the reason why they cannot be proven. */
export async function scanCall(components: NvccComponents, call: Call): Promise<ScannedCall | Refusal> {
  const { hello, env } = call
  const { compiler, args, cwd } = hello
  const checked = await checkCall(components, call, 'listed')
  if ('reason' in checked) return checked
  const { command, toolchain, keyed } = checked
  if (command.isNative && command.product !== 'object') return NATIVE_UNKNOWN
  const native = command.isNative ? await nativeArchitectures(components, call, toolchain) : undefined
  if (command.isNative && native === undefined) return NATIVE_UNKNOWN
  const dryRun = await askForDryRun(components, call, checked, native)
  if (dryRun === undefined) return native ? NATIVE_UNKNOWN : { reason: 'cuda-steps-unknown' }
  if (native && !isAskedByNvcc(native, dryRun, cwd)) return { reason: 'other-programs', cause: DEVICE_QUERY }
  const kept = command.forwarded.find((option) => !dryRun.compiling.includes(option))
  if (kept !== undefined) return { reason: 'unknown-option', cause: kept }
  const parts = filesOf(toolchain.driver, components.toolchains.partsOf(toolchain))
  const other = otherPart(toolchain.driver, parts, dryRun, cwd)
  if (other !== undefined) return { reason: 'other-programs', cause: other }
  const runs = await scanHostRuns(components, call, command, dryRun)
  if ('reason' in runs) return runs
  const described = runs.flatMap(({ tree }) => actionOf(tree, call.began) ?? [])
  if (described.length < runs.length) return { reason: 'tells-time' }

  const { output, dependencies, optionsFiles, recordsTimes } = command
  const noted = noting()
  if (noted !== undefined && recordsTimes) noted.readsTimes = true
  const shipment = joinedShipment(compiler, runs)
  // As a variable, a miss is explained by a changed environment.
  const devices = native ? [`${DEVICE_QUERY}=${native.answer}`] : []
  const sharesDebugInfo = components.treePacker.sharesDebugInfo(env)
  const pass = components.table.passes.after(call.began.now)
  const { target } = toolchain
  const binding = directoryObstacle(components.table, { command, runs, target, sharesDebugInfo, pass })
  const keyOf = (each: ActionDescription) => actionKey(binding === undefined ? withoutDirectory(each) : each)
  const description = {
    ...{ toolchain: toolchain.id, compiler, cwd, args, tree: shipment.tree },
    env: [...keyed.map((name) => `${name}=${env.get(name)}`), ...(described[0]?.env ?? []), ...devices],
    outputs: [output, ...(dependencies ? [dependencies.path] : [])],
    date: described.find(({ date }) => date !== undefined)?.date,
    usesTimestamp: recordsTimes,
    // A result names only one producer, although any peer may have run its steps.
    facts: [components.cache.distrusted(), ...described.map(keyOf), ...optionsFiles.map(({ text }) => text)],
  }
  const programs = [compiler, ...parts, runs[0].called, runs[0].compiler]
  const probed = pathsIn(cwd, [...new Set(programs), ...optionsFiles.map(({ path }) => path)])
  const inputs = () => {
    const all = joinPaths(...runs.map(({ tree }) => tree.inputs()), { probed })
    return { files: [...new Set(all.files)], probed: [...new Set(all.probed)] }
  }
  const architectures = dryRun.preprocessing.length - 1
  const nativeImages = native && dryRun.images
  const key = keyOf(description)
  return { ...checked, parts, key, binding, architectures, nativeImages, runs, shipment, description, inputs }
}

/** Checks a call's command line, environment and toolkit. */
export async function checkCall(
  components: NvccComponents,
  call: Call,
  accepts: 'listed' | 'any',
): Promise<CheckedCall | Refusal> {
  const { hello, env } = call
  const { compiler, args, cwd } = hello
  if (process.platform !== 'linux') return { reason: 'cuda-needs-linux' }
  if (hasOtherView(components, call)) return { reason: 'other-files' }
  const command = parseNvccCommand(args, { env, accepts, read: (path) => disk.read(inFolder(cwd, path))?.toString() })
  if ('reason' in command) return command
  const variable = refusedNvccVariable(env) ?? refusedVariable(env) ?? (isProcessPath(env.get('PWD')) && 'PWD')
  if (variable) return { reason: 'environment', cause: variable }
  const toolchain = await components.toolchains.ofProgram(compiler)
  const profile = toolchain && disk.read(partOf(toolchain.driver, 'profile'))?.toString()
  if (toolchain === undefined || profile === undefined) return { reason: 'unknown-compiler' }
  if (components.toolchains.runsOtherPrograms({ ...hello, env })) return { reason: 'other-programs' }
  return { command, toolchain, keyed: keyedVariables(env, profile) }
}

/** nvcc looks for the query in its own directory first. */
function isAskedByNvcc({ query }: NativeArchitectures, { variables }: DryRun, cwd: string): boolean {
  const own = findInPath(DEVICE_QUERY, pathFolders(variables.get('_HERE_'), cwd))
  return own !== undefined && disk.realPath(own) === disk.realPath(query)
}

/** A part for which nvcc would use another file than the one in its identity. */
function otherPart(driver: string, parts: readonly string[], { variables }: DryRun, cwd: string): Part | undefined {
  return partsInUse(variables, cwd).find(
    ([part, path]) => !path || disk.realPath(path) !== disk.realPath(partOf(driver, part, parts)),
  )?.[0]
}

/** One tree with the inputs of all runs. The source stays first. */
function joinedShipment(compiler: string, runs: readonly HostRun[]): TreeShipment {
  const shipments = runs.map(({ tree }) => tree.shipment)
  const trees = shipments.map(({ tree }) => tree)
  const files = uniqueByPath(trees.flatMap((tree) => tree.files))
  const links = uniqueByPath(trees.flatMap((tree) => tree.links))
  const folders = [...new Set(trees.flatMap((tree) => tree.folders))]
  const absent = [...new Set(trees.flatMap((tree) => tree.absent))]
  const contents = (index: number) => {
    const indexIn = ({ tree }: TreeShipment) => tree.files.findIndex(({ path }) => path === files[index]?.path)
    const owner = shipments.find((shipment) => indexIn(shipment) >= 0)
    return owner?.contents(indexIn(owner))
  }
  return { kind: 'tree', compiler, tree: { files, links, folders, absent }, contents }
}

function uniqueByPath<T extends { readonly path: string }>(all: readonly T[]): readonly T[] {
  return [...new Map(all.map((each) => [each.path, each])).values()]
}
