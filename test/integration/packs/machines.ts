import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import type { TestContext } from 'node:test'
import { systemClock } from '../../../src/base/clock.ts'
import type { Sha256Hex } from '../../../src/base/data/digest.ts'
import { unpackOutputs } from '../../../src/cache/mesh/cache-entry.ts'
import { encodePackEntry, isPackEntry } from '../../../src/cache/pack-entry.ts'
import { decodePortableEntry } from '../../../src/cache/portable-entry.ts'
import { temporarySigner } from '../../../src/node/libp2p/peer-signatures.ts'
import { SAMPLE_EVERY } from '../../../src/repeats/packs/part-samples.ts'
import { makeMember } from '../../lab/mesh-member.ts'
import { flushNodes, nodeListens } from '../../lab/nodes.ts'
import { RepeatFolder, UNCHECKED } from '../repeats/repeat-folder.ts'
import { undo } from '../undo.ts'

/** Exactly one of these is sampled. */
export const SOURCES = SAMPLE_EVERY
/** That one goes through the node, and so may the first call of the set. */
export const FROM_PARTS_MIN = SOURCES - 2

const MAKEFILE = `all: $(patsubst src/%.c,%.o,$(sort $(wildcard src/*.c)))
%.o: src/%.c
\t@gcc -Iinclude -MD -c $< -o $@
`

/** A directory that several machines build in turn, as if each had it at the same path. */
export class SharedProject {
  readonly root: string
  readonly path: string
  readonly archive: string

  constructor(t: TestContext, files: Readonly<Record<string, string>> = {}) {
    this.root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-packs-')))
    undo(t, () => rmSync(this.root, { recursive: true, force: true, maxRetries: 3 }))
    this.path = join(this.root, 'project')
    this.archive = join(this.root, 'archive')
    const sources = Array.from({ length: SOURCES }, (_, at) => [
      `src/s${10 + at}.c`,
      `#include "common.h"\nint f${at}(void) { return BASE + ${at}; }\n`,
    ])
    const all = { Makefile: MAKEFILE, 'include/common.h': '#define BASE 1\n', ...Object.fromEntries(sources), ...files }
    for (const [name, text] of Object.entries<string>(all)) this.write(name, text)
  }

  write(name: string, text: string): void {
    mkdirSync(dirname(join(this.path, name)), { recursive: true })
    writeFileSync(join(this.path, name), text)
  }

  meshKey(): { readonly HG_MESH_KEY: string } {
    writeFileSync(join(this.root, 'key'), 'ab'.repeat(32), { mode: 0o600 })
    return { HG_MESH_KEY: join(this.root, 'key') }
  }
}

/** A node of its own, whose launchers use parts without asking it. */
export class Machine extends RepeatFolder {
  readonly #project: SharedProject

  constructor(t: TestContext, project: SharedProject, env: Readonly<Record<string, string>> = {}) {
    super(t, {}, { ...UNCHECKED, HG_LOOKUP_GRACE_MS: '10000', ...env })
    this.#project = project
    makeMember(this.home)
  }

  async start(...peers: readonly Machine[]): Promise<this> {
    const ports = await Promise.all(peers.map(async (peer) => (await nodeListens(peer)).port))
    await this.hg(
      'node',
      'start',
      '--detach',
      '--slots',
      '0',
      ...ports.flatMap((port) => ['--peer', `127.0.0.1:${port}`]),
    )
    return this
  }

  /**
   * Builds from scratch, and requires the files of a plain build. The node finishes its work after the first compile, so that
   * the counts do not depend on how quickly it does so.
   */
  async build(hgbuild = 'hgbuild'): Promise<{ readonly repeated: number; readonly summary: string }> {
    const inProject = (command: string) => this.shell(`cd ${this.#project.path}; rm -f *.o *.d; ${command}`)
    const SUMS = 'cksum *.o *.d'
    const plain = await inProject(`make; ${SUMS}`)
    const flush = join(this.path, 'flush')
    writeFileSync(flush, FLUSH_SCRIPT)
    const before = (await this.stats()).repeated
    const ours = await inProject(`${hgbuild} sh -ec 'make -s s10.o; ${process.execPath} ${flush}; make -s'; ${SUMS}`)
    assert.equal(ours.stdout, plain.stdout, ours.stderr)
    await flushNodes(this)
    return { repeated: (await this.stats()).repeated - before, summary: ours.stderr }
  }
}

const FLUSH_SCRIPT = `import('${import.meta.resolve('../../lab/nodes.ts')}').then((nodes) => nodes.flushNodes(process))`

const HEADER_BYTES = 'hybridgrid cache archive 1\n'.length

function entriesOf(archive: Buffer): readonly Buffer[] {
  const entries: Buffer[] = []
  for (let at = HEADER_BYTES; archive.readUInt32BE(at) > 0; at += 4 + archive.readUInt32BE(at))
    entries.push(archive.subarray(at + 4, at + 4 + archive.readUInt32BE(at)))
  return entries
}

/** The names and the bytes of the packs in an archive. */
export async function packsIn(file: string): Promise<readonly (readonly [Sha256Hex, Uint8Array])[]> {
  const packs = entriesOf(readFileSync(file)).flatMap((bytes) => decodePortableEntry(bytes) ?? [])
  return Promise.all(
    packs.filter(isPackEntry).map(async ({ key, result, packedOutputs }) => {
      const [bytes = new Uint8Array()] = (await unpackOutputs(result, packedOutputs)).contents
      return [key, bytes] as const
    }),
  )
}

/** Writes a copy of an archive with another pack, which a stranger has signed. Returns that signer. */
export async function withPack(from: string, to: string, pack: readonly [Sha256Hex, Uint8Array]): Promise<string> {
  const { id, signatures } = await temporarySigner()
  const signer = { clock: systemClock, producer: { id, name: 'stranger' }, signatures, rules: { epoch: 0 } }
  const archive = readFileSync(from)
  const isResult = (bytes: Buffer) => [decodePortableEntry(bytes) ?? []].flat().every((entry) => !isPackEntry(entry))
  const entries = [...entriesOf(archive).filter(isResult), await encodePackEntry(signer, undefined, pack), undefined]
  const withLength = (entry: Uint8Array = new Uint8Array()) => {
    const length = Buffer.alloc(4)
    length.writeUInt32BE(entry.length)
    return [length, entry]
  }
  const body = Buffer.concat([archive.subarray(0, HEADER_BYTES), ...entries.flatMap((entry) => withLength(entry))])
  writeFileSync(to, Buffer.concat([body, createHash('sha256').update(body).digest()]))
  return id
}
