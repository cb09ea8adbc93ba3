import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isWholeInterface } from '../../../../../src/toolchain/formats/outputs.ts'
import { isMapFile, moduleFiles } from '../../../../../src/tools/cc/calls/module-map.ts'
import { parseInvocation } from '../../../../../src/tools/cc/calls/parse-invocation.ts'
import { directImports, interfaceSources } from '../../../../../src/tools/cc/includes/module-inputs.ts'
import { SimRandom } from '../../../../sim/random.ts'
import { treeBench } from '../trees/tree-rig.ts'
import { astFile } from './ast-file.ts'

const MAP = '$root .\na a.gcm\na:p p.gcm\n'
const ARGS = ['-fmodules-ts', '-fmodule-mapper=map', '-c', 'm.cc']

function filesOf(source: string, map = MAP) {
  return moduleFiles(Buffer.from(map), () => Buffer.from(source))
}

function compiled(...lines: readonly string[]): string {
  return ['', 'repository: ', ...lines, ''].join('\0')
}

test('only interfaces and partitions write a compiled interface', () => {
  for (const [source, exported] of [
    ['module;\nexport module a;\nmodule :private;', 'a.gcm'],
    ['\uFEFFexport mod\\\r\nule a;\r\n', 'a.gcm'],
    ['module a:p;', 'p.gcm'],
    ['module a;', undefined],
    ['// export module a;\nmodule->run();', undefined],
  ] as const) {
    const importable = ['a.gcm', 'p.gcm'].filter((path) => path !== exported)
    assert.deepEqual(filesOf(source), { exported, importable }, source)
  }
})

test('unclear declarations and maps are refused', () => {
  for (const source of ['export /*\n*/ module a;', 'export module NAME;', 'export module a;\nmodule a:p;'])
    assert.equal(filesOf(source), undefined, source)
  for (const map of ['a a.gcm\n', '$root out\n', '$root .\n./x.h x.gcm\n', '$root .\na a.gcm', `${MAP}a b.gcm\n`])
    assert.equal(filesOf('', map), undefined, map)
  assert.deepEqual(['out/map', '|run', '=socket', '<>', 'host:1', 'map?part', ''].filter(isMapFile), ['out/map'])
})

test('an interface that imports a header unit or embeds a file has unknown inputs', () => {
  for (const line of ['import: ./x.h ,/x.h.gcm', '.incbin "data"'])
    assert.equal(directImports(Buffer.from(compiled(line))), undefined, line)
})

test('a tree has indirect imports, and ends when a header unit appears', async () => {
  const bench = treeBench({
    '/ws/m.cc': '#include <x.h>\nimport b;\n',
    '/usr/include/x.h': '',
    '/ws/map': '$root .\nb b.gcm\n',
    '/ws/b.gcm': compiled('export: a a.gcm'),
    '/ws/a.gcm': compiled(),
  })
  const { tree } = await bench.tree(...ARGS)
  assert.deepEqual(
    tree.files.map(({ path }) => path),
    ['/ws/m.cc', '/usr/include/x.h', '/ws/map', '/ws/b.gcm', '/ws/a.gcm'],
  )
  bench.files.write('/ws/usr/include/x.h.gcm', '')
  assert.deepEqual(await bench.build(...ARGS), { kind: 'unfit', why: 'modules' })
})

test("clang's interface names its sources, unless it refers to a compiled file by path", () => {
  const sources = ['/ws/a.cppm', `/ws/${'é'.repeat(40)}.h`]
  assert.deepEqual(interfaceSources(astFile(sources, [1, 1, 77, 1, 98])), sources)
  assert.equal(interfaceSources(astFile(sources, [1, 1, 77, 1, 98, 1, 0, 77, 1, 99])), undefined)
  assert.equal(interfaceSources(astFile(['a.cppm'])), undefined)
})

test("a truncated interface of clang's is refused, and a damaged one never throws", () => {
  const whole = astFile(['/ws/a.cppm', '/ws/a.h'], [1, 1, 77, 1, 98])
  for (let length = 0; length < whole.length; length += 1)
    assert.equal(isWholeInterface(whole.subarray(0, length)), false, `${length} bytes`)
  for (let seed = 1; seed <= 300; seed += 1) {
    const random = new SimRandom(seed)
    const damaged = whole.map((byte, at) => (at >= 4 && random.float() < 0.03 ? random.integer(0, 255) : byte))
    assert.ok(
      (interfaceSources(damaged) ?? []).every((path) => path.startsWith('/')),
      `seed ${seed}`,
    )
  }
})

test("a tree has the sources of clang's interfaces, unless one makes the assembler read a file", async () => {
  const bench = treeBench({ '/ws/m.cc': 'import a;\n', '/ws/a.cppm': 'export module a;\n', '/ws/a.h': '' })
  bench.world.family = 'clang'
  bench.files.write('/ws/a.pcm', astFile(['/ws/a.cppm', '/ws/a.h']))
  const args = ['-fmodule-file=a=a.pcm', '-c', 'm.cc']
  assert.deepEqual(
    (await bench.tree(...args)).tree.files.map(({ path }) => path),
    ['/ws/m.cc', '/ws/a.pcm', '/ws/a.cppm', '/ws/a.h'],
  )
  bench.files.write('/ws/a.h', 'inline void f() { asm(".incbin \\"data\\""); }\n')
  assert.deepEqual(await bench.build(...args), { kind: 'unfit', why: 'modules' })
})

test("gcc's scan is cached with all its outputs, unless a mapper may tell it more", () => {
  const scan = '-E a.cc -MD -MF a.d -fmodules-ts -fdeps-file=a.ddi -fdeps-target=a.o -fdeps-format=p1689r5 -o a.i'
  const outputsOf = (line: string, env = new Map<string, string>()) => {
    const files = { read: () => undefined, mayBeReplaced: () => true, exists: () => false }
    const parsed = parseInvocation({ family: 'gcc', tool: 'g++', args: line.split(' '), cwd: '/ws', env }, files)
    const call = parsed.kind === 'local' ? parsed.localOnly : undefined
    return call && [call.output, call.dependency?.path, ...call.extraOutputs]
  }
  assert.deepEqual(outputsOf(scan), ['a.i', 'a.d', 'a.ddi'])
  for (const more of ['-fmodule-mapper=map', '-M', '-fdeps-file=b.ddi'])
    assert.equal(outputsOf(`${scan} ${more}`), undefined, more)
  assert.equal(outputsOf(scan, new Map([['CXX_MODULE_MAPPER', 'map']])), undefined)
})
