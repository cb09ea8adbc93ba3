import { posix } from 'node:path'
import type { SQLOutputValue } from 'node:sqlite'
import { isBelowAny, isInstalled } from '../../action/shown-paths.ts'
import { sharedPath } from '../../action/tree-files.ts'
import type { EndedCompile } from '../../agent/build-observer.ts'
import type { Clock } from '../../base/clock.ts'
import { oncePerObject } from '../../base/collections/memoize.ts'
import { messageOf } from '../../base/errors.ts'
import {
  AHEAD_SKIPPED_BUILDS,
  PAST_COMPILE_ARGS_MAX_BYTES,
  PAST_COMPILE_FILES_MAX,
  PAST_COMPILE_READS_MAX,
  PAST_COMPILES_KEPT_MS,
  PAST_COMPILES_MAX,
  PAST_COMPILES_UNWRITTEN_MAX,
  PAST_COMPILES_WRITTEN_AT_ONCE,
  WATCHED_FOR_MS,
} from '../../base/limits/ahead-limits.ts'
import type { Logger } from '../../base/log.ts'
import { inFolder } from '../../base/paths/file-name.ts'
import { nulSeparated, type Tables } from '../../base/state/tables.ts'
import type { QuietTimes } from '../../cache/store/quiet-times.ts'
import type { ToolchainId } from '../../toolchain/toolchain.ts'
import type { EarlierCompile } from '../speculation/earlier-compiles.ts'
import type { Affected, PastCompile, PastReads, RecalledHello } from './past-compile.ts'

export interface BuildMemoryComponents {
  readonly clock: Clock
  readonly log: Logger
  readonly database: Tables
  readonly quiet: Pick<QuietTimes, 'wait'>
  /** Called after a build was stored, because other directories may have to be watched now. */
  readonly built: () => void
}

/** What became of a result that was compiled ahead: it was ready in time, used after a wait, or wasted. */
export type Use = 'ready' | 'used' | 'wasted'

interface Ended {
  readonly compile: EndedCompile
  readonly use: Use | undefined
}

/** Remembers the compiles of recent builds: how to repeat each, and which files it read. */
export class BuildMemory {
  readonly #components: BuildMemoryComponents
  readonly #tables: Tables
  /** The row ids of the projects' own files. */
  readonly #files = new Map<string, number>()
  /** When something in each directory was last built. */
  readonly #folders = new Map<string, number>()
  /** Directories whose past compiles could not be deleted yet. Until they are, nothing is compiled ahead. */
  readonly #toForget = new Set<string>()
  /** When renewed past compiles last read each file, by its id, until that has been passed on to `#folders`. */
  readonly #renewed = new Map<number, number>()
  #hasNewCaller = false
  #unwritten: Ended[] = []
  #writing: Promise<void> | undefined
  readonly #stopping = new AbortController()

  constructor(components: BuildMemoryComponents) {
    this.#components = components
    this.#tables = components.database
    this.#tables.onReset(() => this.#files.clear())
  }

