import assert from 'node:assert/strict'
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { TestContext } from 'node:test'
import type { CompilerRunner } from '../../../src/action/runner.ts'
import { type Clock, systemClock } from '../../../src/base/clock.ts'
import { sha256 } from '../../../src/base/data/digest.ts'
import { silentLog } from '../../../src/base/log.ts'
import type { Announcement } from '../../../src/protocols/announcement.ts'
import type { Mesh, MeshSession, PeerId } from '../../../src/protocols/mesh.ts'
import { decodeToolchainRequest, type FileRequest } from '../../../src/protocols/toolchain-transfer.ts'
import type { KnownPeer, PeerTableListener } from '../../../src/scheduler/peers/peer-table.ts'
import { ShippedToolchains } from '../../../src/shipping/shipped-toolchains.ts'
import { toolchainFetcher } from '../../../src/shipping/toolchain-fetcher.ts'
import { ToolchainServer, type ToolchainServerComponents } from '../../../src/shipping/toolchain-server.ts'
import type { ToolchainInventory } from '../../../src/toolchain/shipping/inventory.ts'
import { ToolchainStore } from '../../../src/toolchain/shipping/toolchain-store.ts'
import { kindOf } from '../../../src/tools/registry.ts'
import { eventually } from '../../lab/eventually.ts'
import { SimRandom } from '../../sim/random.ts'
import { SimSession } from '../../sim/session.ts'
import { announcementOf } from '../scheduler/peers/announcements.ts'
import { inventoryOf, PROBE_OBJECT, writeByDigest } from './inventories.ts'

/** Sees each chunk that a node sends. It returns the chunk to send, or throws to cut the session. */
export type Fault = (
  chunk: Uint8Array,
  sent: { readonly source: string; readonly index: number },
) => Promise<Uint8Array>

interface WorkerInit {
  readonly maxBytes?: number
  /** What its copy of any compiler makes of the probe. */
  readonly object?: Uint8Array
  readonly isInstalled?: boolean
}

const WAIT_MS = 20_000
const LONGEST_PAUSE_MS = 600_000

