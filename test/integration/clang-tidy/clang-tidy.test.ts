import assert from 'node:assert/strict'
import { appendFileSync, existsSync, mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { runCommand } from '../../lab/command.ts'
import { toolchainsFetched } from '../../lab/nodes.ts'
import { PAUSE, pausedBuild } from '../ahead/paused-build.ts'
import { machineEnvironment, type OracleMesh, startOracleMesh } from '../oracle/oracle-mesh.ts'
import { CONFIG, VERSIONS, writeDatabase, writeFile, writeProject } from './project.ts'

const BIN = join(import.meta.dirname, '../../../bin')
const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-tidy-')))
let mesh: OracleMesh
let builds = 0

before(async () => {
  mesh = await startOracleMesh('trees')
})
after(async () => {
  await mesh?.stop()
  rmSync(root, { recursive: true, force: true })
})

function newProject(): string {
  const cwd = mkdtempSync(join(root, 'project-'))
  writeProject(cwd)
  return cwd
}

/** What a shell command prints and writes. */
async function outcomeOf(command: readonly string[], cwd: string, env: Record<string, string>) {
  const fixes = join(cwd, 'fixes.yaml')
  rmSync(fixes, { force: true })
  const all = { ...machineEnvironment(), PWD: cwd, USER: 'ada', TERM: 'xterm', ...env }
  const { exitCode, stdout, stderr } = await runCommand(command, { cwd, env: all })
  return { exitCode, stdout, stderr, fixes: existsSync(fixes) && readFileSync(fixes, 'utf8') }
}

/**
 * Runs a shell command with and without hgbuild, and checks that both end alike, and where the jobs ran. If a peer is
 * expected, an idle local core may not take the job.
 */
async function expectAlike(cwd: string, script: string, places: readonly string[], env: Record<string, string> = {}) {
  builds += 1
  const build = `tidy-${builds}`
  const options = places.includes('worker') ? ['--no-fallback'] : []
  const plain = await outcomeOf(['sh', '-c', script], cwd, env)
  const command = [join(BIN, 'hgbuild'), ...options, 'sh', '-c', script]
  assert.deepEqual(await outcomeOf(command, cwd, { ...env, ...mesh.env, HG_BUILD: build }), plain, script)
  const jobs = (await mesh.jobsOf(build)).filter(({ subject }) => subject.includes('clang-tidy'))
  const found = jobs.map(({ peer, cache, reason }) => peer ?? (cache === null ? reason : 'cache'))
  assert.deepEqual(found.toSorted(), places.toSorted(), script)
  return plain
}

for (const tidy of VERSIONS) {
  suite(tidy, () => {
    const one = `${tidy} -p build src/one.cpp`

    test('the worker has it', async () => {
      const check = (flag: string) =>
        outcomeOf([join(BIN, 'hgbuild'), flag, tidy, 'src/clean.cpp', '--'], newProject(), mesh.env)
      await check('--no-cache')
      await toolchainsFetched(mesh)
      assert.equal((await check('--no-fallback')).exitCode, 0)
    })

    test('a source is checked on a peer, and then comes from the cache, fixes included', async () => {
      const cwd = newProject()
      const { stdout } = await expectAlike(cwd, one, ['worker'])
      assert.match(stdout, /analyzed\.h.*use 'using'.*Division by zero/s)
      const { fixes } = await expectAlike(cwd, `${one} --export-fixes fixes.yaml`, ['cache'])
      assert.match(String(fixes), /TODO.+ada/)
      await expectAlike(cwd, `${one} 2>&1`, ['cache'])
      assert.equal((await expectAlike(cwd, `${one} >/dev/full 2>&1 || echo failed`, ['cache'])).stdout, 'failed\n')
      await expectAlike(cwd, `cd build && ${tidy} ../src/plain.c -p .`, ['worker'])
      const why = await runCommand([join(BIN, 'hg'), 'why', 'src/one.cpp'], {
        cwd,
        env: { ...machineEnvironment(), ...mesh.env },
      })
      assert.match(why.stdout, /^src\/one\.cpp \(clang-tidy\) was not checked: .*cache/)
    })

    test('it may be called by its path', async () => {
      const path = realpathSync(`/usr/bin/${tidy}`)
      const env = { ...mesh.env, HG_BUILD: `by-path-${tidy}` }
      await outcomeOf([join(BIN, 'hgbuild'), '--no-fallback', path, '-p=build', 'src/one.cpp'], newProject(), env)
      const job = (await mesh.jobsOf(env.HG_BUILD))[0]
      assert.equal(job?.peer, 'worker')
    })

    test('a repeated call in a script prints nothing of its own', async () => {
      const cwd = newProject()
      const command = one.split(' ')
      const plain = await outcomeOf(command, cwd, {})
      for (const _ of [1, 2, 3])
        assert.deepEqual(await outcomeOf([join(BIN, 'hgbuild'), ...command], cwd, mesh.env), plain)
    })

    test('findings that fail the call are cached', async () => {
      const cwd = newProject()
      const strict = `${one} --warnings-as-errors='*' 2>&1`
      assert.equal((await expectAlike(cwd, strict, ['worker'])).exitCode, 1)
      await expectAlike(cwd, strict, ['cache'])
    })

    test('flags may follow `--`, also as CMake passes them', async () => {
      const cwd = newProject()
      await expectAlike(cwd, `${tidy} src/two.cpp -- -Iinclude`, ['worker'])
      const compile = '/usr/bin/c++ -Iinclude -MD -MT x.o -MF x.d -o x.o -c src/two.cpp'
      await expectAlike(cwd, `${tidy} --extra-arg-before=--driver-mode=g++ src/two.cpp -- ${compile}`, ['worker'])
    })

    test('no edit leaves a stale result', async () => {
      const cwd = newProject()
      const command = `${one} --export-fixes=fixes.yaml`
      const edit = (name: string, from: string, to: string) =>
        writeFile(cwd, name, readFileSync(join(cwd, name), 'utf8').replace(from, to))
      const edits = {
        'a comment': () => edit('src/one.cpp', 'NOLINT', 'nolint'),
        'a header': () => appendFileSync(join(cwd, 'include/shared.h'), 'typedef int Added;\n'),
        'a header of the analyzer': () => edit('include/analyzed.h', 'Analyzed', 'Renamed'),
        'a configuration beside a header': () => writeFile(cwd, 'include/.clang-tidy', "Checks: '-*'\n"),
        'the database': () => writeDatabase(cwd, '-DMORE'),
        'extra arguments': () => writeFile(cwd, '.clang-tidy', `${CONFIG}ExtraArgs: ['-include', 'extra.h']\n`),
        'a header that they name': () => edit('include/extra.h', 'Extra', 'Other'),
        'the removal of a configuration': () => rmSync(join(cwd, 'include/.clang-tidy')),
      }
      let last = await expectAlike(cwd, command, ['worker'])
      for (const [what, change] of Object.entries(edits)) {
        change()
        const next = await expectAlike(cwd, command, ['worker'])
        assert.notEqual(next.stdout, last.stdout, `${what} changes the findings`)
        last = next
      }
      await expectAlike(cwd, command, ['worker'], { USER: 'grace' })
      writeFile(cwd, 'build/compile_flags.txt', '-Iinclude\n')
      await expectAlike(cwd, command, ['no-database-entry'])
    })

    test('the configuration is the one above the path in the database', async () => {
      const cwd = newProject()
      const entry = { directory: join(cwd, 'build'), file: '../src/clean.cpp', command: 'c++ -c ../src/clean.cpp' }
      writeFile(cwd, 'other/compile_commands.json', JSON.stringify([entry]))
      writeFile(cwd, 'src/.clang-tidy', `${CONFIG}ExtraArgs: ['-include', '${cwd}/include/extra.h']\n`)
      symlinkSync('../src/clean.cpp', join(cwd, 'other/clean.cpp'))
      const command = `${tidy} -p other other/clean.cpp`
      assert.match((await expectAlike(cwd, command, ['worker'])).stdout, /Extra/)
      writeFile(cwd, 'include/extra.h', 'typedef int Other;\n')
      assert.match((await expectAlike(cwd, command, ['worker'])).stdout, /Other/)
    })

    test("the working directory's configuration and an entry's response file are inputs", async () => {
      const cwd = newProject()
      const command = `cd other && ${tidy} -p ../build ${cwd}/src/one.cpp`
      writeFile(cwd, 'other/.clang-tidy', "Checks: '-*,misc-static-assert'\n")
      writeFile(cwd, 'build/flags', '')
      writeDatabase(cwd, '@flags')
      await expectAlike(cwd, command, ['worker'])
      rmSync(join(cwd, 'other/.clang-tidy'))
      await expectAlike(cwd, command, ['worker'])
      writeFile(cwd, 'build/flags', '-DMORE')
      assert.match((await expectAlike(cwd, command, ['worker'])).stdout, /More/)
    })

    test('several sources are split, and a repeated finding is printed once', async () => {
      const cwd = newProject()
      const several = `${tidy} -p build src/clean.cpp ./src/two.cpp src/one.cpp --export-fixes=fixes.yaml`
      const { stdout } = await expectAlike(cwd, `${several} 2>&1`, ['worker', 'worker', 'worker'])
      assert.equal(stdout.match(/shared\.h.*use nullptr/g)?.length, 1)
      await expectAlike(cwd, several, ['cache', 'cache', 'cache'])
      await expectAlike(cwd, `${several} -quiet --use-color -warnings-as-errors='modern*'`, [
        'worker',
        'worker',
        'worker',
      ])
    })

    test('a header without an entry is checked locally, and the sources beside it are cached', async () => {
      const cwd = newProject()
      const env = { HG_REMOTE: 'off' }
      const call = `${tidy} -p build --header-filter=none --export-fixes=fixes.yaml`
      const { stdout } = await expectAlike(
        cwd,
        `${call} src/two.cpp include/shared.h`,
        ['remote-off', 'no-database-entry'],
        env,
      )
      assert.match(stdout, /shared\.h.*use nullptr/)
      await expectAlike(cwd, `${call} include/shared.h src/two.cpp`, ['cache', 'no-database-entry'], env)
    })

    test('sources are merged if their fixes differ, unless one process would drop other fixes', async () => {
      const cwd = mkdtempSync(join(root, 'größe-'))
      const checks = '-*,bugprone-reserved-identifier,modernize-use-trailing-return-type'
      const call = `${tidy} -checks='${checks}' -header-filter=. a.cpp b.cpp --export-fixes=fixes.yaml -- -I${cwd}`
      const write = (header: string, source: string) => {
        writeFile(cwd, 'name.h', `struct _Name {};\n${header}`)
        writeFile(cwd, 'a.cpp', '#include <name.h>\n_Name a;\n')
        writeFile(cwd, 'b.cpp', `#include <name.h>\n${source}`)
      }
      write('', '_Name b;\n')
      await expectAlike(cwd, call, ['worker', 'worker'])
      write('_Name shared();\n', 'int b();\n')
      await expectAlike(cwd, call, ['worker', 'worker'])
      // Checked alone, b.cpp loses the fix of `b` to a rename that one process never keeps.
      write('_Name other();\n', '_Name b();\n')
      await expectAlike(cwd, call, ['remote-off', 'remote-off', 'several-sources'], { HG_REMOTE: 'off' })
    })

    test('sources are merged only if they have the same checks', async () => {
      const cwd = newProject()
      writeFile(cwd, 'other/.clang-tidy', CONFIG.replace('modernize-use-nullptr,', ''))
      writeFile(cwd, 'other/last.cpp', 'typedef int Last;\n')
      await expectAlike(cwd, `${tidy} src/two.cpp other/last.cpp -- -Iinclude`, ['several-sources'])
    })

    test('findings are coloured at a terminal', async () => {
      const { stdout } = await expectAlike(newProject(), `script -qec '${one} src/two.cpp' /dev/null`, [
        'worker',
        'worker',
      ])
      assert.ok(stdout.includes('\x1b['))
    })

    test('a compile error is reported by the local clang-tidy, and cached unless a header is missing', async () => {
      const cwd = newProject()
      const broken = `${tidy} -p build src/broken.cpp 2>&1`
      const env = { HG_REMOTE: 'off' }
      assert.equal((await expectAlike(cwd, broken, ['remote-off'], env)).exitCode, 1)
      await expectAlike(cwd, broken, ['remote-off'], env)
      writeFile(cwd, 'src/absent.h', '#error not yet\n')
      await expectAlike(cwd, broken, ['remote-off'], env)
      await expectAlike(cwd, broken, ['cache'], env)
      await expectAlike(cwd, `${broken} src/clean.cpp`, ['cache', 'remote-off', 'several-sources'], env)
      writeFile(cwd, 'src/absent.h', '')
      assert.equal((await expectAlike(cwd, broken, ['worker'])).exitCode, 0)
    })

    test('a crash is not cached', async () => {
      const cwd = newProject()
      writeFile(cwd, 'src/clean.cpp', '#pragma clang __debug crash\n')
      const crash = `${tidy} -p build src/clean.cpp >/dev/null 2>&1; test $? -gt 128`
      for (const _ of [1, 2]) await expectAlike(cwd, crash, ['remote-off', 'no-report'], { HG_REMOTE: 'off' })
    })

    test('a local-only project stays on this machine, and is cached there', async () => {
      const cwd = newProject()
      writeFile(cwd, 'include/.hybridgrid-local-only', '')
      await expectAlike(cwd, one, ['local-only'])
      await expectAlike(cwd, one, ['cache'])
    })

    test('what is not understood runs untouched', async () => {
      const cwd = newProject()
      const fix = `cp src/one.cpp old; ${one} --fix --header-filter=none; cat src/one.cpp; cp old src/one.cpp`
      await expectAlike(cwd, fix, ['unknown-option'])
      await expectAlike(cwd, `${one} --load=absent.so`, ['plugin'])
      await expectAlike(cwd, `${tidy} -p build include/shared.h`, ['no-database-entry'])
      await expectAlike(cwd, `${one} --config='{'`, ['tidy-config'])
      await expectAlike(cwd, `${one} --extra-arg=-fplugin=absent.so`, ['plugin'])
      writeFile(cwd, 'build/divide.model', '')
      await expectAlike(cwd, one, ['extra-input'])
    })
  })
}

suite('programs that call clang-tidy', { skip: !VERSIONS.includes('clang-tidy-19') && 'needs clang-tidy-19' }, () => {
  const names = ['a', 'b', 'c', 'd', 'e', 'f']
  const cwd = join(root, 'cmake')
  const run = (command: readonly string[], env: Record<string, string> = {}) => outcomeOf(command, cwd, env)
  const ours = (HG_BUILD: string, command: readonly string[]) =>
    run([join(BIN, 'hgbuild'), '--no-fallback', ...command], { ...mesh.env, HG_BUILD })
  const checked = async (build: string) => {
    const jobs = (await mesh.jobsOf(build)).filter(({ subject }) => subject.endsWith('(clang-tidy)'))
    assert.equal(jobs.length, names.length)
    return jobs
  }

  before(async () => {
    for (const name of names) writeFile(cwd, `${name}.c`, `int ${name}(int x) { if (x) return 1; return 0; }\n`)
    writeFile(cwd, '.clang-tidy', "Checks: '-*,readability-braces-around-statements'\n")
    const library = `add_library(all_of_them OBJECT ${names.map((name) => `${name}.c`).join(' ')})`
    writeFile(cwd, 'CMakeLists.txt', `cmake_minimum_required(VERSION 3.16)\nproject(p C)\n${library}\n`)
    const options = ['-DCMAKE_C_CLANG_TIDY=/usr/bin/clang-tidy-19', '-DCMAKE_EXPORT_COMPILE_COMMANDS=ON']
    assert.equal((await run(['cmake', '-B', 'build', ...options])).exitCode, 0)
  })

  test('a build with CMAKE_C_CLANG_TIDY has its sources checked on a peer', async () => {
    const build = ['cmake', '--build', 'build', '--clean-first']
    const plain = await run(build)
    assert.match(plain.stderr, /should be inside braces/)
    assert.deepEqual(await ours('cmake', build), plain)
    assert.deepEqual(new Set((await checked('cmake')).map(({ peer }) => peer)), new Set(['worker']))
  })

  test('run-clang-tidy has its sources checked on a peer, and then finds them in the cache', async () => {
    const command = ['run-clang-tidy-19', '-clang-tidy-binary=clang-tidy-19', '-p', 'build', '-j1']
    // It takes the sources in a random order, and prints their numbers and times.
    const lines = ({ stdout }: { stdout: string }) =>
      stdout
        .replace(/^\[.*s\] /gm, '')
        .split('\n')
        .sort()
    const plain = lines(await run(command))
    assert.deepEqual(lines(await ours('first', command)), plain)
    assert.deepEqual(new Set((await checked('first')).map(({ peer }) => peer)), new Set(['worker']))
    assert.deepEqual(lines(await ours('again', command)), plain)
    assert.ok((await checked('again')).every(({ cache }) => cache !== null))
  })

  test('after two calls, the other sources of the database are checked before the script asks for them', async () => {
    const calls = names.map((name) => `clang-tidy-19 -p build -extra-arg=-DGUESSED ./${name}.c`)
    const command = [join(BIN, 'hgbuild'), '--no-fallback', 'sh', '-ec', calls.toSpliced(2, 0, PAUSE).join('\n')]
    const { ending, used } = await pausedBuild(command, {
      cwd,
      env: { ...machineEnvironment(), ...mesh.env },
      guesses: 1,
    })
    assert.equal(ending.exitCode, 0, ending.stderr)
    assert.notEqual(used, 0)
  })
})
