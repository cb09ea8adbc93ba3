import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { mappedName } from '../../../src/tools/cc/sharing/setup.ts'
import { missingPrograms } from '../../setup/install-packages.ts'
import { type Checkout, linesBelow, startColleagues } from './colleagues.ts'

const SOURCES = {
  '~/deps/include/twice.h': 'inline int twice(int n) {\n  return 2 * n; // in the dependency\n}\n',
  'src/main.cpp':
    '#include <assert.h>\n#include <twice.h>\nint main(int count, char **) {\n  assert(count > 0); // in the checkout\n  return twice(count) - 2;\n}\n',
}

const CMAKE = {
  file: 'CMakeLists.txt',
  text: `cmake_minimum_required(VERSION 3.16)\nproject(p CXX)\n#PASTE\nfind_path(DEP twice.h)\ninclude_directories(\${DEP} \${CMAKE_BINARY_DIR})\nadd_executable(app src/main.cpp)\n`,
  configure: 'cmake -G Ninja -B $B -DCMAKE_BUILD_TYPE=Debug -DCMAKE_PREFIX_PATH=$HOME/deps',
  build: 'ninja -C $B',
  share: 'hg cache share',
}
const MESON = {
  file: 'meson.build',
  text: "project('p', 'cpp')\n#PASTE\nexecutable('app', 'src/main.cpp')\n",
  configure: 'meson setup $B -Dcpp_args=-I$HOME/deps/include',
  build: 'ninja -C $B',
  share: 'hg cache share $B --dependency ~/deps',
}
const MAKE = {
  file: 'Makefile',
  text: 'CXXFLAGS = -g -I$(HOME)/deps/include\n$B/app: src/main.o\n\t$(CXX) $< -o $@\n#PASTE\n',
  configure: 'mkdir $B',
  build: 'make',
  share: 'cd src; hg cache share --dependency ~/deps',
}
const CLEAN = 'find . -name "*.o" -delete'
const DIGESTS = 'find . -name "main*.o" | xargs sha256sum $B/app'

const missing = missingPrograms({
  cmake: 'cmake',
  meson: 'meson',
  ninja: 'ninja-build',
  'clang-19': 'clang-19',
  'llvm-cov-19': 'llvm-19',
  gcovr: 'gcovr',
  gdb: 'gdb',
  lldb: 'lldb',
})

