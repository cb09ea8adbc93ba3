import { basename, join } from 'node:path'
import { subjectOf } from '../../base/programs/tool-names.ts'
import type { ActionIdentity } from '../../contract/action.ts'
import type { RunChanges } from '../../contract/local-run.ts'
import type { Planned } from '../../contract/tool.ts'
import type { Call } from '../../execution/calls/call.ts'
import { writeFiles } from '../../execution/planning/delivery.ts'
import { startedByScript } from '../../toolchain/forwarding-script.ts'
import { relevantEnvironment, shippedEnvironment } from '../cc/calls/environment.ts'
import { isCompilerStage, isUnobservable } from '../cc/observed/observable-options.ts'
import { lookUpObserved } from '../shared/observed/observed-action.ts'
import type { ObservedCommand } from '../shared/observed/observed-command.ts'
import { observedPlan, runObserved } from '../shared/observed/observed-run.ts'
import { processorFacts } from '../shared/observed/processor.ts'
import { readerOf } from './messages.ts'
import type { Refusal } from './nvcc-command.ts'
import { nvccPaths } from './options.ts'
import { checkCall, type NvccComponents } from './scan-call.ts'
import { type DevicePlanInit, planDeviceStep } from './steps/device-plan.ts'
import { temporaryFolderOf } from './variables.ts'

/** These show nvcc's steps, skip them, keep their files, or run the result. */
const UNOBSERVABLE = /^--?(?:v2?|verbose2?|dryrun|keep|save-temps|clean(?:-targets)?|run|jobserver)$/
/** nvcc's shell would replace these with variables, without calling `getenv`. */
const EXPANDED = /[$`~]/
const STAGES: ReadonlySet<string> = new Set(['sh', 'cudafe++', 'cicc', 'ptxas', 'fatbinary'])
/** `sched_get_priority_max` and `sched_get_priority_min`, whose answers are constants. */
const PRIORITY_QUERIES: Readonly<Record<string, readonly string[]>> = { x64: ['146', '147'], arm64: ['125', '126'] }

/** Has a call that was refused for an unknown option run under the observer, with all its steps. Undefined if it cannot. */
export async function planObservedCall(
  components: NvccComponents,
  given: Call,
  refusal: Refusal,
): Promise<Planned | undefined> {
  const { observing } = components
  const { hello, env, launcher } = given
  if (observing === undefined || launcher === undefined || refusal.reason !== 'unknown-option') return undefined
  const checked = await checkCall(components, given, 'any')
  if ('reason' in checked) return undefined
  const { command, toolchain, keyed } = checked
  const { source, output, dependencies, optionsFiles, forwarded } = command
  const texts = [...hello.args, ...optionsFiles.map(({ text }) => text), ...keyed.map((name) => env.get(name) ?? '')]
  const words = texts.flatMap((text) => text.split(/[\s,'"]|=(?=-.)/))
  if (command.isNative || command.product === 'list' || forwarded.some((word) => UNOBSERVABLE.test(word)))
    return undefined
  if (words.some((word) => EXPANDED.test(word) || isUnobservable(word))) return undefined

  const call = { ...given, hello: { ...hello, compiler: startedByScript(hello.compiler) ?? hello.compiler } }
  const described: ObservedCommand = {
    ...toolkitRules(call),
    call,
    toolchain,
    source,
    outputs: [output, ...(dependencies ? [dependencies.path] : [])],
    directories: nvccPaths(hello.args).folders.filter(Boolean),
    facts: [...processorFacts(words), ...shippedEnvironment(env)],
    recordsTimes: true, // Any option may turn on line tables.
  }
  const planned = observedPlan(observing, await lookUpObserved(observing, described, launcher.closed), {
    reason: refusal.reason,
    cause: refusal.cause,
    reader: readerOf(call),
    outputs: [],
    deliver: (...delivery) => writeFiles(components, () => 0o666, ...delivery),
  })
  return { ...planned, subject: subjectOf(source, 'nvcc') }
}

/** What nvcc and its programs do with any options. */
function toolkitRules({
  hello,
  env,
}: Call): Required<Pick<ObservedCommand, 'drawsSeed' | 'mayStart' | 'isPublic' | 'isRoutine'>> {
  const temporary = temporaryFolderOf(hello.cwd, env)
  return {
    drawsSeed: true, // cicc names a temporary file with it.
    mayStart: (path) => STAGES.has(basename(path)) || isCompilerStage(path),
    isPublic: (name) => /^(?:NVCC_\w+|LD_LIBRARY_PATH)$/.test(name) || relevantEnvironment([`${name}=`]).length > 0,
    isRoutine({ kind, found, path }) {
      if (kind === 'other-call') return PRIORITY_QUERIES[process.arch]?.includes(path) === true
      // nvcc lists the directory to remove its files, whose names have its process ID.
      if (found === 'folder') return kind === 'open' && join(path, '.') === join(temporary, '.')
      return found === 'nothing' && basename(path).startsWith('tmpxft_')
    },
  }
}

/**
 * Plans a run of cicc or ptxas with an unknown option, such as one that a new toolkit adds. It runs locally under the
 * observer. Its usual key stands for its arguments and temporary files, and the observer adds all else that it reads.
 */
export async function planObservedStep(
  components: NvccComponents,
  inner: Call,
  init: DevicePlanInit & { readonly program: string },
): Promise<Planned | Refusal> {
  const { observing } = components
  const { step, toolchain, subject, program } = init
  const refusal = { reason: 'unknown-option', cause: step.unlisted[0] } as const
  if (observing === undefined || inner.launcher === undefined || step.unlisted.some(isUnobservable)) return refusal
  const usual = planDeviceStep(components, inner, init)
  if ('reason' in usual || usual.action.identity === undefined) return refusal
  const { reader, deliver } = usual
  const { identity: named, outputs, size } = usual.action
  const rules = toolkitRules(inner)
  const command: ObservedCommand = {
    ...rules,
    call: { ...inner, hello: { ...inner.hello, compiler: program, args: [] } },
    toolchain,
    source: program,
    outputs: step.outputs,
    directories: [],
    facts: [named.key, ...processorFacts(step.unlisted)],
    isRoutine: (access) => step.inputs.includes(access.path) || rules.isRoutine(access),
  }
  const observed = await lookUpObserved(observing, command, inner.launcher.closed)
  const planned = observedPlan(observing, observed, { ...refusal, reader, deliver, outputs })
  const adapted = ({ start, inspect, ...changes }: RunChanges = {}): RunChanges => ({
    ...changes,
    // The step's launcher has a script for its compiler, and the program as its first argument.
    start: async (request, run) => start?.({ ...request, argv: request.argv.slice(1) }, run),
    async inspect(produced) {
      const seen = (await inspect?.(produced)) ?? produced
      return 'reason' in seen ? seen : { ...seen, identity: seen.identity && storedLike(named, seen.identity) }
    },
  })
  return {
    ...planned,
    subject,
    action: { ...planned.action, size, identity: storedLike(named, observed.looked) },
    runLocally: (runner) =>
      runObserved(observing, observed, { ...runner, run: (changes) => runner.run(adapted(changes)) }),
  }
}

/** An observed key whose result is stored with placeholders for the names of temporary files. */
function storedLike(named: ActionIdentity, observed: ActionIdentity): ActionIdentity {
  return {
    ...observed,
    step: undefined,
    names: named.names,
    toStored(result) {
      const stored = named.toStored(result)
      return stored && observed.toStored(stored)
    },
    fromStored: (result) => observed.fromStored(result) && named.fromStored(result),
  }
}
