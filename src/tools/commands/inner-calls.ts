import type { ServedCall } from '../../agent/call-recorder.ts'
import { lruCache } from '../../base/collections/lru-cache.ts'
import { isSha256, type Sha256Hex } from '../../base/data/digest.ts'
import { count, fields } from '../../base/data/shape.ts'
import { LAUNCHERS_MAX } from '../../base/limits/limits.ts'
import { inFolder } from '../../base/paths/file-name.ts'
import type { Planned } from '../../contract/tool.ts'
import type { Call } from '../../execution/calls/call.ts'
import type { LauncherConnection } from '../../execution/calls/launcher-connection.ts'
import type { Dependencies } from '../../inputs/dependencies.ts'
import { type LocalAnswerComponents, type NotedPlan, planAgain } from '../../repeats/local-answer.ts'
import { RecordWriter } from '../../repeats/record-writer.ts'
import { pathFolders } from '../../toolchain/toolchain-driver.ts'
import { ASKS_ABOUT_STDIN } from './command-constants.ts'
import { encodePathInput, MAY_HOLD_DATE, OF_THIS_MACHINE, type PathInput } from './inputs.ts'
import { isSessionVariable } from './named-variables.ts'

// A compiler call within an observed command depends on all that its plan has read, just as a call record does. When its
// launcher has exited, the tracer asks for that. The answer is in hexadecimal. It has the call's subject and, if the call can be
// described, three blocks of texts: its outputs, its inputs with paths, and items that the tracer repeats in its report.

/** What the inner calls of a run add to it, apart from paths. */
export interface InnerFacts {
  /** The run's inputs without a path, its own included. */
  readonly inputs: readonly string[]
  readonly keys: readonly Sha256Hex[]
  readonly peers: readonly string[]
  readonly isPrivate: boolean
  readonly staysHere: boolean
  readonly asksAboutStdin: boolean
}

/** These cannot be mistaken for inputs. */
const ITEMS = { key: '#key ', peer: '#peer ', isPrivate: '#private', staysHere: '#local' } as const

export function innerFacts(learned: readonly string[]): InnerFacts {
  const items = [...new Set(learned)].sort()
  const valuesOf = (prefix: string) =>
    items.flatMap((item) => (item.startsWith(prefix) ? item.slice(prefix.length) : []))
  return {
    inputs: items.filter((item) => !item.startsWith('#')),
    keys: valuesOf(ITEMS.key).filter((key) => isSha256(key)),
    peers: valuesOf(ITEMS.peer),
    isPrivate: items.includes(ITEMS.isPrivate),
    staysHere: items.includes(ITEMS.staysHere),
    asksAboutStdin: items.includes(ASKS_ABOUT_STDIN),
  }
}

const isQuestion = fields({ tracer: count, launcher: count })
/** A plan that had to wait has filled the caches for the next one. */
const PLANS_MAX = 3

/** Keeps the compiler calls within observed commands until their tracers ask about them. */
export class InnerCompiles {
  readonly #components: LocalAnswerComponents
  /** By the process IDs of the tracer and the launcher. The tracer does not ask about a launcher that became the compiler. */
  readonly #calls = lruCache<string, Promise<ServedCall | undefined>>(LAUNCHERS_MAX)

  constructor(components: LocalAnswerComponents) {
    this.#components = components
  }

