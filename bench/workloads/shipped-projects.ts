import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { describeResult } from '../../test/lab/command.ts'
import { copyTree, debianSource } from '../../test/lan/builds/debian-source.ts'
import { redis as olderRedis } from '../../test/lan/builds/projects.ts'
import type { ShippedProject } from '../main-suites/main-suite.ts'

/** Builds with `-O3 -flto=auto`, and bundles jemalloc, lua and hiredis. `make clean` leaves those libraries alone. */
export const redis: ShippedProject = {
  name: 'redis',
  packages: { 'g++': 'g++', 'pkg-config': 'pkg-config', git: 'git' },
  fetch: asClone(fromDebian13('redis', '8.0.2')),
  compiles: 215,
  programs: ['src/redis-server', 'src/redis-cli', 'src/redis-benchmark'],
  prove: olderRedis.prove,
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
  name: 'curl',
  packages: { '/usr/include/openssl/ssl.h': 'libssl-dev', perl: 'perl' },
  fetch: fromDebian13('curl', '8.14.1'),
  configure: ['./configure', '--with-openssl', '--without-libpsl'],
  compiles: 390,
  programs: ['src/.libs/curl', 'lib/.libs/libcurl.so'],
  prove: printsVersion('src/curl', '--version', 'curl 8.14.1'),
}

/** A smaller project that still has enough sources for twelve cores. */
export const tmux: ShippedProject = {
  name: 'tmux',
  packages: {
    '/usr/include/event2/event.h': 'libevent-dev',
    '/usr/include/ncurses.h': 'libncurses-dev',
    bison: 'bison',
  },
  fetch: fromDebian13('tmux', '3.5'),
  configure: ['./configure'],
  compiles: 145,
  programs: ['tmux'],
  prove: printsVersion('tmux', '-V', 'tmux 3.5'),
}

function fromDebian13(name: string, version: string): ShippedProject['fetch'] {
  return async (tree) => copyTree(await debianSource(name, version, 'trixie'), tree)
}

/**
 * Makes the tree a git repository, as a clone is. Outside of one, redis' `git diff -- ../src ../deps` compares these two
 * directories, which takes seconds and gives every build another `release.h`.
 */
function asClone(fetch: ShippedProject['fetch']): ShippedProject['fetch'] {
  return async (tree) => {
    await fetch(tree)
    // Fixed, because the commit's ID ends up in the programs.
    const who = { NAME: 'benchmark', EMAIL: 'benchmark@example.invalid', DATE: '1700000000 +0000' }
    const variables = Object.entries(who).flatMap(([name, value]) =>
      ['AUTHOR', 'COMMITTER'].map((role) => [`GIT_${role}_${name}`, value]),
    )
    const env = { PATH: process.env['PATH'], ...Object.fromEntries(variables) }
    for (const args of [['init'], ['add', '--all'], ['commit', '--message', 'Import']])
      execFileSync('git', args, { cwd: tree, env, stdio: 'ignore' })
  }
}

function printsVersion(program: string, option: string, version: string): ShippedProject['prove'] {
  return async (host, tree) => {
    const result = await host.run([join(tree, program), option])
    assert.ok(result.stdout.startsWith(version), describeResult(result))
  }
}
