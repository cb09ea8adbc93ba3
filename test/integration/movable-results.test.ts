import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { after, test } from 'node:test'
import { systemClock } from '../../src/base/clock.ts'
import { loaded } from '../../src/base/data/content.ts'
import { sha256 } from '../../src/base/data/digest.ts'
import { systemSyncFiles } from '../../src/base/files/system-sync-files.ts'
import type { CompileResult } from '../../src/cache/compile-result.ts'
import { PathTable } from '../../src/inputs/path-table.ts'
import { disk } from '../../src/inputs/reads.ts'
import type { ToolchainId } from '../../src/toolchain/toolchain.ts'
import { toolchainProcesses } from '../../src/toolchain/toolchain-process.ts'
import { parseInvocation } from '../../src/tools/cc/calls/parse-invocation.ts'
import { actionKey } from '../../src/tools/cc/keys/action-key.ts'
import { inLayout, layoutOf } from '../../src/tools/cc/keys/layout.ts'
import type { ProjectLocation } from '../../src/tools/cc/keys/project-location.ts'
import { locationOf, relocatedForm } from '../../src/tools/cc/keys/project-location.ts'
import { actionOf, TreePacker, type TreePackerComponents } from '../../src/tools/cc/plans/tree-packer.ts'
import { createTreeBuilder } from '../../src/tools/cc/trees/tree-builder.ts'
import { SimRandom } from '../sim/random.ts'
import { seeds } from '../unit/tools/seeds.ts'
import { type MovableProject, movableProject } from './movable-project.ts'

const CALLS_PER_SEED = 12
const scratch = realpathSync(mkdtempSync(join(tmpdir(), 'hg-')))
after(() => rmSync(scratch, { recursive: true, force: true }))

const trees = createTreeBuilder({
  table: new PathTable({ files: systemSyncFiles(), clock: systemClock }),
  clock: systemClock,
  processes: toolchainProcesses,
  mayBeShown: () => true,
})
const precompiled: TreePackerComponents['precompiled'] = {
  marked: async (tree) => tree,
  sourceOf: async () => undefined,
  markedInTime: async (tree) => tree,
}
const components = { clock: systemClock, trees, precompiled, takesTrees: () => true }
const strictWay = new TreePacker(components)

const TOOLS = [
  { tool: 'gcc', family: 'gcc', language: 'c' },
  { tool: 'g++', family: 'gcc', language: 'c++' },
  { tool: 'clang', family: 'clang', language: 'c' },
  { tool: 'clang++', family: 'clang', language: 'c++' },
] as const
type Tool = (typeof TOOLS)[number]

const VERSIONS = new Map(TOOLS.map(({ tool }) => [tool, String(spawnSync(tool, ['-dumpversion']).stdout)]))

let moved = 0

for (const seed of seeds('1-2')) {
  for (const tool of TOOLS.filter((each) => existsSync(`/usr/bin/${each.tool}`))) {
    test(`what moves from one folder to another is what the compiler gives there: ${tool.tool}, seed ${seed}`, async () => {
      const random = new SimRandom(seed).fork(tool.tool)
      for (let call = 0; call < CALLS_PER_SEED; call += 1) {
        const project = movableProject(random, tool.language)
        const [from, to] = [
          join(scratch, 'a'),
          join(scratch, random.pick(['b', 'longer', `${'long/'.repeat(12)}tree`])),
        ]
        const object = random.pick([project.args.at(-1) ?? '', 'another-name.o'])
        if (await isMovedRight(tool, project, { from, to, object })) moved += 1
      }
    })
  }
}

test('and many do', () => assert.ok(moved > 0))

test('shared debug information may name another folder, but nothing else in an object may', async (t) => {
  const [tool] = TOOLS
  if (!existsSync(`/usr/bin/${tool.tool}`)) return t.skip('no gcc')
  const way = new TreePacker({ ...components, sharesDebugInfo: true })
  const [from, to] = [join(scratch, 'a'), join(scratch, 'another')]
  const args = ['-g', '-c', '@/src/main.c', '-o', 'out.o']
  const brought = async (text: string) => {
    const project = { files: { 'src/main.c': text }, args }
    for (const folder of [from, to]) write(folder, project)
    const [before, now] = [await packed(from, tool, project, way), await packed(to, tool, project, way)]
    const made = compiledIn(from, tool, project)
    assert.ok(made && before && now)
    assert.equal(before.key, now.key)
    const result = fromStoredForm(
      { ...now.location, sharesDebugInfo: true },
      now.outputs,
      toStoredForm(before.location, made),
    )
    assert.equal(
      fromStoredForm({ ...now.location, sharesDebugInfo: false }, now.outputs, toStoredForm(before.location, made)),
      undefined,
    )
    return result && { result, made }
  }
  const plain = await brought('int f(void) { return 1; }\n')
  assert.deepEqual(plain && told(plain.result), plain && told(plain.made))
  assert.ok(plain)
  assert.equal(await brought(`const char *path = "${from}/src/main.c";\n`), undefined)
})