  note({ hello, pid }: LauncherConnection, served: Promise<ServedCall | undefined>): void {
    if (hello.commandTracer === undefined) return
    const id = `${hello.commandTracer} ${pid}`
    this.#calls.set(id, served)
    void served.then((call) => call?.planned.kind === 'action' || this.#calls.delete(id))
  }

  async describe(question: unknown): Promise<string | undefined> {
    if (!isQuestion(question)) return undefined
    const id = `${question.tracer} ${question.launcher}`
    const served = await this.#calls.get(id)
    this.#calls.delete(id)
    if (served === undefined) return undefined
    const writer = new RecordWriter().text(served.planned.subject)
    const plan = isDescribable(served) ? await this.#completePlan(served) : undefined
    if (plan?.planned.kind === 'action') {
      const { action } = plan.planned
      const outputs = (action.localOutputs ?? action.command.outputs).map((name) => inFolder(plan.call.hello.cwd, name))
      writer.texts(outputs).texts(pathInputs(plan.call, plan.dependencies))
      writer.texts(otherItems(served, plan.planned, plan.dependencies))
    }
    return writer.written.toString('hex')
  }

  /** A plan whose reads were all noted, and which leads to the result that the call got. */
  async #completePlan({ call, planned, dependencies, finished }: ServedCall): Promise<NotedPlan | undefined> {
    let plan = dependencies && { call, planned, dependencies }
    for (let attempt = 0; attempt < PLANS_MAX; attempt += 1) {
      if (plan === undefined || !isProvable(plan.dependencies)) return undefined
      const key = plan.planned.kind === 'action' ? plan.planned.action.identity?.key : undefined
      if (key === finished.lookup?.key && !plan.dependencies.wasInterrupted) return plan
      // The key of an observed compile is found through its stored list of inputs.
      if (key !== finished.lookup?.key) await finished.stored
      plan = await planAgain(this.#components, call.hello)
    }
    return undefined
  }
}

/** Whether a call has written exactly the files that its plan names, with the bytes that its own compiler would. */
function isDescribable({ planned, finished }: ServedCall): boolean {
  if (planned.kind !== 'action' || (planned.invocation === undefined && !planned.isLink)) return false
  const isExact = !planned.action.identity?.isInexact && !('compatible' in finished.place)
  const isCacheable = [undefined, 'cache-off'].includes(finished.uncached?.reason)
  return isExact && isCacheable && finished.lookup !== undefined && !finished.exitCode
}

function isProvable({ obstacle, answers, readsTimes }: Dependencies): boolean {
  return obstacle === undefined && answers.size === 0 && !readsTimes
}

function pathInputs({ hello, env }: Call, dependencies: Dependencies): readonly string[] {
  const { files, absences, folders, observations, programs } = dependencies
  const inputs = new Set<string>()
  const add = (kind: PathInput['kind'], path: string) =>
    inputs.add(encodePathInput({ kind, path: inFolder(hello.cwd, path) }))
  for (const { path, state } of files) add(state === 'file' ? 'file' : 'presence', path)
  for (const { entries } of absences) for (const { path } of entries) add('presence', path)
  for (const { path } of folders) add('presence', path)
  const searched = new Set(programs.keys())
  for (const each of observations) {
    if (each.kind === 'stat') add(each.stat.kind === 'folder' ? 'names' : 'file', each.path)
    else if (each.kind === 'no-name') add('names', each.path)
    else if (each.kind === 'first-in-path') searched.add(each.path.slice(each.path.lastIndexOf('/') + 1))
    else if (each.kind !== 'replaceable') add('presence', each.path)
  }
  for (const directory of pathFolders(env.get('PATH'), hello.cwd))
    for (const name of searched) add('presence', `${directory}/${name}`)
  return [...inputs]
}

function otherItems(
  { finished, isPrivate }: ServedCall,
  planned: Planned,
  dependencies: Dependencies,
): readonly string[] {
  const { identity } = planned.action
  const { place } = finished
  const peer = place.at === 'peer' ? place.peer : place.at === 'cache' ? place.producer?.id : undefined
  const variables = [...dependencies.variables].filter((name) => isSessionVariable(name) && !name.startsWith('HG_'))
  return [
    ITEMS.key + identity?.key,
    ...variables.map((name) => `v${name}`),
    ...(planned.terminalAffectsOnlyMessages ? [] : ['t']),
    ...(dependencies.endsWithNode ? [OF_THIS_MACHINE] : []),
    ...(identity?.description.date === undefined ? [] : [MAY_HOLD_DATE]),
    ...(identity?.isLocal ? [ITEMS.staysHere] : []),
    ...(isPrivate ? [ITEMS.isPrivate] : []),
    ...(peer === undefined ? [] : [ITEMS.peer + peer]),
  ]
}
