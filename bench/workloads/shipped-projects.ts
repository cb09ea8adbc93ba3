import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { describeResult } from '../../test/lab/command.ts'
import { copyTree, debianSource } from '../../test/lan/builds/debian-source.ts'
import type { ShippedProject } from '../main-suites/main-suite.ts'

/** Builds with `-O3 -flto=auto`, and bundles jemalloc, lua and hiredis. `make clean` leaves those libraries alone. */
export const redis: ShippedProject = {
  ...asClone(fromDebian('redis', '8.0.2', 'trixie')),
  packages: { 'g++': 'g++', 'pkg-config': 'pkg-config', git: 'git', tclsh: 'tcl' },
  compiles: 215,
  programs: ['src/redis-server', 'src/redis-cli', 'src/redis-benchmark'],
  prove: passes('./runtest --clients 1 --tags -slow --single unit/type/incr --single unit/keyspace'),
  rebuilds: {
    compiles: 105,
    withoutLinks: ['REDIS_LD=:', 'REDIS_INSTALL=:'],
    edit: {
      file: 'src/t_string.c',
      from: 'void strlenCommand(client *c) {\n',
      to: 'void strlenCommand(client *c) {\n    serverLog(LL_DEBUG,"STRLEN with %d arguments",c->argc);\n',
    },
  },
}

/** Builds with libtool, which compiles each source of the library twice. */
export const curl: ShippedProject = {
  ...fromDebian('curl', '8.14.1', 'trixie'),
  packages: { '/usr/include/openssl/ssl.h': 'libssl-dev', perl: 'perl' },
  configure: ['./configure', '--with-openssl', '--without-libpsl'],
  compiles: 390,
  programs: ['src/.libs/curl', 'lib/.libs/libcurl.so'],
  prove: passes('make -j2 -C tests/server CFLAGS=-O0 && cd tests && make configurehelp.pm && ./runtests.pl -n 1 to 10'),
}

/** Generates headers with an interpreter that it builds first, and gives each extension module options of its own. */
export const cpython: ShippedProject = {
  ...fromDebian('python3.13', '3.13', 'trixie'),
  packages: { 'pkg-config': 'pkg-config' },
  configure: ['./configure'],
  compiles: 330,
  programs: ['python', 'Modules/*.so'],
  prove: passes(
    './python -c "import _decimal, _json" && ./python -m test test_grammar test_dict test_struct test_types',
  ),
}

/** C++ with CMake's Makefiles, which run a sub-make for each target and call the compiler by its full path. */
export const yamlCpp: ShippedProject = {
  ...fromDebian('yaml-cpp', '0.7'),
  packages: { cmake: 'cmake', 'g++': 'g++' },
  configure: ['cmake', '-G', 'Unix Makefiles', '-DCMAKE_BUILD_TYPE=Release', '-DYAML_CPP_BUILD_TESTS=OFF', '.'],
  compiles: 34,
  programs: ['util/parse', 'util/read', 'util/sandbox'],
  prove: async (host, tree) => {
    const result = await host.run(['sh', '-c', 'echo "hosts: [h1, h2]" | "$0"', join(tree, 'util/parse')])
    assert.equal(result.stdout, 'hosts: [h1, h2]\n', describeResult(result))
  },
}

/** The same with CMake's generator for ninja. */
export const yamlCppWithNinja: ShippedProject = {
  ...yamlCpp,
  packages: { ...yamlCpp.packages, ninja: 'ninja-build' },
  configure: [
    'cmake',
    '-GNinja',
    '-DCMAKE_CXX_COMPILER=g++',
    '-DCMAKE_BUILD_TYPE=Release',
    '-DYAML_CPP_BUILD_TESTS=OFF',
    '.',
  ],
  buildTool: 'ninja',
  setLauncher: (launcher) => ['cmake', `-DCMAKE_CXX_COMPILER_LAUNCHER=${launcher}`, '.'],
}

const USES_ABSEIL = '#include "absl/strings/str_cat.h"\nint main() { return absl::StrCat(1, "a") != "1a"; }'

/** Many small static libraries of C++, whose sources include large headers. */
export const abseil: ShippedProject = {
  ...yamlCppWithNinja,
  ...fromDebian('abseil', '20220623'),
  configure: ['cmake', '-GNinja', '-DCMAKE_CXX_COMPILER=g++', '-DCMAKE_BUILD_TYPE=Release', '.'],
  compiles: 120,
  programs: ['absl/*/*.a'],
  prove: passes(
    `echo '${USES_ABSEIL}' | g++ -I. -xc++ - -xnone -Wl,--start-group absl/*/*.a -Wl,--end-group && ./a.out`,
  ),
}

/** Has a handwritten makefile with suffix rules. */
export const less: ShippedProject = {
  ...fromDebian('less', '668', 'trixie'),
  packages: { '/usr/include/ncurses.h': 'libncurses-dev' },
  configure: ['./configure'],
  compiles: 38,
  programs: ['less'],
  prove: passes('./less --version'),
}

type Source = Pick<ShippedProject, 'name' | 'version' | 'fetch'>

function fromDebian(name: string, version: string, suite?: string): Source {
  return { name, version, fetch: async (tree) => copyTree(await debianSource(name, version, suite), tree) }
}

/**
 * Makes the tree a git repository, as a clone is. Outside of one, redis' `git diff -- ../src ../deps` compares these two
 * directories, which takes seconds and gives every build another `release.h`.
 */
function asClone(source: Source): Source {
  const fetch = async (tree: string) => {
    await source.fetch(tree)
    // Fixed, because the commit's ID ends up in the programs.
    const who = { NAME: 'benchmark', EMAIL: 'benchmark@example.invalid', DATE: '1700000000 +0000' }
    const variables = Object.entries(who).flatMap(([name, value]) =>
      ['AUTHOR', 'COMMITTER'].map((role) => [`GIT_${role}_${name}`, value]),
    )
    const env = { PATH: process.env['PATH'], ...Object.fromEntries(variables) }
    for (const args of [['init'], ['add', '--all'], ['commit', '--message', 'Import']])
      execFileSync('git', args, { cwd: tree, env, stdio: 'ignore' })
  }
  return { ...source, fetch }
}

/** A shell command that must succeed in the source tree. */
function passes(command: string): ShippedProject['prove'] {
  return async (host, tree) => {
    const result = await host.run(['sh', '-c', `cd "$0" && ${command}`, tree], { timeoutMs: 120_000 })
    assert.equal(result.exitCode, 0, describeResult(result))
  }
}
