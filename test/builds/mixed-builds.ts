import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describeResult } from '../lab/command.ts'
import { compilerSeen } from '../lab/compiler-seen.ts'
import { DebianHost } from '../lab/debian-host.ts'
import { createLab } from '../lab/lab.ts'
import { launchNode } from '../lab/mesh.ts'
import { programsMissing } from '../lab/support.ts'
import { copyTree, debianSource } from '../lan/builds/debian-source.ts'
import { debianMachinesMissing } from '../setup/debian-machines.ts'
import type { FullBuild } from './full-builds.ts'

/** A project that two builds of one clang version compile together. Its objects equal no plain build's, so its own tests judge them. */
export interface MixedBuild extends Pick<FullBuild, 'source' | 'steps'> {
  /** Other projects that Debian has removed from its source, by the folder that they belong in. */
  readonly bundled?: Readonly<Record<string, FullBuild['source']>>
  /** The objects that are counted by compiler. */
  readonly objects: string
  /** A shell command that runs some of its tests, and what it prints if all have run and passed. */
  readonly tests: readonly [command: string, passed: RegExp]
}

const CURL_LIBRARY_TESTS = [500, 501, 508, 509, 510, 511, 513, 514, 515, 516]
const CURL_TESTS = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, ...CURL_LIBRARY_TESTS]
const REDIS_UNITS = ['type/string', 'type/incr', 'type/hash', 'type/set', 'keyspace', 'protocol', 'bitfield', 'multi']

export const MIXED_BUILDS: Readonly<Record<string, MixedBuild>> = {
  'curl-compatible': {
    source: ['curl', '7.88.1'],
    steps: [
      ['./configure', '--without-ssl', '--disable-shared', '--disable-manual', 'CC=clang-19'],
      ['make', '-j4'],
      ['make', '-j4', '-C', 'tests/server'],
      ['make', '-j4', '-C', 'tests/libtest', ...CURL_LIBRARY_TESTS.map((number) => `lib${number}`)],
    ],
    objects: 'lib/**/*.o',
    tests: [
      `cd tests && ./runtests.pl -n -s ${CURL_TESTS.join(' ')}`,
      new RegExp(`^TESTDONE: ${CURL_TESTS.length} tests out of ${CURL_TESTS.length} reported OK.*`, 'm'),
    ],
  },
  'redis-compatible': {
    source: ['redis', '7.0.15'],
    steps: [['make', '-j4', 'CC=clang-19', 'MALLOC=libc']],
    objects: 'src/*.o',
    tests: [
      `./runtest --clients 2 ${REDIS_UNITS.map((unit) => `--single unit/${unit}`).join(' ')}`,
      /All tests passed without errors/,
    ],
  },
  'yaml-cpp-compatible': {
    source: ['yaml-cpp', '0.7'],
    bundled: { 'test/gtest-1.10.0': ['googletest', '1.12'] },
    steps: [
      // Without optimization, so that the linker has to merge both compilers' copies of every template.
      [
        'cmake',
        '-S',
        '.',
        '-B',
        'build',
        '-G',
        'Ninja',
        '-DCMAKE_C_COMPILER=clang-19',
        '-DCMAKE_CXX_COMPILER=clang++-19',
      ],
      ['ninja', '-C', 'build', '-j4', 'yaml-cpp-tests'],
    ],
    objects: 'build/**/*.dir/**/*.o',
    tests: ['build/test/yaml-cpp-tests --gtest_brief=1', /^\[ {2}PASSED {2}\] [1-9]\d* tests/m],
  },
}

const PROJECT = join(import.meta.dirname, '../..')
const START_MAX_MS = 120_000
const STEP_MAX_MS = 1_200_000
/** Of the objects, each compiler must have made at least this share. */
const SHARE_MIN = 0.1

/** Why they cannot run here; false if they can. */
export function mixedBuildsMissing(): string | false {
  return programsMissing('clang-19') || debianMachinesMissing()
}

/** Builds a project with this machine's clang 19 and a peer that has Debian 13's, runs its tests, and returns a report. Rejects if it fails. */
export async function buildMixed({ source, bundled = {}, steps, objects, tests }: MixedBuild): Promise<string> {
  const [command, passed] = tests
  const pristine = await debianSource(...source)
  const lab = createLab({ hosts: 3 })
  try {
    const [client, alike] = [lab.host(1), lab.host(3)]
    launchNode(client)
    launchNode(alike, '--slots', '1') // It comes first, and would otherwise take every compile.
    const timeoutMs = (steps.length + 1) * STEP_MAX_MS
    const other = await DebianHost.boot(lab.host(2), { machine: 'amd64', program: PROJECT, timeoutMs })
    other.startNode('other')
    await compilerSeen(client, 'other', 'clang 19', START_MAX_MS)
    await compilerSeen(client, alike.name, 'clang 19', START_MAX_MS)
    const cwd = join(client.folder, 'project')
    await copyTree(pristine, cwd)
    for (const [folder, other] of Object.entries(bundled))
      await copyTree(await debianSource(...other), join(cwd, folder))
    const run = async (argv: readonly string[]) => {
      const result = await client.run(argv, { cwd, timeoutMs: STEP_MAX_MS, stderr: 'pipe' })
      if (result.exitCode !== 0) throw new Error(describeResult(result))
      return result
    }
    const lines: string[] = []
    for (const step of steps) {
      const { stderr } = await run(['hgbuild', '--compatible', ...step])
      lines.push(...stderr.split('\n').filter((line) => line.startsWith('hybridgrid: ')))
    }
    const made = globSync(objects, { cwd }).map((name) => readFileSync(join(cwd, name)))
    // An object names its compiler as the first line of `--version` does, with the package's revision.
    const versions = [await run(['clang-19', '--version']), await other.run('clang-19 --version')]
    const makers = versions.map(({ stdout }) => stdout.split('\n')[0] ?? '')
    if (makers[0] === makers[1]) throw new Error(`this machine has the peer's build of clang: ${makers[0]}`)
    const counts = makers.map((maker) => made.filter((bytes) => bytes.includes(maker)).length)
    lines.push(`${objects}: ${makers.map((maker, at) => `${counts[at]} by ${maker}`).join(', ')}`)
    if (Math.min(...counts) <= SHARE_MIN * made.length) throw new Error(`the build is no mix:\n${lines.join('\n')}`)
    const tested = await run(['sh', '-c', command])
    const [verdict] = passed.exec(tested.stdout) ?? []
    if (verdict === undefined) throw new Error(describeResult(tested))
    return [...lines, verdict].join('\n  ')
  } finally {
    lab.destroy()
  }
}
