import { existsSync, globSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { mustRun } from '../../test/lab/command.ts'
import { cacheFolder } from '../../test/lan/builds/debian-source.ts'

/** The versions of a project, which are built one after the other in one directory. */
export interface History {
  readonly name: string
  readonly isCxx: boolean
  readonly options: string
  /** The last `count` changes, and the version before them. Each function writes one version, and touches only what differs. */
  versions(folder: string, count: number): Promise<readonly (() => Promise<unknown>)[]>
  sources(folder: string): readonly string[]
}

interface Repository {
  readonly name: string
  readonly url: string
  readonly last: string
  /** Only commits that touch these count. */
  readonly paths: readonly string[]
  readonly sources: string
  readonly options: string
}

const CLONE_MAX_MS = 600_000

function historyOf({ name, url, last, paths, sources, options }: Repository): History {
  return {
    name,
    options,
    isCxx: sources.endsWith('.cc'),
    sources: (cwd) => globSync(sources, { cwd }),
    async versions(cwd, count) {
      const clone = join(cacheFolder(), `${name}.git`)
      if (!existsSync(clone))
        await mustRun(['git', 'clone', '--quiet', '--bare', url, clone], { timeoutMs: CLONE_MAX_MS })
      await mustRun(['git', 'clone', '--quiet', '--shared', '--no-checkout', clone, cwd])
      const log = ['git', 'log', '--first-parent', '--format=%H', `-${count + 1}`, last, '--', ...paths]
      const commits = (await mustRun(log, { cwd })).trim().split('\n').reverse()
      return commits.map((commit) => () => mustRun(['git', 'checkout', '--quiet', '--force', commit], { cwd }))
    },
  }
}

const LIBUV_ON_LINUX =
  'async,core,dl,fs,getaddrinfo,getnameinfo,linux,loop-watcher,loop,pipe,poll,process,procfs-exepath,proctitle,random-devurandom,random-getrandom,random-sysctl-linux,signal,stream,tcp,thread,tty,udp'

export const HISTORIES: readonly History[] = [
  historyOf({
    name: 'libuv',
    url: 'https://github.com/libuv/libuv',
    last: '5c835737a164b853ab290ba3aa33ae3a5be6e898',
    paths: ['src', 'include'],
    sources: `src/{*,unix/{${LIBUV_ON_LINUX}}}.c`,
    options: '-Iinclude -Isrc -D_GNU_SOURCE -D_FILE_OFFSET_BITS=64',
  }),
  historyOf({
    name: 'Lua',
    url: 'https://github.com/lua/lua',
    last: 'febad3d2559631411aaa9916597617ed5a76a185',
    paths: ['*.c', '*.h'],
    sources: 'l*.c',
    options: '-std=c99 -DLUA_USE_LINUX',
  }),
  historyOf({
    name: 'double-conversion',
    url: 'https://github.com/google/double-conversion',
    last: '68baaf3a69d9d590a934c5e1e193429aee9fd680',
    paths: ['double-conversion', 'src'],
    sources: '{double-conversion,src}/*.cc',
    options: '-I.',
  }),
]

export const COMMENTED_SOURCES = 300

/** Generated sources with a common header, in which one word of a comment changes. */
export const commentInHeader: History = {
  name: `a comment in the header of ${COMMENTED_SOURCES} C++ sources`,
  isCxx: true,
  options: '-std=c++17',
  sources: (cwd) => globSync('*.cc', { cwd }),
  async versions(folder) {
    const header = (word: string) =>
      `#include <string>\n#include <vector>\n/** ${word} the names. */\nstd::vector<std::string> names();\n`
    mkdirSync(folder, { recursive: true })
    for (let at = 0; at < COMMENTED_SOURCES; at += 1)
      writeFileSync(
        join(folder, `s${at}.cc`),
        `#include "names.h"\nbool has${at}() { return names().size() > ${at}; }\n`,
      )
    return ['Retruns', 'Returns'].map((word) => async () => writeFileSync(join(folder, 'names.h'), header(word)))
  },
}
