import assert from 'node:assert/strict'
import { test } from 'node:test'
import { preprocessedFiles } from '../../../../src/action/line-markers.ts'
import { systemClock } from '../../../../src/base/clock.ts'
import { NO_PATHS } from '../../../../src/cache/inputs/input-check.ts'
import { callOf } from '../../../../src/execution/calls/call.ts'
import type { CalledWith } from '../../../../src/execution/calls/job-log.ts'
import {
  listedMarkerFiles,
  MARKER_NAME,
  misspeltMarkers,
  resemblesMarker,
} from '../../../../src/execution/privacy/marker.ts'
import { Privacy } from '../../../../src/execution/privacy/privacy.ts'
import { PathTable } from '../../../../src/inputs/path-table.ts'
import { createCompileAhead } from '../../../../src/look-ahead/ahead/compile-ahead.ts'
import type { PastCompile } from '../../../../src/look-ahead/ahead/past-compile.ts'
import { planGuess } from '../../../../src/look-ahead/speculation/early-compile.ts'
import { destinationsOfGuess } from '../../../../src/look-ahead/speculation/guess-privacy.ts'
import { agentBench, COMPILE, compiled, PI, preprocessed } from '../../agent/agent-rig.ts'
import { FakeLauncher } from '../../agent/fake-launcher.ts'
import { MemoryFiles } from '../../base/memory-files.ts'
import { aheadBench, endedCompile, PROJECT } from '../../look-ahead/ahead/ahead-rig.ts'
import { treeBench } from '../../tools/cc/trees/tree-rig.ts'
import { REQUEST, shipmentOf } from '../../worker/worker-rig.ts'
import { openMesh } from './open-mesh.ts'

const SECRET = '/home/ada/secret'
const POSIX = { skip: process.platform === 'win32' && 'its paths are POSIX paths' }

function markedBench(world: Parameters<typeof agentBench>[0] = {}) {
  const agent = agentBench({ compileOn: () => assert.fail('it was sent'), ...world })
  agent.treeFiles.write(`${SECRET}/${MARKER_NAME}`, '')
  const called: CalledWith[] = []
  agent.jobs.subscribe((_record, call) => called.push(call))
  return { ...agent, called }
}

const TREE = {
  request: REQUEST,
  shipment: shipmentOf({ [`${PROJECT}/main.c`]: 'int a;', [`${SECRET}/include/deep/x.h`]: 'int b;' }),
  clocks: { usesDate: false, usesTime: false, usesTimestamp: false },
  inputs: () => NO_PATHS,
  pathStates: () => [],
  distributable: true,
}

for (const [line, isPrivate] of [
  ['../secret/src/a.o -o program', true],
  [`-L${SECRET} -lx a.o`, true],
  [`-isystem ${SECRET} --unknown -c a.c`, true],
  [`-DDATA="${SECRET}/data" --unknown -c a.c`, true],
  [`@${SECRET}/flags`, true],
  [`a.o -o${SECRET}/program`, true],
  ['../secret-not/a.o -I/home/ada -o program', false],
] as const) {
  test(`gcc ${line} is ${isPrivate ? 'hidden from' : 'shown to'} peers`, POSIX, async () => {
    const { serve, called } = markedBench()
    await serve(new FakeLauncher(line.split(' ')))
    assert.equal(called[0]?.isPrivate, isPrivate)
  })
}

test('a marker holds from the next compile on, until it is removed', POSIX, async () => {
  const { serve, treeFiles, ended } = agentBench({ tree: TREE, compileOn: async () => compiled() })
  await serve(new FakeLauncher(COMPILE))
  treeFiles.write(`${SECRET}/${MARKER_NAME}`, '')
  await serve(new FakeLauncher(COMPILE))
  treeFiles.remove(`${SECRET}/${MARKER_NAME}`)
  await serve(new FakeLauncher(COMPILE))
  const places = ended.map(({ place }) => (place.at === 'local' ? place.reason : place.at))
  assert.deepEqual(places, ['peer', 'local-only', 'peer'])
})

test('a job that has waited is checked again, without relying on its scan', POSIX, async () => {
  const shipment = { ...TREE.shipment, lacked: () => true }
  const { serve, ended } = markedBench({ tree: { ...TREE, shipment } })
  await serve(new FakeLauncher(COMPILE))
  assert.deepEqual(ended[0]?.place, { at: 'local', reason: 'local-only' })
})

test('a listing proves that a directory has no marker only until the next search', POSIX, () => {
  const files = new MemoryFiles()
  files.write(`${SECRET}/a.c`, '')
  files.settle()
  const markers = listedMarkerFiles(new PathTable({ files, clock: { ...systemClock, wallTime: () => files.now } }))
  const searches = () => Array.from({ length: 20 }, () => markers.beginSearch?.()(SECRET))
  assert.equal(searches().at(-1), true)
  files.write(`${SECRET}/${MARKER_NAME}.txt`, '')
  assert.ok(!searches().includes(true))
  files.settle()
  assert.ok(!searches().includes(true))
})

test('a scan vouches that a directory has no marker only while that is so', async () => {
  const { files, tree } = treeBench({ '/ws/a.c': '#include "sdk/x.h"\n', '/ws/sdk/x.h': '', '/other/y.h': '' })
  const vouches = async (folder: string) => (await tree('-c', 'a.c')).lacked?.(folder, resemblesMarker)
  const answers = []
  for (let call = 0; call < 20; call += 1) answers.push([await vouches('/ws/sdk'), await vouches('/other')])
  assert.deepEqual(answers.at(-1), [true, false], 'only a directory that the scan checks')
  files.write(`/ws/sdk/${MARKER_NAME}`, '')
  assert.equal(await vouches('/ws/sdk'), false)
  files.settle()
  for (let call = 0; call < 20; call += 1) assert.equal(await vouches('/ws/sdk'), false)
})

