import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, realpathSync, rmSync, statSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { after, test } from 'node:test'
import { systemClock as clock } from '../../../src/base/clock.ts'
import { systemSyncFiles } from '../../../src/base/files/system-sync-files.ts'
import { silentLog } from '../../../src/base/log.ts'
import { momentOf } from '../../../src/cache/cacheable.ts'
import { callOf } from '../../../src/execution/calls/call.ts'
import { PathTable } from '../../../src/inputs/path-table.ts'
import { disk } from '../../../src/inputs/reads.ts'
import { Queries } from '../../../src/toolchain/queries.ts'
import { toolchainProcesses as processes } from '../../../src/toolchain/toolchain-process.ts'
import { ToolchainRegistry } from '../../../src/toolchain/toolchain-registry.ts'
import { TreePacker } from '../../../src/tools/cc/plans/tree-packer.ts'
import { createTreeBuilder } from '../../../src/tools/cc/trees/tree-builder.ts'
import { planSource } from '../../../src/tools/clang-tidy/source-plan.ts'
import type { TidyComponents } from '../../../src/tools/clang-tidy/tidy-queries.ts'
import { kindOf } from '../../../src/tools/registry.ts'
import { isHarmless } from '../oracle/harmless-files.ts'
import { tracedFiles, withoutLinks } from '../oracle/traced-files.ts'
import { ALL_VERSIONS, CONFIG, writeFile, writeProject } from './project.ts'

const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-tidy-traced-')))
const table = new PathTable({ files: systemSyncFiles(), clock })
const toolchains = new ToolchainRegistry(
  { kindOf, clock, log: silentLog },
  { cacheFile: join(root, 'toolchains.json') },
)
const components = {
  clock,
  table,
  files: disk,
  toolchains,
  peers: () => [{ id: 'container', announcement: {} }],
  processes,
  queries: new Queries({ clock }),
  scratchFolder: root,
  treePacker: new TreePacker({
    clock,
    trees: createTreeBuilder({ clock, table, processes, mayBeShown: () => true }),
    takesTrees: () => false,
    precompiled: { marked: async (tree) => tree, markedInTime: async (tree) => tree, sourceOf: async () => undefined },
  }),
} as unknown as TidyComponents

after(async () => {
  await toolchains.stop()
  rmSync(root, { recursive: true, force: true })
})

/** The tool looks at these by itself before every call, and runs the call untouched if one of them matters. */
const CHECKED_BY_TOOL = /\/compile_commands\.json$|\/compile_flags\.txt$|\/build\/[^/]+\.model$|\/bin\/[^/]+\.cfg$/
const skip = spawnSync('strace', ['-qq', '-o', '/dev/null', 'true']).status !== 0 && 'strace does not work here'

for (const name of ALL_VERSIONS) {
  test(`with all checks, ${name} touches no file that its action does not account for`, { skip }, async () => {
    const project = join(root, name, 'sources/project')
    writeProject(project)
    writeFile(project, 'include/.clang-tidy', 'InheritParentConfig: true\n')
    const compiler = `/usr/bin/${name}`
    for (const [cwd = '', ...rest] of [...callsIn(join(root, name), project), ...removingCalls(compiler, project)]) {
      const args = ['--checks=*', '--header-filter=.*', ...rest]
      const hello = {
        type: 'hello',
        version: 1,
        tool: name,
        compiler,
        args,
        cwd,
        env: [],
        umask: 0,
        fileView: '',
      } as const
      const call = callOf({ ...hello, stderrIsTerminal: false, announcesPlace: false }, momentOf(clock))
      const planned = await planSource(components, call)
      assert.ok(planned.kind === 'action' && planned.action.inputs?.kind === 'tree', JSON.stringify(planned))
      const { tree } = planned.action.inputs
      assert.ok('revision' in (planned.action.identity?.description ?? {}), 'no result of 0.4.0 has its key')
      assert.equal(planned.policy.localReason, 'no-tidy-peers', 'its only peer takes no input trees')
      const toolchain = (await toolchains.byDriver(compiler)) ?? assert.fail(name)
      const known = new Set([...tree.files.map(({ path }) => path), ...toolchains.partsOf(toolchain).map(withoutLinks)])
      const isAbsent = (path: string): boolean =>
        tree.absent.includes(path) || (path !== '/' && isAbsent(dirname(path)))
      const touched = await tracedFiles([compiler, ...args], { cwd, env: {}, log: join(root, 'trace') })
      assert.ok(touched?.some(({ path }) => path.endsWith('/.clang-tidy')))
      const unaccounted = touched?.filter((file) => {
        const { path, use } = file
        if (known.has(path) || isAbsent(path) || isHarmless(file) || CHECKED_BY_TOOL.test(path)) return false
        return use === 'listed' || !statSync(path, { throwIfNoEntry: false })?.isDirectory()
      })
      assert.deepEqual([...new Set(unaccounted?.map(({ use, path }) => `${use} ${path}`))], [], rest.join(' '))
    }
  })
}

/** Each call is its directory and its arguments. The last ones have a tree each for the call, the database and the compile. */
function callsIn(top: string, project: string): readonly (readonly string[])[] {
  const file = '../../../sources/project/src/one.cpp'
  const entry = { directory: join(top, 'linked'), file: join(project, 'src/one.cpp') }
  writeFile(
    top,
    'data/base/compile_commands.json',
    JSON.stringify([{ ...entry, command: `c++ -Dlower=1 @flags -c ${entry.file}` }]),
  )
  writeFile(top, 'objects/debug/build/flags', '-I../../../sources/project/include')
  symlinkSync('objects/debug/build', entry.directory)
  for (const folder of ['work', 'work/in/build', 'objects', 'data'])
    writeFile(top, `${folder}/.clang-tidy`, 'InheritParentConfig: true\n')
  const [build, elsewhere] = [join(project, 'build'), join(top, 'work/in/build')]
  return [
    [build, '-p=.', '../src/plain.c'],
    [build, '../src/two.cpp', '--', '-I../include'],
    [elsewhere, `-p=${top}/data/base`, entry.file],
    [elsewhere, file, '--', `-I${project}/include`],
  ]
}

/** A call that reads another header because of `RemovedArgs`, if this clang-tidy has that key. */
function removingCalls(tidy: string, project: string): readonly (readonly string[])[] {
  if (!spawnSync(tidy, ['--help']).stdout.includes('RemovedArgs')) return []
  writeFile(project, 'stubs/.clang-tidy', `${CONFIG}RemovedArgs: ['-I../include']\n`)
  writeFile(project, 'stubs/shared.h', '')
  writeFile(project, 'stubs/user.cpp', '#include <shared.h>\n')
  return [[join(project, 'build'), '../stubs/user.cpp', '--', '-I../include', '-I../stubs']]
}
