import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { MARKER_NAME } from '../../../src/execution/privacy/marker.ts'
import { mustRun } from '../../lab/command.ts'
import { flushNodes } from '../../lab/nodes.ts'
import { assertCachedCommands, BUSY_LOOP, runsAreApart } from '../../lab/other-commands.ts'
import { programsMissing } from '../../lab/support.ts'
import { type LoopbackNode, startLoopbackNode, stopLoopbackNodes } from '../loopback-node.ts'
import { undo } from '../undo.ts'
import { filesBelow, plantedIn } from './planted-text.ts'
import { startRecordingStorage } from './recording-storage.ts'

const skip = (process.platform !== 'linux' && 'needs Linux') || programsMissing('gcc', 'make')
const MESH_KEY = '5a'.repeat(32)

/** A project with one command. `@` stands for `OPEN` or `SECRET`, and `%` for its lower case. The open twin is not private. */
interface Planted {
  readonly files: Readonly<Record<string, string>>
  /** It writes into `out`. */
  readonly script: string
  /** The directory that is marked. Without one, `restriction` applies. */
  readonly marked?: string
  readonly restriction?: 'build' | 'compile'
  /** The script of a later build without restrictions. It reads what a hit has written. */
  readonly reader?: string
}

const source = (kind: string) => `const char *text = "@_${kind}_";\n`
const COPY = 'cat inner/data >out/data'
/** The text in upper case exists only in the reader's output. */
const CAPITALIZE = 'sed "s/open/OPEN/; s/secret/SECRET/" out/data >out/read'
const LINK = 'gcc -flto -shared -nostdlib out/a.o -o out/read'

const PROJECTS: Readonly<Record<string, Planted>> = {
  marked: { marked: '.', files: { '@_path_': '' }, script: 'cat @_path_; echo @_output_ >out/a; echo @_message_' },
  option: {
    restriction: 'build',
    files: { '@_listed_': '', 'inner/data': '%_copied_' },
    script: `cat @_listed_; echo @_option_ >out/a; ${COPY}`,
    reader: CAPITALIZE,
  },
  input: {
    marked: 'inner',
    files: { 'inner/data': '%_derived_', 'inner/@_name_': '@_input_' },
    script: `cat inner/@_name_ >out/a; ${COPY}`,
    reader: CAPITALIZE,
  },
  header: {
    marked: 'inner',
    files: { 'a.c': '#include "inner/a.h"\n', 'inner/a.h': source('header') },
    script: 'gcc -c a.c -o out/a.o; echo @_beside_ >out/a',
  },
  recipe: {
    restriction: 'compile',
    files: { 'a.c': source('recipe') },
    script: 'gcc -c a.c -o out/a.o; echo @_around_ >out/a',
    reader: 'cat out/a.o >out/read',
  },
  link: {
    marked: 'inner',
    files: { 'inner/a.c': source('linked') },
    script: 'gcc -flto -fPIC -c inner/a.c -o out/b.o; cp out/b.o out/a.o',
    reader: LINK,
  },
}

const BEFORE_MARKER: Readonly<Record<string, Planted>> = {
  project: { marked: '.', files: { '@_found_': '' }, script: 'cat @_found_; echo @_later_ >out/a' },
  directory: { marked: 'inner', files: { 'inner/data': '@_earlier_' }, script: COPY },
}

class PlantedProject {
  readonly #cwd: string
  readonly #planted: Planted
  readonly #isSecret: boolean

  constructor(root: string, name: string, planted: Planted, prefix: 'OPEN' | 'SECRET') {
    this.#isSecret = prefix === 'SECRET'
    this.#cwd = join(root, this.#isSecret ? 'private' : 'public', name)
    this.#planted = planted
    const { files, script, reader = '', restriction } = planted
    const restrict = this.#isSecret && restriction === 'compile' ? 'export HG_REMOTE=off; ' : ''
    const all = {
      ...files,
      Makefile: 'write read replace:\n\tsh -e $(MAKECMDGOALS).sh\n',
      'write.sh': `${BUSY_LOOP}; ${restrict}${script}`,
      'replace.sh': `${BUSY_LOOP}; echo public >out/data; echo public >out/a.o`,
      'read.sh': `${BUSY_LOOP}; ${reader}`,
    }
    const fill = (text: string) => text.replaceAll('@', prefix).replaceAll('%', prefix.toLowerCase())
    for (const [file, text] of Object.entries(all)) this.#write(fill(file), fill(text))
  }