const NAMES = ['b', 'a b c d e', 'café à 日本', `${'long/'.repeat(9)}tree`]
const MAPPED_OPTIONS = [
  '-g',
  '-g3 -gz',
  '-g -gsplit-dwarf',
  '-gdwarf-4',
  '-fsanitize=address',
  '-g -fsanitize=undefined',
  '-O2',
]
const APART = ['-Wall', '-I@/include', '-MD', '-MP', '-MF', 'out.d', '-c', '@/src/main.c', '-o', 'out.o']
const WITH_WARNINGS = {
  'src/main.c': '#include <assert.h>\n#include <dep.h>\nint f(void) { int unused; return g(); }\n',
  'include/dep.h': 'static int g(void) { int unused; return 1; }\n',
}

for (const tool of TOOLS.filter((each) => existsSync(`/usr/bin/${each.tool}`))) {
  for (const seed of seeds('1')) {
    test(`directories that move independently give no wrong result: ${tool.tool}, seed ${seed}`, async () => {
      const random = new SimRandom(seed).fork(`apart ${tool.tool}`)
      for (let call = 0; call < CALLS_PER_SEED; call += 1) {
        const { files, args } = movableProject(random, tool.language)
        const absolute = args.map((arg) => arg.replace(/(?:@\/build\/)?\.\.\//, '@/'))
        await isMovedApart(
          tool,
          { files, args: call % 3 === 0 ? args : absolute },
          random.pick(NAMES),
          random.pick(NAMES),
        )
      }
    })
  }
  test(`nor do mapped directories, nested or apart: ${tool.tool}`, async (t) => {
    const mapped = ['src', 'include', 'build'].map((part) => `-ffile-prefix-map=@/${part}=/m/${part}`)
    const plain = { files: WITH_WARNINGS, args: ['-g', '-x', tool.language, ...mapped, ...APART], nestedIn: 'old' }
    assert.ok(await isMovedApart(tool, plain, 'a', 'longer'))
    let hits = 0
    for (const seed of seeds('1')) {
      const random = new SimRandom(seed).fork(`mapped ${tool.tool}`)
      for (let call = 0; call < CALLS_PER_SEED; call += 1) {
        const { files, args } = movableProject(random, tool.language)
        const maps = ['src', 'include', 'build'].flatMap((part) =>
          random.float() < 0.1
            ? []
            : `-f${random.pick(['file', 'file', 'file', 'debug'])}-prefix-map=@/${part}=${random.pick(['.', `/m/${part}`])}`,
        )
        const absolute = args.map((arg) => arg.replace(/(?:@\/build\/)?\.\.\//, '@/'))
        const added = [...random.pick(MAPPED_OPTIONS).split(' '), ...(call % 4 === 0 ? maps.reverse() : maps)]
        const project = { files, args: [...added, ...absolute], nestedIn: random.pick(['old', 'newer', 'none']) }
        if (await isMovedApart(tool, project, random.pick(NAMES), random.pick(NAMES))) hits += 1
      }
    }
    t.diagnostic(`${hits} results moved`)
  })
  if (tool.language !== 'c') continue

  test(`warnings and dependencies follow paths with spaces and accents: ${tool.tool}`, async () => {
    for (const [at, name] of NAMES.entries()) {
      assert.ok(await isMovedApart(tool, { files: WITH_WARNINGS, args: APART }, name, NAMES.at(at - 1) ?? ''), name)
    }
  })

  test(`a dependency whose path reaches the object does not move: ${tool.tool}`, async () => {
    for (const body of ['return sizeof __FILE__;', 'assert(0); return 1;']) {
      const files = { ...WITH_WARNINGS, 'include/dep.h': `static int g(void) { ${body} }\n` }
      assert.equal(await isMovedApart(tool, { files, args: APART }, 'é é', 'b'), false, body)
    }
    assert.equal(await isMovedApart(tool, { files: WITH_WARNINGS, args: ['-g', ...APART] }, 'a', 'b'), false)
  })
}

/** Whether a result is reused after the source, the headers and the build have each moved; asserts that it is right then. */
async function isMovedApart(
  tool: Tool,
  project: MovableProject & { readonly nestedIn?: string },
  oldName: string,
  newName: string,
): Promise<boolean> {
  const place = async (side: string, name: string) => {
    const copy = (part: string): string =>
      part === 'build' && side === project.nestedIn
        ? join(copy('src'), 'src/out')
        : join(scratch, `${part}-${side}`, name)
    for (const part of ['src', 'include', 'build']) write(copy(part), project)
    const args = project.args.map((arg) => arg.replace(/@(?=\/(src|include))/, (_, part: string) => copy(part)))
    const call = [copy('build'), tool, { ...project, args }] as const
    const found = await scanned(...call)
    const compileFacts = found?.tree.compileFacts
    return {
      compileFacts,
      layout: found && compileFacts && layoutOf(found.action, compileFacts),
      compile: () => compiledIn(...call),
    }
  }
  const [before, now] = [await place('old', oldName), await place('newer', newName)]
  if (!before.layout || !now.layout || before.layout.digest !== now.layout.digest) return false
  const made = before.compile()
  const brought = made && now.compileFacts && inLayout(made, before.layout, now.layout, now.compileFacts)
  if (brought === undefined) return false
  const expected = now.compile()
  assert.deepEqual(told(brought), expected && told(expected), JSON.stringify({ project, oldName, newName }))
  return true
}

/** Whether the result is good for both folders, where the second calls it `object`; asserts that it is right then. */
async function isMovedRight(
  tool: Tool,
  project: MovableProject,
  { from, to, object }: { readonly from: string; readonly to: string; readonly object: string },
): Promise<boolean> {
  for (const folder of [from, to]) write(folder, project)
  const there = { ...project, args: [...project.args.slice(0, -1), object] }
  const [before, now] = [await packed(from, tool, project), await packed(to, tool, there)]
  if (before === undefined || now === undefined || before.key !== now.key) return false
  const made = compiledIn(from, tool, project)
  const brought = made && fromStoredForm(now.location, now.outputs, toStoredForm(before.location, made))
  if (brought === undefined) return false
  const expected = compiledIn(to, tool, there)
  const hint = `${tool.tool} ${there.args.join(' ')}\n${JSON.stringify(project.files, undefined, 1)}`
  assert.deepEqual(told(brought), expected && told(expected), hint)
  return true
}

function write(folder: string, { files }: MovableProject): void {
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(join(folder, 'build'), { recursive: true })
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), text)
  }
}

function told({ outputs, stdout, stderr }: CompileResult) {
  const texts = new Map([...loaded(outputs)].map(([name, bytes]) => [name, Buffer.from(bytes).toString('latin1')]))
  return { texts, stdout: Buffer.from(stdout).toString(), stderr: Buffer.from(stderr).toString() }
}

/** What the compiler itself gives; undefined where it fails. */
function compiledIn(folder: string, { tool }: Tool, { args }: MovableProject): CompileResult | undefined {
  const cwd = join(folder, 'build')
  const words = args.map((word) => word.replaceAll('@', folder))
  const { status, stdout, stderr } = spawnSync(tool, words, { cwd, env: { PATH: '/usr/bin:/bin', LC_ALL: 'C' } })
  const object = words.at(-1) ?? ''
  const names = [object, 'out.d', object.replace(/o$/, 'dwo')].filter((name) =>
    existsSync(name.startsWith('/') ? name : join(cwd, name)),
  )
  const outputs = new Map(names.map((name) => [name, readFileSync(name.startsWith('/') ? name : join(cwd, name))]))
  return status === 0 ? { outputs, stdout, stderr } : undefined
}

/** The key of the call, and where its result may go; undefined where no folder's is good for another. */
async function packed(folder: string, tool: Tool, project: MovableProject, way = strictWay) {
  const { tree, action } = (await scanned(folder, tool, project, way)) ?? {}
  const location = action && locationOf(action)
  return tree && action && location && { key: actionKey(action), location, outputs: tree.request.outputs }
}

async function scanned(folder: string, { tool, family }: Tool, { args }: MovableProject, way = strictWay) {
  const cwd = join(folder, 'build')
  const words = args.map((word) => word.replaceAll('@', folder))
  const compiler = `/usr/bin/${tool}`
  const invocation = parseInvocation({ family, tool, args: words, cwd, env: new Map() }, disk)
  if (invocation.kind === 'local') return undefined
  const toolchain = {
    id: sha256(tool) as ToolchainId,
    family,
    version: VERSIONS.get(tool) ?? '',
    target: 'x',
    driver: realpathSync(compiler),
  }
  const hello = { compiler, cwd }
  const tree = await way.pack({ hello, invocation, toolchain, env: new Map(), shippedEnv: [], movable: true })
  const action = tree && actionOf(tree, { now: 0, wallTime: 0 })
  return tree && action && { tree, action }
}

function toStoredForm(location: ProjectLocation | undefined, result: CompileResult): CompileResult {
  return relocatedForm(location, []).toStored(result) ?? assert.fail('not stored')
}

function fromStoredForm(location: ProjectLocation | undefined, outputs: readonly string[], result: CompileResult) {
  return relocatedForm(location, outputs).fromStored(result)
}
