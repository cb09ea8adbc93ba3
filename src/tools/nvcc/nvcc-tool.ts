import { dirname } from 'node:path'
import { bytesOf } from '../../base/data/content.ts'
import { inFolder } from '../../base/paths/file-name.ts'
import { subjectOf } from '../../base/programs/tool-names.ts'
import { whyNotStored } from '../../cache/cacheable.ts'
import { InputCheck } from '../../cache/inputs/input-check.ts'
import type { FoundElsewhere } from '../../cache/previous-actions.ts'
import { UNPROVEN, uncachedFor } from '../../cache/uncached.ts'
import type { CachingPlan, Redirected } from '../../contract/action.ts'
import type { Described, Planned, Tool, Untouched } from '../../contract/tool.ts'
import type { Call } from '../../execution/calls/call.ts'
import { leaveToCompiler } from '../../execution/planning/delivery.ts'
import { type CostSample, sizeOf } from '../../scheduler/placing/job-costs.ts'
import { expectedOutputs } from '../cc/calls/expected-outputs.ts'
import { CAUSE_MAX_LENGTH } from '../cc/calls/invocation.ts'
import { identityOf } from '../cc/keys/identity.ts'
import { mayBeRedirected } from '../cc/plans/comparison.ts'
import { writeOutputs } from '../cc/plans/delivery.ts'
import { filesOfRule, firstUnknown, hasUnspellableName } from '../cc/plans/reported-inputs.ts'
import { messagesOf } from './messages.ts'
import { hasImagesFor } from './native.ts'
import { apparentSource, type Refusal } from './nvcc-command.ts'
import { listedInputs } from './nvcc-queries.ts'
import { planObservedCall } from './observed-call.ts'
import { FILE_NAME, type Role, readArguments } from './options.ts'
import { type NvccComponents, type ScannedCall, scanCall } from './scan-call.ts'
import { type StepRedirection, stepRedirection } from './steps/step-redirection.ts'

/** A small source takes this long, mostly for the toolkit's headers. */
const WHOLE_CALL: CostSample = { cpuMs: 10_000, bytes: 100_000, compiles: 1 }

/** nvcc: a whole call is one action, for the host and all architectures. On a miss, its slow steps go to peers. */
export function nvccTool(components: NvccComponents): Tool {
  const redirection = stepRedirection(components)
  return {
    plan: (call) => plan(components, redirection, call),
    giveUp: (launcher, error) => leaveToCompiler(components, launcher, error),
  }
}

export function describeNvcc({ hello }: Call): Described {
  const source = apparentSource(hello.args)
  return { subject: source === undefined ? hello.tool : subjectOf(source, 'nvcc'), isCompile: source !== undefined }
}

async function plan(
  components: NvccComponents,
  redirection: StepRedirection,
  call: Call,
): Promise<Planned | Untouched> {
  if (redirection.isStep(call))
    return { ...untouched(call, { reason: 'not-a-compile' }), split: components.innerCalls.split }
  const scanned = await scanCall(components, call)
  if ('reason' in scanned) {
    const refused = { ...untouched(call, scanned), runLocally: redirection.ofHostSources(call) }
    return (await planObservedCall(components, call, refused)) ?? refused
  }
  const { command, runs, shipment, description } = scanned
  const { toolchain, args, cwd, env, outputs } = description
  const { source, output } = command
  const { invocation } = runs[0]
  const advice = (found: FoundElsewhere) => (found === 'nothing' ? undefined : scanned.binding)
  const identity = { ...identityOf(description), key: scanned.key, step: { cwd, source, output, advice } }
  const messages = messagesOf(components.launcherPath, call, identity)
  call.times.treeMs = components.clock.now() - call.began.now
  return {
    kind: 'action',
    subject: subjectOf(source, 'nvcc'),
    isCompile: command.product !== 'list',
    isStateless: true,
    action: {
      command: { toolchain, args, cwd, env, outputs, tool: 'nvcc' },
      inputs: shipment,
      outputs: command.product === 'object' ? expectedOutputs(invocation, outputs) : [],
      origins: command.optionsFiles.map(({ path }) => path),
      size: { source: inFolder(cwd, source), bytes: sizeOf(shipment.tree), prior: WHOLE_CALL },
      identity: messages.identity,
    },
    // No two runs give the same object, so a second one would displace the result of the first.
    policy: {
      where: 'local',
      priority: 'build',
      localReason: 'cuda',
      sendsSteps: canBeGuessed(scanned),
      cache: { lookup: 'exclusive', store: 'now' },
    },
    reader: messages.reader,
    caching: cachingPlan(components, call, scanned),
    invocation: command.product === 'list' ? undefined : { source, output },
    redirectedTo: (prefix) => redirectedCall(call.hello.args, scanned, prefix),
    async runLocally(runner, steps) {
      const obstacle = redirection.obstacleForSteps(call, command)
      if (obstacle === undefined) return runner.run(messages.capturing(redirection.redirectSteps(call, scanned, steps)))
      if (call.guess !== undefined) return {} // It would do all its work on this machine.
      return { ...(await runner.run(messages.capturing({}))), place: { at: 'local', ...obstacle } }
    },
    deliver: (...delivery) => writeOutputs(components, invocation, ...delivery),
  }
}

