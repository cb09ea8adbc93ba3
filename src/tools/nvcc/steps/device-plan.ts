import type { TreeFile } from '../../../action/input-tree.ts'
import { firstGuarded } from '../../../action/shown-paths.ts'
import { asBuffer } from '../../../base/data/bytes.ts'
import { sha256 } from '../../../base/data/digest.ts'
import type { SyncFiles } from '../../../base/files/sync-files.ts'
import { INPUT_MAX_BYTES } from '../../../base/limits/limits.ts'
import { inFolder } from '../../../base/paths/file-name.ts'
import { InputCheck, pathsIn } from '../../../cache/inputs/input-check.ts'
import { UNPROVEN, uncachedFor } from '../../../cache/uncached.ts'
import type { Planned } from '../../../contract/tool.ts'
import type { Call } from '../../../execution/calls/call.ts'
import type { ToolComponents } from '../../../execution/planning/components.ts'
import { writeFiles } from '../../../execution/planning/delivery.ts'
import { disk } from '../../../inputs/reads.ts'
import type { PeerId } from '../../../protocols/mesh.ts'
import type { CostSample } from '../../../scheduler/placing/job-costs.ts'
import type { AnyToolchain } from '../../../toolchain/toolchain.ts'
import { readerOf } from '../messages.ts'
import type { Refusal } from '../nvcc-command.ts'
import type { DeviceProgram, DeviceStep } from './device-step.ts'
import { stepIdentity } from './step-identity.ts'
import { STEP_RESOURCES } from './step-rules.ts'

/** The first estimates. cicc takes a second for the toolkit's headers alone. */
const COSTS: Readonly<Record<DeviceProgram, CostSample>> = {
  cicc: { cpuMs: 3_000, bytes: 1_500_000, compiles: 1 },
  ptxas: { cpuMs: 2_000, bytes: 1_000_000, compiles: 1 },
}

/** Such code has a section that is named after a hash of the PTX, which the stamps of its sources would change. */
const RELOCATABLE = /^(?:-c|--compile-only|-ewp|--extensible-whole-program|-astoolspatch|--compile-as-tools-patch)$/

export interface DevicePlanInit {
  readonly step: DeviceStep
  readonly toolchain: AnyToolchain
  readonly parts: readonly string[]
  readonly subject: string
  /** The call of nvcc, in whose plan the toolkit was checked. */
  readonly whole: Call
}