/** Clients and workers in one process, with real servers, fetchers and stores. Only compilers and the network are fake. */
export class ShippingRig {
  readonly folder = mkdtempSync(join(tmpdir(), 'hg-shipping-'))
  /** All requests for files, in order. */
  readonly requests: (FileRequest & { readonly source: string })[] = []
  /** The drivers that workers have run. */
  readonly ran: string[] = []
  /** The optional programs that all clients need. */
  programs: readonly string[] = []
  /** What each worker's files may take of its disk. */
  diskBytes = Number.POSITIVE_INFINITY
  fault: Fault = async (chunk) => chunk
  readonly #nodes = new Map<string, () => Partial<Announcement>>()
  readonly #handlers = new Map<string, (session: MeshSession) => Promise<void>>()
  readonly #listeners = new Set<PeerTableListener>()
  readonly #distrusted = new Set<string>()
  readonly #distrustListeners = new Set<() => void>()
  readonly #workers: ShippedToolchains[] = []
  #skippedMs = 0
  /** Pauses that `until` has skipped. They leave the date alone, or a slow machine would make stored files look old. */
  #skippedPausesMs = 0
  readonly #clock: Clock = {
    now: () => systemClock.now() + this.#skippedMs + this.#skippedPausesMs,
    wallTime: () => systemClock.wallTime() + this.#skippedMs,
    sleep: (ms, signal) => systemClock.sleep(ms, signal),
  }

  constructor(t: TestContext) {
    t.after(async () => {
      await Promise.all(this.#workers.map((worker) => worker.stop()))
      rmSync(this.folder, { recursive: true })
    })
  }

  /** Adds a client that builds with a compiler of its own name. */
  client(
    name: string,
    contents: readonly (string | Uint8Array)[],
    facts: Partial<Announcement> = {},
  ): ToolchainInventory {
    const inventory = inventoryOf(name, contents)
    const folder = join(this.folder, name)
    writeByDigest(folder, contents)
    const files = inventory.files.map((file) => ({ ...file, path: join(folder, file.digest) }))
    const own = { of: async () => inventory, withId: async () => [{ ...inventory, files }] }
    this.#serve(name, { own, shipped: () => undefined })
    this.#nodes.set(name, () => ({
      shipsToolchains: [{ id: inventory.id, driver: inventory.driver, programs: this.programs }],
      ...facts,
    }))
    this.#announce()
    return inventory
  }

  /** Starts a worker. One of the same name finds the files of the earlier one. */
  async worker(name: string, init: WorkerInit = {}): Promise<ShippedToolchains> {
    const { maxBytes = 2 ** 30, object = PROBE_OBJECT, isInstalled = false } = init
    const clock = this.#clock
    const store = new ToolchainStore(join(this.folder, name))
    const sizeOf = (path: string) => statSync(path, { throwIfNoEntry: false })?.size ?? 0
    store.spareBytes = async () => this.storedFiles(name).reduce((left, path) => left - sizeOf(path), this.diskBytes)
    const others = () => this.#peers().filter(({ id }) => id !== name)
    const mesh: Pick<Mesh, 'open'> = { open: async (peer) => this.#open(name, peer) }
    const trusted = { schedulable: () => others().filter(({ id }) => !this.#distrusted.has(id)) }
    const worker = new ShippedToolchains({
      kindOf,
      clock,
      log: silentLog,
      store,
      fetcher: toolchainFetcher({ clock, random: new SimRandom(1), mesh, peers: trusted, store }),
      peers: {
        alive: others,
        get: (id) => others().find((peer) => peer.id === id),
        subscribe: adding(this.#listeners),
      },
      distrusted: { has: (peer) => this.#distrusted.has(peer), subscribe: adding(this.#distrustListeners) },
      machine: announcementOf(),
      startRunner: async () => this.#runner(object),
      isInstalled: async () => isInstalled,
      maxBytes,
      changed: () => undefined,
    })
    this.#workers.push(worker)
    this.#serve(name, { own: undefined, shipped: (request) => worker.file(request) })
    this.#nodes.set(name, () => ({ fetchesToolchains: true, toolchains: worker.offered() }))
    await worker.start()
    return worker
  }

  leave(name: string): void {
    this.#nodes.delete(name)
  }

  /** All nodes block this one. */
  block(name: string): void {
    this.#distrusted.add(name)
    for (const listener of this.#distrustListeners) listener()
  }

  /** Lets the longest pause before a retry pass. */
  skipTime(): void {
    this.#skippedMs += LONGEST_PAUSE_MS
  }

  /** Waits for a condition while nodes announce themselves, and pauses before retries pass at once. */
  async until(what: string, holds: () => boolean): Promise<void> {
    await eventually(what, WAIT_MS, () => {
      if (holds()) return true
      this.#skippedPausesMs += LONGEST_PAUSE_MS
      this.#announce()
      return false
    })
  }

  /** Waits until a worker offers a toolchain, and checks its copy of each file. */
  async arrival(worker: ShippedToolchains, { id, version, files }: ToolchainInventory): Promise<void> {
    await this.until(`${version} arrives`, () => worker.withId(id).length > 0 && worker.fetchedPercent === undefined)
    for (const { digest } of files) assert.equal(sha256(readFileSync(worker.file({ id, digest })?.path ?? '')), digest)
  }

  /** The paths of the files in a worker's store. */
  storedFiles(name: string): readonly string[] {
    const folder = join(this.folder, name)
    const found = readdirSync(this.folder, { recursive: true, withFileTypes: true }).filter((each) => each.isFile())
    return found.map((each) => join(each.parentPath, each.name)).filter((path) => path.startsWith(folder))
  }

  #announce(): void {
    for (const { id } of this.#peers()) for (const listener of this.#listeners) listener.changed?.(id)
  }

  #peers(): readonly KnownPeer[] {
    return Array.from(this.#nodes, ([name, facts]) => ({
      id: name as PeerId,
      announcement: announcementOf({ name, toolchains: [], ...facts() }),
      connected: true,
      silentMs: 0,
      failures: 0,
    }))
  }

  #serve(name: string, files: Pick<ToolchainServerComponents, 'own' | 'shipped'>): void {
    const mesh: Pick<Mesh, 'handle'> = { handle: (_, handler) => void this.#handlers.set(name, handler) }
    new ToolchainServer({ clock: this.#clock, mesh, isBlocked: (peer) => this.#distrusted.has(peer), ...files })
  }

  #open(from: string, source: PeerId): MeshSession {
    const windowBytes = 1 << 16
    let isFile = false
    const near: SimSession = new SimSession({ peer: source, windowBytes }, (word) => {
      const request = word.type === 'frame' ? decodeToolchainRequest(word.frame) : undefined
      if (request?.ask === 'file') isFile = this.requests.push({ ...request, source }) > 0
      far.receive(word)
    })
    const far = new SimSession({ peer: from as PeerId, windowBytes }, (word) => near.receive(word))
    const write = far.write.bind(far)
    let index = 0
    far.write = async (frame, signal) =>
      write(isFile ? await this.fault(frame, { source, index: index++ }) : frame, signal)
    this.#handlers
      .get(source)?.(far)
      .catch((error: Error) => far.abort(error))
    return near
  }

  #runner(object: Uint8Array): CompilerRunner {
    const run = async ({ compiler }: { readonly compiler: string }) => {
      this.ran.push(compiler)
      return { exitCode: 0, stderr: new Uint8Array(), outputs: [{ path: 'probe.o', bytes: object }] }
    }
    return { run, stop: async () => undefined } as unknown as CompilerRunner
  }
}

function adding<T>(listeners: Set<T>): (listener: T) => () => void {
  return (listener) => {
    listeners.add(listener)
    return () => listeners.delete(listener)
  }
}