  mark(): void {
    if (this.#isSecret && this.#planted.marked) this.#write(join(this.#planted.marked, MARKER_NAME), '')
  }

  /** Builds from scratch, and asserts whether the command was a hit. */
  async build(client: Client, hits: 0 | 1): Promise<void> {
    rmSync(join(this.#cwd, 'out'), { recursive: true, force: true })
    mkdirSync(join(this.#cwd, 'out'))
    const flags = this.#isSecret && this.#planted.restriction === 'build' ? ['--no-remote'] : []
    await this.#make(client, [...flags, 'make', '-s', 'write'], hits)
  }

  async read(client: Client, hits: 0 | 1): Promise<void> {
    if (this.#planted.reader === undefined) return
    rmSync(join(this.#cwd, 'out/read'), { force: true })
    await this.#make(client, ['make', '-s', 'read'], hits)
  }

  /** Has a public command write the same files, so that only the next hit can make them private again. */
  async replaceOutputs(client: Client): Promise<void> {
    if (this.#isSecret && this.#planted.reader !== undefined) await this.#make(client, ['make', '-s', 'replace'], 0)
  }

  async #make(client: Client, args: readonly string[], hits: number): Promise<void> {
    await mustRun(['hgbuild', '-q', '--cache-commands', ...args], { cwd: this.#cwd, env: client.env })
    await assertCachedCommands(client, hits)
  }

  #write(name: string, text: string): void {
    mkdirSync(dirname(join(this.#cwd, name)), { recursive: true })
    writeFileSync(join(this.#cwd, name), text)
  }
}

type Client = Pick<LoopbackNode, 'env'>

/** Two runs that agree, and a hit. What differs between `client` and `first` no longer counts then. */
async function untilHits(
  projects: readonly PlantedProject[],
  step: 'build' | 'read',
  client: Client,
  first = client,
): Promise<void> {
  for (const project of projects) await project[step](first, 0)
  await runsAreApart()
  for (const project of projects) await project[step](client, 0)
  if (step === 'build') for (const project of projects) await project.replaceOutputs(client)
  for (const project of projects) await project[step](client, 1)
}

/** The texts of the open twins. */
function controlsIn(table: Readonly<Record<string, Planted>>): readonly string[] {
  return [...new Set(plantedIn(Buffer.from(JSON.stringify(table).replaceAll(/[@%]/g, 'OPEN'))))].sort()
}

test('no text of a private command reaches a peer, a bucket or an export', { skip }, async (t) => {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-planted-')))
  undo(t, () => rmSync(root, { recursive: true, force: true, maxRetries: 3 }))
  const storage = await startRecordingStorage()
  undo(t, storage.stop)
  const twinsOf = (table: typeof PROJECTS) =>
    Object.entries(table).flatMap(([name, planted]) =>
      (['SECRET', 'OPEN'] as const).map((prefix) => new PlantedProject(root, name, planted, prefix)),
    )
  const [projects, earlier] = [twinsOf(PROJECTS), twinsOf(BEFORE_MARKER)]
  const node = await startLoopbackNode(root, 'client', { meshKey: MESH_KEY })
  undo(t, () => stopLoopbackNodes([node]))
  const PATH = `${join(import.meta.dirname, '../../../bin')}:${process.env['PATH']}`
  const env = { ...node.env, PATH, ...storage.variables('bucket', 'ann') }
  const client = { env }

  // A marker cannot take back what was sent, so these are built before there is a peer or a bucket.
  const unset = Object.fromEntries(Object.entries(env).filter(([name]) => name !== 'HG_CACHE_REMOTE'))
  await untilHits(earlier, 'build', { env: { ...env, HG_CACHE_REMOTE: '' } }, { env: unset })
  for (const project of [...projects, ...earlier]) project.mark()
  const peer = await startLoopbackNode(root, 'peer', { meshKey: MESH_KEY, others: [node] })
  undo(t, () => stopLoopbackNodes([peer]))
  for (const project of earlier) await project.build(client, 1)
  await untilHits(projects, 'build', client)
  await untilHits(projects, 'read', client)
  await mustRun(['sh', '-c', 'hg cache flush && hg cache export exported'], { cwd: root, env })
  await flushNodes(node, peer)

  const [controls, ofEarlier] = [controlsIn(PROJECTS), controlsIn(BEFORE_MARKER)]
  const receivers = {
    bucket: { received: storage.bodies, expected: [...controls, ...ofEarlier] },
    export: { received: [readFileSync(join(root, 'exported'))], expected: [...controls, ...ofEarlier] },
    peer: { received: filesBelow(peer.status.home), expected: controls },
  }
  for (const [name, { received, expected }] of Object.entries(receivers)) {
    await t.test(`the ${name}`, () => {
      const texts = new Set(received.flatMap(plantedIn))
      const leaked = [...texts].filter((text) => text.startsWith('SECRET'))
      assert.deepEqual({ leaked, missing: expected.filter((text) => !texts.has(text)) }, { leaked: [], missing: [] })
    })
  }
})