  /** Loads what earlier runs of the node stored. */
  start(): void {
    this.#transaction(() => {
      this.#prune()
      const folders = new Map<number, string>()
      for (const { id, path } of this.#tables.all('SELECT id, path FROM files')) {
        this.#files.set(String(path), Number(id))
        folders.set(Number(id), posix.dirname(String(path)))
      }
      for (const { reads, built_at } of this.#tables.all('SELECT reads, built_at FROM recipes')) {
        for (const id of numbersIn(reads)) this.#noteFolder(folders.get(id), Number(built_at))
      }
    })
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    await this.#writing
    this.write()
    this.#finishForgetting()
    this.#tables.close()
  }

  /** Queues a compile, to be stored when the build pauses. */
  add(compile: EndedCompile, use?: Use): void {
    if (this.#unwritten.length >= PAST_COMPILES_UNWRITTEN_MAX) this.#writeSome()
    this.#unwritten.push({ compile, use })
    this.#writing ??= this.#writeSoon()
  }

  /** Stores all queued compiles now. */
  write(): void {
    while (this.#unwritten.length > 0) this.#writeSome()
  }

  /** Directories with files that the builds of the last day read, the latest first. */
  folders(): readonly string[] {
    const since = this.#components.clock.wallTime() - WATCHED_FOR_MS
    const recent = [...this.#folders].filter(([, builtAt]) => builtAt > since)
    return recent.sort(([, a], [, b]) => b - a).map(([folder]) => folder)
  }

  /** The files in these directories that compiles read, each with the time of its directory's last build. */
  *filesIn(folders: readonly string[]): Generator<readonly [path: string, builtAt: number]> {
    const wanted = new Set(folders)
    for (const path of this.#files.keys()) {
      const folder = posix.dirname(path)
      if (wanted.has(folder)) yield [path, this.#folders.get(folder) ?? 0]
    }
  }

  /** Whether a compile read this file. */
  reads(path: string): boolean {
    return this.#files.has(path)
  }

  /** Compiles that read a file which was saved after they began, except those whose results recently went unused. */
  affected(saves: ReadonlyMap<string, number>): readonly Affected[] {
    this.write()
    if (!this.#finishForgetting()) return []
    const saved = new Map([...saves.keys()].flatMap((path) => [[this.#files.get(path) ?? 0, path] as const]))
    saved.delete(0)
    if (saved.size === 0) return []
    const latest = Math.max(...saves.values())
    const rows = this.#tables.all(
      'SELECT id, source, toolchain, cost_ms, built_at, reads FROM recipes WHERE built_at < ? AND vain <= ?',
      latest,
      AHEAD_SKIPPED_BUILDS,
    )
    return rows.flatMap(({ id, source, toolchain, cost_ms, built_at, reads }) => {
      const later = among(saved, numbersIn(reads)).filter((path) => (saves.get(path) ?? 0) > Number(built_at))
      if (later.length === 0) return []
      const compile = { id: Number(id), source: String(source), toolchain: String(toolchain) as ToolchainId }
      return { ...compile, costMs: Number(cost_ms), saved: later }
    })
  }

  pastCompile(id: number): PastCompile | undefined {
    if (!this.#finishForgetting()) return undefined
    const [row] = this.#tables.all(
      'SELECT place, source, toolchain, cwd, words, reads, facts FROM recipes JOIN callers ON caller = callers.id WHERE recipes.id = ?',
      id,
    )
    if (row === undefined) return undefined
    const facts = this.#tables.read<Omit<RecalledHello, 'cwd' | 'args'>>(() => JSON.parse(String(row['facts'])))
    if (facts === undefined) return undefined
    const hello = { ...facts, cwd: String(row['cwd']), args: nulSeparated(row['words']) }
    const files = numbersIn(row['reads'])
    return {
      id,
      step: String(row['place']),
      source: String(row['source']),
      toolchain: String(row['toolchain']) as ToolchainId,
      hello,
      reads: (path) => files.includes(this.#files.get(path) ?? 0),
    }
  }

  /** What all past compiles have read of the projects' own files. */
  pastReads(): PastReads {
    this.write()
    const rows = this.#finishForgetting() ? this.#tables.all('SELECT source, cost_ms, reads FROM recipes') : []
    return {
      paths: new Map(this.#files.entries().map(([path, id]) => [id, path])),
      compiles: rows.map((row) => ({
        source: String(row['source']),
        costMs: Number(row['cost_ms']),
        files: numbersIn(row['reads']),
      })),
    }
  }

  /** The latest compiles whose output has this base name, the latest first. */
  named(output: string): readonly EarlierCompile[] {
    this.write()
    return this.#earlier('substr(place, -length(?1)) = ?1 ORDER BY built_at DESC LIMIT 8', `/${output}`)
  }

  /** The compiles that ran in or below a directory, the earliest first. */
  below(folder: string): readonly EarlierCompile[] {
    return this.#earlier("substr(cwd || '/', 1, length(?1)) = ?1 ORDER BY built_at", `${folder}/`)
  }

  #earlier(condition: string, value: string): readonly EarlierCompile[] {
    const columns = "cwd, source, words, facts ->> 'tool' AS tool"
    const query = `SELECT ${columns} FROM recipes JOIN callers ON caller = callers.id WHERE json_valid(facts) AND ${condition}`
    return this.#tables.all(query, value).map(({ cwd, source, tool, words }) => ({
      cwd: String(cwd),
      source: String(source),
      words: [String(tool), ...nulSeparated(words)],
    }))
  }

  /**
   * Deletes the past compiles that run in these directories or read a file in them, and all others of the same build
   * directories, which compile the projects' generated sources.
   */
  forget(folders: readonly string[]): void {
    this.write()
    for (const folder of folders) this.#toForget.add(folder)
    this.#finishForgetting()
  }

  get hasFailedToForget(): boolean {
    return this.#toForget.size > 0
  }

  #finishForgetting(): boolean {
    if (this.#toForget.size === 0) return true
    const folders = [...this.#toForget]
    const isDone = this.#transaction(() => {
      const stored = this.#tables.all('SELECT id, path FROM files')
      const files = new Set(stored.flatMap(({ id, path }) => (isBelowAny(String(path), folders) ? Number(id) : [])))
      const involved = this.#tables
        .all('SELECT cwd, source, reads FROM recipes')
        .filter(
          ({ cwd, source, reads }) =>
            [cwd, source].some((path) => isBelowAny(String(path), folders)) ||
            numbersIn(reads).some((id) => files.has(id)),
        )
      for (const cwd of new Set(involved.map(({ cwd }) => String(cwd))))
        this.#tables.get('DELETE FROM recipes WHERE cwd = ?').run(cwd)
      this.#tables.get('DELETE FROM callers WHERE id NOT IN (SELECT caller FROM recipes)').run()
    })
    if (isDone) this.#toForget.clear()
    return isDone
  }

  /** Resolves when the compiles so far are stored. */
  async written(): Promise<void> {
    await this.#writing
  }

  async #writeSoon(): Promise<void> {
    const { clock, quiet } = this.#components
    const { signal } = this.#stopping
    try {
      while (this.#unwritten.length > 0) {
        await quiet.wait(signal)
        this.#writeSome()
        await clock.sleep(0, signal) // Launchers come first.
      }
    } catch {
      // The node is stopping, and `stop` stores the rest.
    } finally {
      this.#writing = undefined
    }
  }

  #writeSome(): void {
    const compiles = this.#unwritten.splice(0, PAST_COMPILES_WRITTEN_AT_ONCE)
    this.#transaction(() => {
      for (const { compile, use } of compiles) this.#insert(compile, use)
      if (this.#unwritten.length === 0) this.#prune()
    })
    if (this.#unwritten.length > 0) return
    for (const [path, id] of this.#renewed.size > 0 ? this.#files : []) {
      const readAt = this.#renewed.get(id)
      if (readAt !== undefined) this.#noteFolder(posix.dirname(path), readAt)
    }
    this.#renewed.clear()
    this.#components.built()
  }

  #insert(compile: EndedCompile, use: Use | undefined): void {
    if (compile.isRepeated && this.#renew(compile, use)) return
    const { hello, invocation, toolchain, files, compatible, variables = [], place, startedAt, costMs } = compile
    // The time zone may have changed by the time that the compile is repeated.
    const { cwd, args, fileView: _, realCwd: _realCwd, utcOffsetSeconds: _offset, record: _record, ...caller } = hello
    const words = args.join('\0')
    const own = files.map(factsOf).filter(({ isOwn }) => isOwn)
    if (files.length === 0 || words.length > PAST_COMPILE_ARGS_MAX_BYTES || own.length > PAST_COMPILE_READS_MAX) return
    const source = inFolder(cwd, invocation.source)
    const reads = new Uint8Array(new Uint32Array(own.map(({ path }) => this.#numberOf(path))).buffer)
    for (const folder of new Set(own.map((file) => file.folder))) this.#noteFolder(folder, startedAt)
    const env = [...(compile.env ?? []), ...variables, ...(compatible ? ['HG_COMPATIBLE=on'] : [])]
    const facts = JSON.stringify({ ...caller, env })
    if (this.#tables.get('INSERT OR IGNORE INTO callers (facts) VALUES (?)').run(facts).changes > 0)
      this.#hasNewCaller = true
    // A new command line resets the count of unused results. A cache hit says nothing about the cost of a compile.
    this.#tables
      .get(`INSERT INTO recipes (place, source, toolchain, caller, cwd, words, reads, cost_ms, built_at, key, vain)
      VALUES (?, ?, ?, (SELECT id FROM callers WHERE facts = ?), ?, ?, ?, ?, ?, ?, 0)
      ON CONFLICT (place) DO UPDATE SET source = excluded.source, toolchain = excluded.toolchain,
        caller = excluded.caller, vain = iif(words = excluded.words, ${WASTE_COUNT[use ?? 'none']}, 0), words = excluded.words,
        key = excluded.key, reads = excluded.reads, cost_ms = ${place.at === 'cache' ? 'cost_ms' : 'excluded.cost_ms'}, built_at = excluded.built_at`)
      .run(placeOf(compile), source, toolchain, facts, cwd, words, reads, costMs, startedAt, compile.key)
  }

  /** Updates only the time of a past compile that has the same inputs. */
  #renew(compile: EndedCompile, use: Use | undefined): boolean {
    const { key, startedAt } = compile
    const update = `UPDATE recipes SET built_at = ?, vain = ${WASTE_COUNT[use ?? 'none']} WHERE place = ? AND key = ?`
    const row = this.#tables.get(`${update} RETURNING reads`).get(startedAt, placeOf(compile), key)
    for (const id of numbersIn(row?.['reads'])) this.#renewed.set(id, startedAt)
    return row !== undefined
  }

  #numberOf(path: string): number {
    const insert = 'INSERT INTO files (path) VALUES (?) ON CONFLICT DO UPDATE SET path = path RETURNING id'
    return this.#files.getOrInsertComputed(path, () => Number(this.#tables.get(insert).get(path)?.['id']))
  }

  #noteFolder(folder: string | undefined, builtAt: number): void {
    if (folder !== undefined) this.#folders.set(folder, Math.max(builtAt, this.#folders.get(folder) ?? 0))
  }

  /** Deletes past compiles that are too old or too many. */
  #prune(): void {
    const oldest = this.#components.clock.wallTime() - PAST_COMPILES_KEPT_MS
    const { changes } = this.#tables
      .get(`DELETE FROM recipes WHERE built_at < ?
      OR id IN (SELECT id FROM recipes ORDER BY built_at DESC LIMIT -1 OFFSET ?)`)
      .run(oldest, PAST_COMPILES_MAX)
    if (changes > 0 || this.#hasNewCaller)
      this.#tables.get('DELETE FROM callers WHERE id NOT IN (SELECT caller FROM recipes)').run()
    this.#hasNewCaller = false
    for (const [folder, builtAt] of this.#folders) if (builtAt < oldest) this.#folders.delete(folder)
    if (this.#files.size <= PAST_COMPILE_FILES_MAX) return
    // Starting over is simpler than finding the files that no past compile reads, and the next build stores what matters.
    for (const table of ['files', 'recipes', 'callers']) this.#tables.get(`DELETE FROM ${table}`).run()
    this.#files.clear()
    this.#folders.clear()
  }

  /** Runs a transaction. A full disk costs only the compiles ahead, never a build. */
  #transaction(work: () => void): boolean {
    const isWritten = this.#tables.transaction(work, (error) =>
      this.#components.log.warn('the compiles of a build could not be remembered', { why: messageOf(error) }),
    )
    if (!isWritten) this.#files.clear() // Some of these ids may belong to rows that were rolled back.
    return isWritten
  }
}

/** The new value of a past compile's `vain` column, which counts against compiling it ahead, after one more build. */
const WASTE_COUNT = {
  ready: '0',
  used: '0',
  wasted: `vain + ${AHEAD_SKIPPED_BUILDS}`,
  none: 'max(vain - 1, 0)',
} as const

/** Identifies a past compile by its output: a later compile that writes the same file replaces it. */
export function placeOf({ hello, invocation }: Pick<EndedCompile, 'hello' | 'invocation'>): string {
  return inFolder(hello.cwd, invocation.output)
}

/** The compiles of a build share nearly all their files. */
const factsOf = oncePerObject(({ path }: { readonly path: string }) => ({
  path,
  folder: sharedPath(posix.dirname(path)),
  isOwn: !isInstalled(path),
}))

/** The saved files that a compile reads. Usually one file is searched for in many lists. */
function among(saved: ReadonlyMap<number, string>, reads: Uint32Array): readonly string[] {
  if (saved.size < FEW) return [...saved].flatMap(([file, path]) => (reads.includes(file) ? path : []))
  return [...reads].flatMap((file) => saved.get(file) ?? [])
}

const FEW = 16

function numbersIn(bytes: SQLOutputValue | undefined): Uint32Array {
  return bytes instanceof Uint8Array ? new Uint32Array(bytes.slice().buffer, 0, bytes.length >> 2) : new Uint32Array()
}