/** Plans a run of cicc or ptxas. */
export function planDeviceStep(
  components: ToolComponents,
  call: Call,
  { step, toolchain, parts, subject, whole }: DevicePlanInit,
): Planned | Refusal {
  const { program, args, inputs, outputs } = step
  const { cwd } = call.hello
  const guarded = firstGuarded(cwd, ['.', ...inputs, ...outputs])
  const [code, ...others] = inputs.flatMap((path) => disk.read(path, INPUT_MAX_BYTES) ?? [])
  if (code === undefined || others.length + 1 < inputs.length) return { reason: 'input-too-large' }
  const examinesSources = program === 'ptxas' && step.hasLineTables
  const stamped = examinesSources ? withSourceStamps(components.table, code) : { bytes: code, sources: [] }
  if ('reason' in stamped) return stamped
  const contents = [stamped.bytes, ...others]
  const localCause = examinesSources ? args.find((arg) => RELOCATABLE.test(arg)) : undefined
  const files = contents.map(
    (bytes, at): TreeFile => ({ path: inputs[at] ?? '', digest: sha256(bytes), bytes: bytes.length, mtimeSeconds: 0 }),
  )
  const tree = { files, links: [], folders: [cwd], absent: [] }
  const identity = stepIdentity({ step, toolchain: toolchain.id, cwd, files, contents })
  // A guess's step may wait until its build asks for it, so nobody must wait for that step.
  const lookup = whole.guess === undefined ? 'exclusive' : 'mesh'
  const check = new InputCheck(components, whole.began)
  // Only nvcc writes a step's inputs, before the step starts. So only the toolkit and the sources of line tables can change.
  const paths = () => ({ files: pathsIn('/', stamped.sources), probed: pathsIn('/', parts) })
  const resources = STEP_RESOURCES
  return {
    kind: 'action',
    subject,
    isCompile: true,
    action: {
      command: { tool: 'nvcc', toolchain: toolchain.id, args: [program, ...args], cwd, env: [], outputs },
      inputs: { kind: 'tree', compiler: toolchain.driver, tree, contents: (index) => contents[index], resources },
      outputs: outputs.map((path) => ({ path, kind: program === 'ptxas' ? 'object' : 'optional' })),
      size: { source: inFolder(cwd, subject), bytes: files[0]?.bytes ?? 0, prior: COSTS[program], resources },
      identity,
    },
    policy: {
      ...(localCause ? { where: 'local', localReason: 'cuda-debug-info', localCause } : { where: 'any' }),
      ...(guarded && { where: 'local', localReason: 'extra-input', localCause: guarded }),
      priority: 'build',
      retries: true,
      hedges: call.options.peer === undefined,
      cache: identity && { lookup, store: 'now' },
    },
    caching: {
      watchInputs: () => check.watch(paths()),
      async objection({ result, readFrom }) {
        if (!outputs.every((path) => result.outputs.has(path))) return { reason: 'outputs-unclear' }
        return readFrom === 'copies' ? undefined : check.doubt(paths()).then(uncachedFor, () => UNPROVEN)
      },
    },
    reader: readerOf(call),
    remote: {
      constraints: () => ({ only: peersWithToolkit(components, toolchain) }),
      actionFor: (action) => action,
      accept({ exitCode, outputs: written, stdout, stderr }) {
        if (exitCode !== 0 || !outputs.every((path) => written.has(path))) return 'remote-failed'
        return { result: { outputs: written, stdout, stderr }, readFrom: 'copies' }
      },
    },
    deliver: (...delivery) => writeFiles(components, () => 0o666, ...delivery),
  }
}

/**
 * Offers the toolkit for shipping, and returns the peers that have it or might fetch it while a step waits. Placement
 * chooses only among those that have it.
 */
function peersWithToolkit({ peers, toolchainsInUse }: ToolComponents, toolchain: AnyToolchain): ReadonlySet<PeerId> {
  toolchainsInUse?.note(toolchain)
  const able = peers().filter(
    ({ announcement: { takesTrees, fetchesToolchains, tools } }) =>
      takesTrees && tools?.nvcc !== undefined && (fetchesToolchains || tools.nvcc.includes(toolchain.id)),
  )
  return new Set(able.map(({ id }) => id))
}

// For its line tables, ptxas looks up the time and size of each source, unless the `.file` directive states them. With them
// stated, it writes the same bytes and needs no source, so it can run anywhere.

const DIRECTIVE = /^.*\.file\b.*$/gm
/** ptxas does not undo the escapes in other names. */
const PLAIN_DIRECTIVE = /^\s*\.file\s+\d+ "(\/[ !#-[\]-~]*)"$/

interface StampedCode {
  readonly bytes: Uint8Array
  readonly sources: readonly string[]
}

/** PTX whose `.file` directives have the present times and sizes of their sources. */
function withSourceStamps(files: Pick<SyncFiles, 'stat'>, ptx: Uint8Array): StampedCode | Refusal {
  const sources: string[] = []
  let cause: string | undefined
  const stamp = (line: string) => {
    const [, path] = PLAIN_DIRECTIVE.exec(line) ?? []
    const stat = path && files.stat(path)
    // A zero would stand for a value that is not stated.
    if (!path || typeof stat !== 'object' || stat.size === 0 || stat.mtimeMs < 1000) {
      cause ??= path ?? line.trim()
      return line
    }
    sources.push(path)
    return `${line}, ${Math.floor(stat.mtimeMs / 1000)}, ${stat.size}`
  }
  const text = asBuffer(ptx).toString('latin1').replace(DIRECTIVE, stamp)
  return cause === undefined ? { bytes: Buffer.from(text, 'latin1'), sources } : { reason: 'cuda-debug-info', cause }
}
