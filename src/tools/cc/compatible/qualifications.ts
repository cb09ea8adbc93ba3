import { resolve } from 'node:path'
import { pause } from '../../../base/async/repeat.ts'
import { RunningTasks } from '../../../base/async/running-tasks.ts'
import { lruCache } from '../../../base/collections/lru-cache.ts'
import { sha256 } from '../../../base/data/digest.ts'
import { messageOf } from '../../../base/errors.ts'
import { COMPATIBLE_VERDICTS_MAX } from '../../../base/limits/limits.ts'
import { namesMatching } from '../../../inputs/variables.ts'
import type { AnnouncedToolchain } from '../../../protocols/announcement.ts'
import type { PeerId } from '../../../protocols/mesh.ts'
import type { KnownPeer } from '../../../scheduler/peers/peer-table.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import { isClang, llvmMajorOf } from '../toolchain/llvm-version.ts'
import type { CompileNeeds } from './options.ts'
import type { CompatibleClient, Probe, ProbeFailure, RunProbe } from './run-probe.ts'
import { type Subject, subjectKey, type Verdict, Verdicts, type VerdictsComponents } from './verdicts.ts'

export interface QualificationsComponents extends VerdictsComponents {
  /** The peers that may get compiles. */
  readonly peers: { schedulable(): readonly Pick<KnownPeer, 'id' | 'announcement'>[] }
  readonly runProbe: RunProbe
}

/** A compiler, and a language that it is called for. */
export interface CompilerUse extends Pick<CompileNeeds, 'language'> {
  readonly client: CompatibleClient
}

/** What is known of one probe. `unanswered`: its last attempt was inconclusive. */
export interface ProbeState extends Subject {
  readonly state: 'running' | 'passed' | 'failed' | 'unanswered'
  readonly failure?: ProbeFailure | undefined
}

type Pair = Pick<Probe, 'client' | 'peer' | 'llvmMajor'>

/** Whether a compile has asked for a probe, or it runs between builds. */
type Cause = 'compile' | 'early'

interface RunningProbe {
  readonly subject: Subject
  readonly ended: Promise<void>
  /** Until when a call may wait for it. */
  readonly awaitedUntil: number
}

interface Unanswered {
  readonly subject: Subject
  readonly why: string
  readonly inARow: number
  readonly at: number
}

/** Each costs the client two processes at a time. Others start when a later compile asks. */
export const PROBES_AT_ONCE = 4
/** A probe takes a second or two, but a virus scanner may hold up the first run of a peer's compiler. */
export const PROBE_AWAITED_MS = 10_000
/** An answer is reused for this long, so that a compile does not walk the whole mesh. */
const ANSWER_FRESH_MS = 250
const REMEMBERED_MAX = 64
/** Each costs three probes of every new compiler. */
const USES_MAX = 4

const DAY_MS = 86_400_000
/** The client's linker and libraries change without its compiler. A compiler stays qualified while it is probed again. */
const PASSED_AGAIN_MS = 7 * DAY_MS
/** Pauses grow fourfold. A failure may end when the user installs a linker or library; silence, at any moment. */
const RETRY = {
  failed: { firstMs: 60_000, maxMs: DAY_MS },
  unanswered: { firstMs: 1_000, maxMs: 600_000 },
} as const

/**
 * Decides which compilers of peers may compile for the client's: those of the same major version of LLVM that pass the
 * probes.
 */
export class Qualifications {
  readonly #components: QualificationsComponents
  readonly #verdicts: Verdicts
  readonly #running = new Map<string, RunningProbe>()
  /** The node's environment may be to blame for these, so they get no verdict until a compile asks. */
  readonly #failedEarly = lruCache<string, true>(COMPATIBLE_VERDICTS_MAX)
  readonly #uses = lruCache<string, CompilerUse & { readonly at: number }>(USES_MAX)
  /** By subject and peer, because another peer with the same compiler may answer. */
  readonly #unanswered = lruCache<string, Unanswered>(REMEMBERED_MAX)
  /** The client keys that each recent build has asked about. */
  readonly #builds = lruCache<string, ReadonlySet<string>>(REMEMBERED_MAX)
  /** The clang that each recent build used last, with or without compatible compilers. */
  readonly #clangs = lruCache<string, Toolchain>(REMEMBERED_MAX)
  #lastClang: Toolchain | undefined
  readonly #tasks = new RunningTasks()
  readonly #stopping = new AbortController()
  readonly #answers = lruCache<string, { at: number; compilers: readonly AnnouncedToolchain[] }>(REMEMBERED_MAX)