function untouched(call: Call, { reason, cause }: Refusal): Untouched {
  const described = describeNvcc(call)
  const light = call.hello.args.length === 1 && !described.isCompile // Such as `--version`.
  const isProbe = reason === 'configure-test'
  // The host compiler's call counts in its place.
  const isCompile = described.isCompile && reason !== 'cuda-host-source'
  const shortened = cause?.slice(0, CAUSE_MAX_LENGTH)
  return { kind: 'untouched', ...described, isCompile, isProbe, reason, cause: shortened, light }
}

function cachingPlan(components: NvccComponents, call: Call, scanned: ScannedCall): CachingPlan {
  const { command, runs, description } = scanned
  const { dependencies } = command
  const check = new InputCheck(components, call.began)

  const change = async () => {
    const again = await scanCall(components, { ...call, timeSlice: undefined })
    if ('reason' in again || again.key !== scanned.key) return { reason: 'changed' } as const
    return uncachedFor(await check.doubt(again.inputs()))
  }

  const unlistedInput = async (rule: Uint8Array | undefined) => {
    const listed = rule ? filesOfRule(rule) : await listedInputs(components, call, command)
    const { files } = scanned.inputs()
    if (listed.length === 0 || hasUnspellableName(files)) return UNPROVEN
    const cause = firstUnknown(components.table, call.hello.cwd, listed, files)
    return cause === undefined ? undefined : ({ reason: 'unlisted-input', cause } as const)
  }

  return {
    watchInputs: () => check.watch(scanned.inputs()),
    async objection({ result, exitCode }, ended) {
      const run = { exitCode, stdoutBytes: result.stdout.length, began: call.began, ended }
      const [reason] = runs.flatMap(({ tree }) => whyNotStored({ ...run, clock: tree.clocks }) ?? [])
      if (reason !== undefined) return { reason }
      if (!description.outputs.every((name) => result.outputs.has(name))) return { reason: 'outputs-unclear' }
      const rule = dependencies?.listsAll ? bytesOf(result.outputs.get(dependencies.path)) : undefined
      try {
        // nvcc has asked for the GPUs itself, and may have had another answer.
        const object = scanned.nativeImages && bytesOf(result.outputs.get(command.output))
        if (object && !hasImagesFor(object, scanned.nativeImages)) return { reason: 'changed', cause: '-arch=native' }
        return (await change()) ?? (await unlistedInput(rule))
      } catch {
        return UNPROVEN // Then it is not known.
      }
    },
  }
}

/** Whether a call can run ahead of its build: it has steps for peers, and gives the same bytes under other output names. */
function canBeGuessed({ command, toolchain, runs }: ScannedCall): boolean {
  // The default target of a dependency file is the output, with escapes for anything but these characters.
  const hasPlainTarget = command.dependencies === undefined || /^[\w./+-]+$/.test(command.output)
  const mayMove = runs.every(({ invocation }) => mayBeRedirected(invocation, toolchain.target))
  return hasPlainTarget && mayMove && command.product === 'object' && !command.hasDeviceDebug
}

/** The same call with output paths that begin with `prefix`. Its dependency file still names the real object. */
function redirectedCall(args: readonly string[], scanned: ScannedCall, prefix: string): Redirected | undefined {
  if (!FILE_NAME.test(prefix) || !canBeGuessed(scanned)) return undefined
  const { output, dependencies } = scanned.command
  const [object, rule] = [`${prefix}.o`, `${prefix}.d`]
  const given = readArguments(args)
  const replaced: readonly (Role | undefined)[] = ['output', 'dependency-file']
  const kept = given.filter(({ option }) => !replaced.includes(option?.role)).flatMap(({ words }) => words)
  const target = given.some(({ option }) => option?.name === '-MT') ? [] : ['-MT', output]
  // A cancelled nvcc leaves its temporary files, so they go there too, unless debug information would name them.
  const hasDebugInfo = scanned.runs.some(({ invocation }) => invocation.args.some((arg) => arg.startsWith('-g')))
  return {
    args: [...kept, ...(dependencies ? [...target, '-MF', rule] : []), '-o', object],
    paths: dependencies ? [object, rule] : [object],
    variables: hasDebugInfo ? [] : [`TMPDIR=${dirname(prefix)}`],
  }
}
