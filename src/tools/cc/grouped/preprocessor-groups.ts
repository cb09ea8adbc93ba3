import { dirname } from 'node:path'
import { messageOf } from '../../../base/errors.ts'
import type { GuessedCall } from '../../../execution/calls/call.ts'
import type { ToolComponents } from '../../../execution/planning/components.ts'
import type { Queries } from '../../../toolchain/queries.ts'
import { type GroupCommand, type GroupSource, groupCommand, type SharedCommand } from './group-command.ts'
import { runGroup, type SourceResult, type SourceText } from './run-group.ts'

export type PreprocessorGroupsComponents = Pick<
  ToolComponents,
  'clock' | 'log' | 'random' | 'runInNode' | 'lightSlots'
> & { readonly queries: Queries }

export interface GroupRequest extends GroupSource, Pick<GuessedCall, 'run'> {
  readonly toolchain: string
  readonly command: SharedCommand
  /** Resolves when the build waits for it. */
  readonly asked: Promise<void>
}

export interface GroupedText extends SourceText {
  /** Whether it should be compared with the result of the single command. */
  readonly isSample: boolean
}

interface Member extends GroupRequest {
  /** Undefined once it has its result. A member lives until its build asks for it, and must not hold its text that long. */
  deliver: ((text: GroupedText | undefined) => void) | undefined
  readonly isServed: PromiseWithResolvers<boolean>
  isAsked?: true
  /** The sources that its process has not finished. */
  unfinished?: readonly Member[]
}

interface KnownCommand {
  readonly command: GroupCommand | undefined
  texts: number
}

/** The output of dependency rules grows with the square of a group's size, and beyond this outweighs the saved starts. */
const SOURCES_MAX = 16
/** A new process takes about as long as this many sources in a running one. */
const SOURCES_PER_START = 3
/** Of the texts of each command, the second is a sample, and then one in this many. */
const SAMPLE_EVERY = 64

/** Preprocesses the sources that are requested at the same moment in as few processes as possible. */
export class PreprocessorGroups {
  readonly #components: PreprocessorGroupsComponents
  #gathered: Member[] = []

  constructor(components: PreprocessorGroupsComponents) {
    this.#components = components
  }

  /** Resolves to undefined if the source has to be preprocessed alone, or was cancelled. No earlier process serves it. */
  async preprocess(request: GroupRequest, signal: AbortSignal): Promise<GroupedText | undefined> {
    if (signal.aborted || /^[-@]/.test(request.source)) return undefined
    const result = Promise.withResolvers<GroupedText | undefined>()
    const member: Member = { ...request, deliver: result.resolve, isServed: Promise.withResolvers() }
    const leave = () => settle(member)
    void request.asked.then(() => {
      member.isAsked = true
      if (!member.unfinished?.slice(0, SOURCES_PER_START).includes(member)) leave()
    })
    signal.addEventListener('abort', leave, { once: true })
    if (this.#gathered.push(member) === 1) void this.#startGathered()
    return result.promise.finally(() => signal.removeEventListener('abort', leave))
  }

  async #startGathered(): Promise<void> {
    await this.#components.clock.sleep(0)
    // Sources in different directories seldom spell their headers alike.
    const alike = Map.groupBy(this.#gathered, (member) => commandKey(member) + dirname(member.source))
    this.#gathered = []
    for (const members of alike.values()) {
      const size = Math.ceil(members.length / Math.ceil(members.length / SOURCES_MAX))
      while (members.length > 0) void this.#serve(members.splice(0, size))
    }
  }

  /** Those that one process could not serve get another, for as long as that pays. Never rejects. */
  async #serve(members: readonly Member[]): Promise<void> {
    const ended = new AbortController()
    const waiting = () => members.filter(({ deliver }) => deliver !== undefined)
    // A process that has served everybody ends by itself.
    void Promise.all(members.map(({ isServed }) => isServed.promise)).then((all) => all.at(-1) || ended.abort())
    try {
      const [first, second] = waiting()
      const known = first && second && (await this.#commandOf(first, ended.signal))
      for (let failures = 0; known?.command && failures < 2 && waiting().length > 1;) {
        const slot = await this.#components.lightSlots.acquire(ended.signal)
        const served = await this.#run(known, known.command, waiting(), ended.signal).finally(slot.release)
        if (served < 2) failures += 1
      }
    } catch (error) {
      if (!ended.signal.aborted) this.#components.log.debug('a group was not preprocessed', { why: messageOf(error) })
    }
    for (const member of members) settle(member)
  }

  /** Resolves to the number of sources that got their text. */
  async #run(known: KnownCommand, command: GroupCommand, sources: Member[], signal: AbortSignal): Promise<number> {
    const { log, runInNode } = this.#components
    const unfinished = [...sources]
    let served = 0
    for (const member of sources) member.unfinished = unfinished
    const onResult = (member: Member, result: SourceResult) => {
      unfinished.shift()
      if (member.deliver === undefined || (result === 'renamed' && !member.isAsked)) return
      if (typeof result === 'string') return settle(member)
      served += 1
      known.texts += 1
      settle(member, { ...result, isSample: known.texts % SAMPLE_EVERY === 2 })
    }
    const cpuMs = await runGroup(sources[0]?.run ?? runInNode, { command, sources, onResult }, signal)
    for (const member of unfinished.splice(0)) if (member.isAsked) settle(member)
    log.debug('a group was preprocessed', { sources: sources.length, served, cpuMs })
    return served
  }

  async #commandOf(member: Member, signal: AbortSignal): Promise<KnownCommand> {
    const { queries, random, runInNode } = this.#components
    const parse = async () => {
      // A rare first character makes the search for it fast.
      const query = { ...member.command, source: member.source, target: `\`${random.float()}` }
      const command = await groupCommand(runInNode, query, signal)
      signal.throwIfAborted()
      return { command, texts: 0 }
    }
    const { argv } = member.command
    return queries.ask({ kind: 'group', inputs: [commandKey(member)], dependsOn: 'unobservable', argv, parse })
  }
}

function commandKey({ toolchain, command }: GroupRequest): string {
  return JSON.stringify([toolchain, command])
}

/** Only the first call counts. */
function settle(member: Member, text?: GroupedText): void {
  member.deliver?.(text)
  member.deliver = undefined
  member.isServed.resolve(text !== undefined)
}