suite('a team that follows `hg cache share`', {
  skip: missing.length > 0 && `needs ${missing.join(', ')}`,
}, () => {
  let team: Awaited<ReturnType<typeof startColleagues>>
  before(async () => {
    team = await startColleagues()
  })
  after(() => team?.stop())

  for (const [{ file, text, configure, build, share }, compiler] of [
    [CMAKE, 'g++'],
    [CMAKE, 'clang++-19'],
    [MESON, 'g++'],
    [MAKE, 'g++'],
  ] as const) {
    test(`shares a debug build of a ${file} with ${compiler}, and can set breakpoints`, async () => {
      const [first, second] = team.checkOut()
      const rebuild = (user: Checkout) => user.run(`${CLEAN}; hgbuild ${build}; hg cache flush`)
      for (const user of [first, second]) {
        user.write({ ...SOURCES, [file]: text })
        await user.run(`CXX=${compiler} ${configure}`)
      }
      assert.doesNotMatch(await rebuild(first), /cache share/)
      assert.match(await rebuild(second), /1 compile: .*\nhybridgrid: .*other directories.* cache share/)

      const lines = linesBelow('Once for the team', await first.run(share))
      for (const user of [first, second]) user.write({ [file]: text.replace('#PASTE', () => lines) })
      await rebuild(first)
      const summary = await rebuild(second)
      const why = await second.run('hg why src/main.cpp')
      assert.match(summary, /1 compile: 1 cached/, why)
      assert.doesNotMatch(summary, /cache share/)

      const printed = await second.run(share)
      assert.match(printed, /has the settings for the team/)
      await assertBreakpoints(second, printed)
      assert.equal(await second.run(DIGESTS), await second.run(`${CLEAN}; ${build} >/dev/null; ${DIGESTS}`))
    })
  }

  for (const { file, text, configure, build, share } of [CMAKE, MESON]) {
    test(`with a ${file}, a source that begins like the build directory keeps its name`, async () => {
      const [user] = team.checkOut()
      const project = text.replace('src/main.cpp', 'buildinfo.cpp')
      user.write({ ...SOURCES, 'buildinfo.cpp': SOURCES['src/main.cpp'], [file]: project })
      const lines = linesBelow('Once for the team', await user.run(`${configure}; ${share}`))
      user.write({ [file]: project.replace('#PASTE', () => lines) })
      assert.doesNotMatch(await user.run(`${build} >/dev/null; strings $B/app`), /_buildinfo/)
    })
  }

  test('make shares the results of a checkout behind a link', async () => {
    const [first, second] = team.checkOut()
    for (const user of [first, second]) user.write({ ...SOURCES, Makefile: MAKE.text, 'build/keep': '' })
    const lines = linesBelow('Once for the team', await first.run(MAKE.share))
    for (const user of [first, second]) user.write({ Makefile: MAKE.text.replace('#PASTE', () => lines) })
    await first.run('hgbuild make src/main.o; hg cache flush')
    const linked = 'ln -sfn "$(pwd -P)" ~/link; cd ~/link'
    assert.match(await second.run(`${linked}; hgbuild make src/main.o`), /1 compile: 1 cached/)
    await second.run(`${linked}; mv src/main.o cached; make src/main.o; cmp cached src/main.o`)
  })

  test('a checkout whose path recurs inside its files’ names is shared, as /src/src is', async () => {
    const [first, second] = team.checkOut()
    const source = `inner${first.root}/main.cpp`
    const project = CMAKE.text.replace('src/main.cpp', source)
    for (const user of [first, second])
      user.write({ ...SOURCES, [source]: SOURCES['src/main.cpp'], [CMAKE.file]: project })
    const lines = linesBelow('Once for the team', await first.run(CMAKE.share))
    for (const user of [first, second]) {
      user.write({ [CMAKE.file]: project.replace('#PASTE', () => lines) })
      await user.run(CMAKE.configure)
    }
    await first.run(`hgbuild ${CMAKE.build}; hg cache flush`)
    assert.match(await second.run(`hgbuild ${CMAKE.build}`), /1 compile: 1 cached/)
    assert.equal(await second.run(DIGESTS), await second.run(`${CLEAN}; ${CMAKE.build} >/dev/null; ${DIGESTS}`))
  })

  for (const [{ file, text, configure, build, share }, forConfigure, forBuild] of [
    [CMAKE, '-DCMAKE_PROJECT_INCLUDE=$HOME/maps', ''],
    [MAKE, '', '-f Makefile -f ~/maps'],
  ] as const) {
    test(`shares a debug build without a change to its ${file}`, async () => {
      const [first, second] = team.checkOut()
      // No earlier test has this object.
      const files = { ...SOURCES, 'src/main.cpp': `int in${file.length};\n${SOURCES['src/main.cpp']}`, [file]: text }
      for (const user of [first, second]) user.write(files)
      const printed = await first.run(share)
      assert.ok(printed.includes(`${forConfigure}${forBuild}`.replace(/(?:\$HOME|~)\/maps/, 'FILE')), printed)
      const run = (user: Checkout) => {
        user.write({ '~/maps': linesBelow('Once for the team', printed) })
        return user.run(`${configure} ${forConfigure}; hgbuild ${build} ${forBuild}; hg cache flush`)
      }
      assert.doesNotMatch(await run(first), /1 cached/)
      assert.match(await run(second), /1 compile: 1 cached/)
    })
  }

  test('shares a debug build without a change to its meson.build', async () => {
    const [first, second] = team.checkOut()
    const run = async (user: Checkout) => {
      user.write({ ...SOURCES, 'src/main.cpp': `int unedited;\n${SOURCES['src/main.cpp']}`, [MESON.file]: MESON.text })
      const printed = await user.run(`cp -r . ../clone; cd ../clone; ${MESON.configure}; ${MESON.share}`)
      const flags = /-Dc_args and -Dcpp_args: (.*)/.exec(printed)?.[1]
      assert.ok(flags, printed)
      return user.run(`cd ../clone; rm -r $B; ${MESON.configure}" ${flags}"; hgbuild ${MESON.build}; hg cache flush`)
    }
    assert.doesNotMatch(await run(first), /1 cached/)
    assert.match(await run(second), /1 compile: 1 cached/)
  })

  for (const [compiler, options, report] of [
    ['g++', '--coverage', './app; gcov -t $(find . -name "main*.gcda")'],
    ['g++', '--coverage', './app; gcovr -r .. --html-details page.html .; cat page.main*.html'],
    [
      'clang++-19',
      '-fprofile-instr-generate -fcoverage-mapping',
      './app; llvm-profdata-19 merge default.profraw -o all; llvm-cov-19 show app -instr-profile all',
    ],
  ] as const) {
    test(`${/gcovr|llvm-cov|gcov/.exec(report)} still finds the sources`, async () => {
      const [user] = team.checkOut()
      user.write({ ...SOURCES, [CMAKE.file]: CMAKE.text })
      const lines = linesBelow('Once for the team', await user.run(CMAKE.share))
      user.write({ [CMAKE.file]: CMAKE.text.replace('#PASTE', () => lines) })
      await user.run(`CXX=${compiler} CXXFLAGS='${options}' ${CMAKE.configure}; hgbuild ${CMAKE.build}`)
      assert.match(await user.run(`cd $B; ${report}`), /in the checkout/)
    })
  }

  test('a checkout at the top level gets a name that does not contain its path', () => {
    assert.deepEqual(['/src', '/home/src'].map(mappedName), ['/mapped/project-src', '/mapped/src'])
  })

  test('a worktree gets the name of its main checkout', async () => {
    const [user] = team.checkOut()
    user.write({ Makefile: 'all:\n' })
    await user.run('git init -q; git add Makefile; git -c user.name=a -c user.email=a@example.com commit -qm a')
    const nameAfter = async (script: string) =>
      /\/mapped\/[\w-]+/.exec(await user.run(`${script}; hg cache share`))?.[0]
    const main = await nameAfter('true')
    assert.ok(main)
    assert.equal(await nameAfter('git worktree add -q ../other-tree; cd ../other-tree'), main)
  })

  test('lldb accepts its lines before the first build', async () => {
    const [user] = team.checkOut()
    user.write({ [CMAKE.file]: CMAKE.text })
    const printed = await user.run('hg cache share')
    assert.match(printed, /lldb has no line for \S+\/build;/)
    user.write({ '~/lldb-lines': linesBelow('For lldb', printed) })
    await user.run('lldb -b -s ~/lldb-lines')
  })
})

