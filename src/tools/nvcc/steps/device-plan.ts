import type { TreeFile } from '../../../action/input-tree.ts'
import { isGuarded, NOTHING_MORE } from '../../../action/shown-paths.ts'
import { sha256 } from '../../../base/data/digest.ts'
import { INPUT_MAX_BYTES } from '../../../base/limits/limits.ts'
import { inFolder } from '../../../base/paths/file-name.ts'
import { subjectOf } from '../../../base/programs/tool-names.ts'
import type { Moment } from '../../../cache/cacheable.ts'
import { InputCheck } from '../../../cache/inputs/input-check.ts'
import { pathsIn } from '../../../cache/inputs/input-paths.ts'
import { UNPROVEN, uncachedFor } from '../../../cache/uncached.ts'
import type { CachingPlan } from '../../../contract/action.ts'
import type { Planned } from '../../../contract/tool.ts'
import type { Call } from '../../../execution/calls/call.ts'
import type { ToolComponents } from '../../../execution/planning/components.ts'
import { writeFiles } from '../../../execution/planning/delivery.ts'
import { disk } from '../../../inputs/reads.ts'
import type { PeerId } from '../../../protocols/mesh.ts'
import type { CostSample } from '../../../scheduler/placing/job-costs.ts'
import type { AnyToolchain } from '../../../toolchain/toolchain.ts'
import { readerOf } from '../messages.ts'
import { filesOf } from '../toolkit.ts'
import type { DeviceProgram, DeviceStep } from './device-step.ts'
import { stepIdentity } from './step-identity.ts'
import { STEP_RESOURCES } from './step-rules.ts'

/** The first estimates. cicc takes a second for the toolkit's headers alone. */
const COSTS: Readonly<Record<DeviceProgram, CostSample>> = {
  cicc: { cpuMs: 3_000, bytes: 1_500_000, compiles: 1 },
  ptxas: { cpuMs: 2_000, bytes: 1_000_000, compiles: 1 },
}

export interface DevicePlanInit {
  readonly step: DeviceStep
  readonly toolchain: AnyToolchain
  /** As the call of nvcc names it. */
  readonly source: string
  /** The call of nvcc, in whose plan the toolkit was checked. */
  readonly whole: Call
}

/** Plans a run of cicc or ptxas. */
export function planDeviceStep(
  components: ToolComponents,
  call: Call,
  { step, toolchain, source, whole }: DevicePlanInit,
): Planned | undefined {
  const { program, args, inputs, outputs, architecture } = step
  const { cwd } = call.hello
  if ([cwd, ...inputs, ...outputs].some((path) => isGuarded(path, NOTHING_MORE))) return undefined
  const contents = inputs.flatMap((path) => disk.read(path, INPUT_MAX_BYTES) ?? [])
  if (contents.length < inputs.length) return undefined
  const files = contents.map(
    (bytes, at): TreeFile => ({ path: inputs[at] ?? '', digest: sha256(bytes), bytes: bytes.length, mtimeSeconds: 0 }),
  )
  const tree = { files, links: [], folders: [cwd], absent: [] }
  const subject = subjectOf(`${source}: ${program} for ${architecture}`, 'nvcc')
  const identity = stepIdentity({ step, toolchain: toolchain.id, cwd, files, contents })
  // A guess's step may wait until its build asks for it, so nobody must wait for that step.
  const lookup = whole.guess === undefined ? 'exclusive' : 'mesh'
  return {
    kind: 'action',
    subject,
    isCompile: true,
    action: {
      command: { tool: 'nvcc', toolchain: toolchain.id, args: [program, ...args], cwd, env: [], outputs },
      inputs: {
        kind: 'tree',
        compiler: toolchain.driver,
        tree,
        contents: (index) => contents[index],
        resources: STEP_RESOURCES,
      },
      outputs: outputs.map((path) => ({ path, kind: program === 'ptxas' ? 'object' : 'optional' })),
      size: {
        source: inFolder(cwd, subject),
        bytes: files[0]?.bytes ?? 0,
        prior: COSTS[program],
        resources: STEP_RESOURCES,
      },
      identity,
    },
    policy: {
      where: 'any',
      priority: 'build',
      retries: true,
      hedges: call.options.peer === undefined,
      cache: identity && { lookup, store: 'now' },
    },
    caching: cachingPlan(components, step, toolchain, whole.began),
    reader: readerOf(call),
    remote: {
      placement: (job) => ({ ...job, only: peersWithToolkit(components, toolchain) }),
      actionFor: (action) => action,
      accept({ exitCode, outputs: written, stdout, stderr }) {
        if (exitCode !== 0 || !outputs.every((path) => written.has(path))) return 'remote-failed'
        return { result: { outputs: written, stdout, stderr }, readFrom: 'copies' }
      },
    },
    deliver: (...delivery) => writeFiles(components, () => 0o666, ...delivery),
  }
}

/** Only nvcc writes a step's inputs, before the step starts. So the toolkit is all that can change. */
function cachingPlan(
  components: ToolComponents,
  step: DeviceStep,
  { driver }: AnyToolchain,
  began: Moment,
): CachingPlan {
  const check = new InputCheck(components, began)
  const paths = () => ({ files: [], probed: pathsIn('/', filesOf(driver)) })
  return {
    watchInputs: () => check.watch(paths()),
    async objection({ result, readFrom }) {
      if (!step.outputs.every((path) => result.outputs.has(path))) return { reason: 'outputs-unclear' }
      return readFrom === 'copies' ? undefined : check.doubt(paths()).then(uncachedFor, () => UNPROVEN)
    },
  }
}

/**
 * Offers the toolkit for shipping, and returns the peers that have it or might fetch it while a step waits. Placement
 * chooses only among those that have it. Older releases do not announce nvcc, so they are never among these.
 */
function peersWithToolkit({ peers, toolchainsInUse }: ToolComponents, toolchain: AnyToolchain): ReadonlySet<PeerId> {
  toolchainsInUse?.note(toolchain)
  const able = peers().filter(
    ({ announcement: { takesTrees, fetchesToolchains, tools } }) =>
      takesTrees && tools?.nvcc !== undefined && (fetchesToolchains || tools.nvcc.includes(toolchain.id)),
  )
  return new Set(able.map(({ id }) => id))
}