test('preprocessed source that includes a marked header is not sent', POSIX, async () => {
  const { serve, ended, called } = markedBench()
  const stdout = Buffer.from('# 0 "<command-line>"\n# 1 "main.c"\n# 1 "../secret/x.h" 1\nint b;\n')
  await serve(new FakeLauncher(COMPILE, [], (child) => (child.argv.includes('-E') ? { stdout } : preprocessed(child))))
  assert.deepEqual(ended[0]?.place, { at: 'local', reason: 'local-only' })
  assert.equal(called[0]?.isPrivate, true)
})

test('a guess that reads a marked header has no destination', POSIX, async () => {
  const { components } = markedBench({ tree: TREE })
  const job = await planGuess(components, new FakeLauncher(COMPILE).hello, { cancelled: new AbortController().signal })
  assert.equal(destinationsOfGuess(components, job ?? assert.fail()), undefined)
})

test('nor does a compile on save reach its peer', POSIX, async () => {
  const { components } = markedBench({ tree: TREE })
  const lease = { to: 'peer', peer: PI, expectedMs: 100, release: () => undefined } as const
  const compile = createCompileAhead({ ...components, realPath: (path) => path })
  const pastCompile = { source: 'main.c', hello: new FakeLauncher(COMPILE).hello } as unknown as PastCompile
  const end = await compile(pastCompile, lease, new AbortController().signal, () => assert.fail('it was sent'))
  assert.deepEqual(end, { kind: 'nothing', costMs: 0, again: false })
})

test('line markers give back any name, however the compiler escapes it', () => {
  const bytes = Array.from({ length: 126 }, (_, at) => String.fromCharCode(at + 1))
  for (const name of [...bytes, 'é', '日本'].map((part) => `a${part}1.h`)) {
    const octal = [...Buffer.from(name)].map((byte) => `\\${byte.toString(8).padStart(3, '0')}`).join('')
    const quoted = name.replace(/["\\]/g, '\\$&').replace('\n', '\\n')
    for (const line of [`# 1 "${octal}" 1`, `#line 7 "${quoted}"\r`])
      assert.deepEqual(preprocessedFiles(Buffer.from(`int a;\n${line}\n`)), [name], JSON.stringify(line))
  }
})

test('--no-remote ends compiling ahead for all build directories of its project, until the next normal build', async () => {
  const { clock, ahead, build, save, compiled } = aheadBench({ compile: () => ({ ms: 5_000 }) })
  const buildIn = (cwd: string, source: string, headers: readonly string[]) => {
    const compile = endedCompile(clock, source, headers)
    ahead.ended({ ...compile, hello: { ...compile.hello, cwd } })
  }
  buildIn('/outside', 'b.c', ['x.h'])
  buildIn('/outside', '/outside/generated.c', [])
  buildIn('/home/ada/another', '/home/ada/another/c.c', [])
  await build(['a.c'], ['x.h'])
  save('a.c')
  await clock.run(2_000)
  ahead.keptLocal([PROJECT])
  for (const path of [`${PROJECT}/x.h`, '/outside/generated.c', '/home/ada/another/c.c']) ahead.saved(path)
  await clock.run(20_000)
  assert.deepEqual(compiled, ['a.c called off', 'c.c'])
  await build(['a.c'], ['x.h'])
  save('x.h')
  await clock.run(20_000)
  assert.deepEqual(compiled.slice(2), ['a.c'])
})

/** Decides about a compile in `cwd`, on a disk that has only these names, all in `SECRET`. */
function privacyWith(names: readonly string[]) {
  const privacy = new Privacy({
    ...openMesh(),
    files: {
      mayExist: (path) => names.some((name) => path === `${SECRET}/${name}`),
      realPath: (path) => path,
      namesIn: (folder) => (folder === SECRET ? names : []),
    },
  })
  const reasonIn = (cwd: string) =>
    privacy.ofJob({ call: callOf({ ...new FakeLauncher(COMPILE).hello, cwd }, { now: 0, wallTime: 0 }) })
  return { privacy, reasonIn }
}

test('a misspelt marker counts as a marker', POSIX, () => {
  const meant = [
    '.hybridgrid-local-only.txt',
    'hybridgrid-local-only',
    '.Hybridgrid_Local_Only.RTF',
    '.hybridgird-localonly',
  ]
  for (const name of meant) assert.equal(privacyWith([name]).reasonIn(`${SECRET}/src`), 'local-only', name)
  const others = ['hybridgrid', 'local-only', 'hybridgrid-local-only.md', 'hybridgrid_local_only.c', MARKER_NAME]
  assert.deepEqual(misspeltMarkers({ mayExist: () => false, realPath: String, namesIn: () => others }, SECRET), [])
})

test('a new misspelt marker holds from the next build on', POSIX, () => {
  const names: string[] = []
  const { privacy, reasonIn } = privacyWith(names)
  assert.equal(reasonIn(SECRET), undefined)
  names.push('.hybridgrid-localonly')
  privacy.buildBegins('next', [])
  assert.equal(reasonIn(SECRET), 'local-only')
})

test('a running build with --no-remote covers the calls in its directories that have lost its variables', POSIX, () => {
  const { privacy, reasonIn } = privacyWith([])
  privacy.buildBegins('private', [SECRET, '/'])
  assert.deepEqual([reasonIn(`${SECRET}/src`), reasonIn('/home/ada/open')], ['remote-off', undefined])
  privacy.buildEnded('private')
  assert.equal(reasonIn(SECRET), undefined)
})