/** The debuggers start in an unrelated directory. Neither needs the right to trace a process. */
async function assertBreakpoints({ root, home, run, write }: Checkout, printed: string): Promise<void> {
  const places = [`${root}/src/main.cpp:4`, `${home}/deps/include/twice.h:2`]
  const gdb = `cd /; gdb -batch ${places.map((place) => `-ex 'break ${place}' -ex 'list ${place}'`).join(' ')} ${root}/$B/app`
  const lldb = `cd /; lldb -b -s ~/lldb-lines ${places.map((place) => `-o 'b ${place}'`).join(' ')} -o 'list main' -o 'list twice' ${root}/$B/app`
  assert.doesNotMatch(await run(`${gdb} || true`), /Breakpoint \d at/)
  const [forGdb, forLldb] = [linesBelow('For gdb', printed), linesBelow('For lldb', printed)]
  write({ '~/.gdbinit': forGdb, '~/lldb-lines': forLldb })
  assert.match(await run(gdb), /Breakpoint 1 at.*in the checkout.*Breakpoint 2 at.*in the dependency/s)
  assert.match(await run(lldb), /Breakpoint 1: where.*Breakpoint 2: where.*in the checkout.*in the dependency/s)

  const launch = `{${linesBelow('For VS Code with gdb', printed)},${linesBelow('For VS Code with CodeLLDB', printed)}}`
  assert.deepEqual(JSON.parse(launch), {
    setupCommands: forGdb
      .trim()
      .split('\n')
      .map((text) => ({ text })),
    initCommands: forLldb.trim().split('\n'),
  })
}