  constructor(components: QualificationsComponents) {
    this.#components = components
    this.#verdicts = new Verdicts(components)
  }

  /** Whether a peer's compiler is being probed. */
  get isProbing(): boolean {
    return this.#running.size > 0
  }

  /** Records which compiler a build uses, so that hints can name the version that peers need. */
  noteUse(toolchain: Toolchain, build: string | undefined): void {
    if (!isClang(toolchain)) return
    this.#lastClang = toolchain
    if (build !== undefined) this.#clangs.set(build, toolchain)
  }

  /** The clang that a build used last, or that any build did. */
  usedClang(build?: string): Toolchain | undefined {
    return build === undefined ? this.#lastClang : this.#clangs.get(build)
  }

  /** Those that have qualified, even if their peers are off now. Starts to probe the others in the background. */
  qualified(client: CompatibleClient, needs: CompileNeeds): readonly AnnouncedToolchain[] {
    const key = clientKey(client)
    const build = client.env.get('HG_BUILD') ?? ''
    if (!this.#builds.get(build)?.has(key))
      this.#builds.set(build, new Set([key, ...(this.#builds.get(build) ?? [])].slice(0, REMEMBERED_MAX)))

    this.#verdicts.noteUse()
    const question = [key, needs.language, needs.lto].join(' ')
    const at = this.#components.clock.now()
    const known = this.#answers.get(question)
    if (known !== undefined && at - known.at < ANSWER_FRESH_MS) return known.compilers
    this.#uses.set(`${key} ${needs.language}`, { client, language: needs.language, at })
    for (const [subject, pair] of this.#due(client, needs)) void this.#start(subject, pair, 'compile')
    const compilers = this.#verdicts
      .all()
      .filter(({ client, language, lto }) => client === key && language === needs.language && lto === needs.lto)
      .map(({ theirs }) => theirs)
      .filter((theirs) => subjectsOf(key, theirs, needs).every((each) => this.#verdicts.of(each)?.failure === null))
    this.#answers.set(question, { at, compilers })
    return compilers
  }

  /** The same, but if there is none yet, it waits a few seconds for the first probes of peers' compilers. */
  async whenQualified(client: CompatibleClient, needs: CompileNeeds): Promise<readonly AnnouncedToolchain[]> {
    const { clock } = this.#components
    const [key, latest] = [clientKey(client), clock.now() + PROBE_AWAITED_MS]
    const isNeeded = ({ subject }: RunningProbe) =>
      subject.client === key && subject.language === needs.language && ['none', needs.lto].includes(subject.lto)
    for (;;) {
      const compilers = this.qualified(client, needs)
      const needed = [...this.#running.values()].filter(isNeeded)
      const leftMs = Math.min(latest, Math.max(...needed.map(({ awaitedUntil }) => awaitedUntil))) - clock.now()
      if (compilers.length > 0 || leftMs <= 0) return compilers
      const timer = new AbortController()
      await Promise.race([pause(clock, leftMs, timer.signal), ...needed.map(({ ended }) => ended)])
      timer.abort()
    }
  }

  /** What builds have asked about in the last day. */
  recentUses(): readonly CompilerUse[] {
    return [...this.#uses.values()].filter(({ at }) => this.#components.clock.now() - at < DAY_MS)
  }

  /** Runs one probe that such a compile would start, unless it has failed before. Resolves to false if there is none. */
  async probeEarly(client: CompatibleClient, needs: CompileNeeds): Promise<boolean> {
    const hasFailed = (subject: Subject) =>
      this.#verdicts.of(subject)?.failure || this.#failedEarly.get(subjectKey(subject))
    for (const [subject, pair] of this.#due(client, needs)) {
      const isPointless = subject.lto !== 'none' && this.#verdicts.of({ ...subject, lto: 'none' })?.failure !== null
      if (isPointless || hasFailed(subject)) continue
      await this.#start(subject, pair, 'early')
      return true
    }
    return false
  }

  /** The probes for a build's compilers, or all. Undefined if the build has not asked for compatible compilers. */
  states(build?: string): readonly ProbeState[] | undefined {
    const clients = build === undefined ? undefined : this.#builds.get(build)
    if (build !== undefined && clients === undefined) return undefined
    const states = new Map<string, ProbeState>()
    const note = (state: ProbeState) => {
      const key = subjectKey(state)
      if (clients?.has(state.client) !== false && states.get(key)?.state !== 'passed') states.set(key, state)
    }
    for (const { subject, why } of this.#unanswered.values())
      note({ ...subject, state: 'unanswered', failure: { fault: 'peer', why } })
    for (const { failure, ...subject } of this.#verdicts.all())
      note({ ...subject, state: failure === null ? 'passed' : 'failed', failure: failure ?? undefined })
    for (const { subject } of this.#running.values()) note({ ...subject, state: 'running' })
    return [...states.values()]
  }

  async stop(): Promise<void> {
    this.#stopping.abort(new Error('the node is stopping'))
    await this.flush()
  }

  /** Resolves when the running probes have ended and their verdicts are saved. */
  async flush(): Promise<void> {
    await this.#tasks.ended()
    await this.#verdicts.flush()
  }

  /** A peer needs one qualified compiler, so another of that version is probed only when the first has not passed. */
  *#due(client: CompatibleClient, needs: CompileNeeds): Generator<readonly [Subject, Pair]> {
    const llvmMajor = llvmMajorOf(client.toolchain)
    if (llvmMajor === undefined) return
    const key = clientKey(client)
    for (const { id: peer, announcement } of this.#components.peers.schedulable()) {
      const { slots, toolchains } = announcement
      if (slots === 0 || toolchains.some(({ id }) => id === client.toolchain.id)) continue
      const hasNotPassed = (subject: Subject) =>
        this.#verdicts.of(subject)?.failure || this.#unanswered.get(`${subjectKey(subject)} ${peer}`)
      for (const theirs of toolchains.filter((each) => each.llvmMajor === llvmMajor)) {
        const subjects = subjectsOf(key, theirs, needs)
        for (const subject of subjects) if (this.#isDue(subject, peer)) yield [subject, { client, peer, llvmMajor }]
        if (!subjects.some(hasNotPassed)) break
      }
    }
  }

  #isDue(subject: Subject, peer: PeerId): boolean {
    const { clock } = this.#components
    const key = subjectKey(subject)
    if (this.#running.has(key) || this.#running.size >= PROBES_AT_ONCE || this.#stopping.signal.aborted) return false
    const silence = this.#unanswered.get(`${key} ${peer}`)
    if (silence !== undefined && clock.now() - silence.at < pauseMs('unanswered', silence.inARow)) return false
    const verdict = this.#verdicts.of(subject)
    // The absolute value covers a clock that was set back.
    return verdict === undefined || Math.abs(clock.wallTime() - verdict.at) >= lifetimeMs(verdict)
  }

  #start(subject: Subject, pair: Pair, cause: Cause): Promise<void> {
    const key = subjectKey(subject)
    const isFirst = !this.#verdicts.of(subject) && !this.#unanswered.get(`${key} ${pair.peer}`)
    const awaitedUntil = this.#components.clock.now() + (isFirst ? PROBE_AWAITED_MS : 0)
    const ended = this.#probe(subject, { ...pair, client: probeClient(pair.client) }, cause).finally(() => {
      this.#running.delete(key)
      this.#answers.clear()
    })
    this.#running.set(key, { subject, ended, awaitedUntil })
    return this.#tasks.track(ended)
  }

  /** Never rejects. */
  async #probe(subject: Subject, pair: Pair, cause: Cause): Promise<void> {
    const { clock, log, runProbe } = this.#components
    const { theirs, language, lto } = subject
    const about = { compiler: theirs.version, language, lto }
    const attempt = `${subjectKey(subject)} ${pair.peer}`
    try {
      const failure = await runProbe({ ...pair, theirs, language, lto }, this.#stopping.signal)
      if (this.#stopping.signal.aborted) return // Its processes were killed.
      const inARow = (this.#verdicts.of(subject)?.failure?.inARow ?? 0) + 1
      if (failure && cause === 'early') this.#failedEarly.set(subjectKey(subject), true)
      else this.#verdicts.add({ ...subject, failure: failure ? { ...failure, inARow } : null, at: clock.wallTime() })
      this.#unanswered.delete(attempt)
      log.info(`a peer’s compiler ${failure ? 'failed' : 'passed'} a probe`, { ...about, ...failure })
    } catch (error) {
      const why = messageOf(error)
      const inARow = (this.#unanswered.get(attempt)?.inARow ?? 0) + 1
      this.#unanswered.set(attempt, { subject, why, inARow, at: clock.now() })
      log.info('a probe of a peer’s compiler was inconclusive', { ...about, why })
    }
  }
}

/** With LTO the linker generates the code, so that probe does not replace the one with a native object. */
function subjectsOf(client: string, { id, version, target }: AnnouncedToolchain, needs: CompileNeeds): Subject[] {
  const theirs = { id, version, target }
  return [...new Set(['none', needs.lto] as const)].map((lto) => ({ client, theirs, language: needs.language, lto }))
}

function lifetimeMs({ failure }: Verdict): number {
  return failure === null ? PASSED_AGAIN_MS : pauseMs('failed', failure.inARow)
}

function pauseMs(after: keyof typeof RETRY, inARow: number): number {
  return Math.min(RETRY[after].maxMs, RETRY[after].firstMs * 4 ** (inARow - 1))
}

/** Variables that select the SDK or the deployment version. */
const SELECTS_TARGET = /^(?:SDKROOT|DEVELOPER_DIR|TOOLCHAINS|MACOSX_DEPLOYMENT_TARGET)$/
/** Variables without which a compiler, a linker or a program may not work. Probes get no others. */
const NEEDED = /^(?:PATH|HOME|SYSTEMROOT|INCLUDE|LIB|LIBRARY_PATH|LD_LIBRARY_PATH|NIX_\w+)$/

const TAKES_PATH = /^(?:-isysroot|--sysroot)$/
const JOINED_PATH = /^(-isysroot|--sysroot=|--gcc-[a-z-]+=)(.+)$/

/** A build's compiler as probes call it: from another directory, and without the build's other variables. */
function probeClient(client: CompatibleClient): CompatibleClient {
  const { compiler, cwd, env } = client
  return {
    ...client,
    compiler: resolve(cwd, compiler),
    targetArgs: absoluteArgs(client),
    env: new Map([...env].filter(([name]) => SELECTS_TARGET.test(name) || NEEDED.test(name))),
  }
}

/** Identifies a build's compiler and target in verdicts. */
function clientKey(client: CompatibleClient): string {
  const variables = namesMatching(client.env, SELECTS_TARGET)
    .map((name) => [name, client.env.get(name)])
    .sort()
  return sha256(JSON.stringify([client.toolchain.id, absoluteArgs(client), variables]))
}

function absoluteArgs({ targetArgs, cwd }: CompatibleClient): readonly string[] {
  return targetArgs.map((arg, at) =>
    TAKES_PATH.test(targetArgs[at - 1] ?? '')
      ? resolve(cwd, arg)
      : arg.replace(JOINED_PATH, (_, option: string, path: string) => option + resolve(cwd, path)),
  )
}
