import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { describe, test } from 'node:test'
import { systemClock } from '../../../../../../src/base/clock.ts'
import { PathTable } from '../../../../../../src/inputs/path-table.ts'
import { readArchive } from '../../../../../../src/toolchain/formats/archive.ts'
import { Queries } from '../../../../../../src/toolchain/queries.ts'
import { hasHiddenInputs } from '../../../../../../src/tools/cc/links/hidden-inputs.ts'
import { objectTimes, withObjectTimes, withoutUuid } from '../../../../../../src/tools/cc/links/mach-o/debug-map.ts'
import { parseDependencyInfo } from '../../../../../../src/tools/cc/links/mach-o/dependency-info.ts'
import { parseLinkerCommand } from '../../../../../../src/tools/cc/links/mach-o/linker-command.ts'
import { LinkerVerdicts } from '../../../../../../src/tools/cc/links/mach-o/linker-verdicts.ts'
import { findMachOLink, type MachOLink } from '../../../../../../src/tools/cc/links/mach-o/mach-o-linkers.ts'
import { SimClock } from '../../../../../sim/clock.ts'
import { SimRandom } from '../../../../../sim/random.ts'

function forSeeds(check: (random: SimRandom, seed: string) => void): void {
  for (let seed = 1; seed <= 200; seed += 1) check(new SimRandom(seed), `seed ${seed}`)
}

function some<T>(random: SimRandom, max: number, draw: (at: number) => T): T[] {
  return Array.from({ length: random.integer(1, max) }, (_, at) => draw(at))
}

const nameOf = (random: SimRandom, at: number) =>
  `n${at}${some(random, 24, () => random.pick([...'ab ."$\\é@\x10'])).join('')}.o`

function damaged(random: SimRandom, bytes: Buffer): Buffer {
  const at = random.integer(0, bytes.length - 1)
  return random.float() < 0.2 ? bytes.subarray(0, at) : Buffer.from(bytes).fill(random.integer(0, 255), at, at + 1)
}

test("a linker's report is read back whatever its paths, and refused if it ends before the output", () =>
  forSeeds((random, seed) => {
    const [inputs = [], missing = []] = [0, 1].map(() => some(random, 5, (at) => nameOf(random, at)))
    const records = [...[...inputs, ...inputs].map((path) => `\x10${path}`), ...missing.map((path) => `\x11${path}`)]
    const bytes = Buffer.from(`${['\0ld64-956\n', ...records, '@app'].join('\0')}\0`)
    assert.deepEqual(parseDependencyInfo(bytes), { inputs, missing, outputs: ['app'] }, seed)
    assert.equal(parseDependencyInfo(bytes.subarray(0, random.integer(0, bytes.length - 1))), undefined, seed)
    assert.equal(parseDependencyInfo(Buffer.concat([bytes, Buffer.from('\x12x\0')])), undefined, seed)
    assert.doesNotThrow(() => parseDependencyInfo(damaged(random, bytes)), seed)
  }))

describe("a Mach-O linker's command", () => {
  const printed = (args: readonly string[]) =>
    `clang version 19\n ${['/bin/ld', ...args].map((arg) => `"${arg.replace(/["\\$]/g, '\\$&')}"`).join(' ')}\n`
  const USUAL = [
    '-demangle',
    '-lto_library /Xcode/libLTO.dylib',
    '-platform_version macos 15.0.0 15.5',
    '-mllvm -enable-linkonceodr-outlining',
    '-O3',
    '-rpath @loader_path/../lib',
    '-undefined dynamic_lookup',
  ].map((option) => option.split(' '))
  const UNKNOWN = [
    '-object_path_lto lto.o',
    '-oso_prefix .',
    '-map m',
    '-filelist f',
    '-r',
    '-random_uuid',
    '-ld_classic',
    '-lcrt1.o',
    '@more',
    '-e @more',
    '-mllvm -sample-profile-file=p',
    '-dependency_info d',
    '-o second',
  ].map((option) => option.split(' '))

  test('yields its files among any known options, and is refused with any other', () =>
    forSeeds((random, seed) => {
      const files = some(random, 5, (at) => nameOf(random, at))
      const groups = [['-o', 'app'], ...files.flatMap((file) => [random.pick(USUAL), [file]])]
      const command = parseLinkerCommand(printed(groups.flat()))
      assert.deepEqual(typeof command === 'object' && [command.output, command.files], ['app', files], seed)
      const spoiled = groups.toSpliced(random.integer(0, groups.length), 0, random.pick(UNKNOWN))
      assert.equal(typeof parseLinkerCommand(printed(spoiled.flat())), 'string', seed)
    }))

  test('names the places of its libraries, in the SDK too', () => {
    const command = parseLinkerCommand(printed('-syslibroot /SDK -o app -L/opt -Lown -weak-lz -framework F'.split(' ')))
    assert.ok(typeof command === 'object')
    for (const path of ['/opt/libz.a', '/SDK/opt/libz.dylib', 'own/libz.so', '/SDK/usr/lib/libz.tbd'])
      assert.ok(command.candidates.includes(path), path)
    assert.ok(command.candidates.includes('/SDK/System/Library/Frameworks/F.framework/F.tbd'))
  })

  test('is refused if dsymutil or lipo follows it', () => {
    assert.equal(typeof parseLinkerCommand(`${printed(['-o', 'app'])} "/bin/dsymutil" "app"\n`), 'string')
  })

  test('is refused with a variable that makes the linker write a log or other bytes', async () => {
    const files = { lstat: () => undefined, stat: () => undefined, read: () => undefined, list: () => undefined }
    const components = {
      table: new PathTable({ files, clock: systemClock }),
      processes: { ask: async () => undefined },
      queries: new Queries({ clock: systemClock }),
    }
    for (const name of ['LD_TRACE_FILE', 'RC_UUID_SALT']) {
      const query = { compiler: 'cc', args: [], cwd: '/', env: new Map([[name, '1']]) }
      assert.equal(await findMachOLink(components, query), `the variable ${name} is set`)
    }
  })
})

describe('a debug map', () => {
  const PAGE_BYTES = 64
  const words = (order: 'LE' | 'BE', ...values: readonly number[]) => {
    const bytes = Buffer.alloc(4 * values.length)
    for (const [at, value] of values.entries()) bytes[`writeUInt32${order}`](value, 4 * at)
    return bytes
  }

  /** A signed program with a symbol table and nothing else. */
  function program(objects: ReadonlyMap<string, number>, uuid = 0): Buffer {
    const names = [...objects.keys()].map((name) => Buffer.from(`${name}\0`))
    const offsetOf = (at: number) => Buffer.concat(names.slice(0, at)).length
    const symbols = [...objects.values()].map((time, at) => words('LE', offsetOf(at), 0x10066, time, 0))
    const strings = 96 + 16 * symbols.length
    const end = strings + offsetOf(names.length)
    const code = Buffer.concat([
      words('LE', 0xfeedfacf, 0, 0, 2, 3, 64, 0, 0),
      words('LE', 0x1b, 24, uuid, 0, 0, 0, 2, 24, 96, symbols.length, strings, end - strings, 0x1d, 16, end, 0),
      ...symbols,
      ...names,
    ])
    const pages = Array.from({ length: Math.ceil(end / PAGE_BYTES) }, (_, at) =>
      createHash('sha256')
        .update(code.subarray(at * PAGE_BYTES, (at + 1) * PAGE_BYTES))
        .digest(),
    )
    const directory = words('BE', 0xfade0c02, 0, 0x20400, 0x20002, 40, 0, 0, pages.length, end, 0x20020006)
    return Buffer.concat([code, words('BE', 0xfade0cc0, 0, 1, 0, 20), directory, ...pages])
  }

  test('with new times is that of a new link, signature included, and times of 0 stay', () =>
    forSeeds((random, seed) => {
      const time = () => random.integer(1, 2 ** 31)
      const before = new Map(some(random, 12, (at) => [nameOf(random, at), random.pick([0, time()])] as const))
      const after = new Map([...before].map(([name, old]) => [name, old && random.pick([old, time()])]))
      const timeOf = (name: string) => after.get(name) || time()
      assert.deepEqual(withObjectTimes(program(before), timeOf), program(after), seed)
      assert.deepEqual(withoutUuid(program(before, time())), program(before), seed)
      assert.doesNotThrow(() => withObjectTimes(damaged(random, program(before)), timeOf), seed)
    }))

  test('is not changed if a time is unknown, or the signature does not match', () => {
    const signed = program(new Map([['a.o', 1]]))
    assert.equal(
      withObjectTimes(signed, () => undefined),
      undefined,
    )
    assert.equal(
      withObjectTimes(Buffer.from(signed).fill(1, signed.length - 32), () => 2),
      undefined,
    )
  })

  const bsdArchive = (members: readonly (readonly [string, number])[]) =>
    Buffer.from(
      `!<arch>\n${[['__.SYMDEF SORTED', 9] as const, ...members]
        .map(([name, time]) => {
          const length = Buffer.byteLength(name) + 2
          const header = `${`#1/${length}`.padEnd(16)}${String(time).padEnd(32)}${String(length + 4).padEnd(10)}\`\n`
          return `${header}${name}\0\0code${'\n'.repeat(length % 2)}`
        })
        .join('')}`,
    )
  const timesIn = (archive: Buffer) => objectTimes({ stat: () => undefined, read: () => archive }, '/')

  test("gets the times of a BSD archive's members, which are not in its digest", () =>
    forSeeds((random, seed) => {
      const members = some(random, 6, (at) => [nameOf(random, at), random.integer(0, 2 ** 31)] as const)
      const archive = bsdArchive(members)
      for (const [name, time] of members) assert.equal(timesIn(archive)(`/lib.a(${name})`, 1), time, seed)
      assert.deepEqual(
        readArchive(archive)?.members.map(String),
        members.map(() => 'code'),
        seed,
      )
      assert.equal(
        readArchive(bsdArchive(members.map(([name]) => [name, 0])))?.digest(),
        readArchive(archive)?.digest(),
        seed,
      )
      assert.doesNotThrow(() => readArchive(damaged(random, archive)), seed)
    }))

  test('gets no time for a name that two members with different times have', () => {
    assert.equal(
      timesIn(
        bsdArchive([
          ['a.o', 1],
          ['a.o', 2],
        ]),
      )('/lib.a(a.o)', 1),
      undefined,
    )
  })

  test('a Mach-O object without bitcode hides no inputs', () => {
    assert.equal(hasHiddenInputs(program(new Map([['dependent-libraries', 1]]))), false)
  })
})

test('a linker is probed once; a pass outlasts the node, and a failure an hour', async () => {
  const clock = new SimClock()
  const saved: Uint8Array[] = []
  const probed: string[] = []
  const start = () =>
    new LinkerVerdicts({
      queries: new Queries({ clock }),
      clock,
      log: { debug() {}, info() {}, warn() {} },
      file: { read: () => saved.at(-1), write: async (bytes) => void saved.push(bytes) },
      probe: async ({ setup: { programs } }) => (probed.push(programs) && programs === 'bad' ? 'it varies' : undefined),
    })
  const linker = (programs: string) => ({ command: {}, setup: { programs } }) as MachOLink
  const verdicts = start()
  assert.deepEqual(await Promise.all(['good', 'good', 'bad'].map((name) => verdicts.of(linker(name)))), [
    true,
    true,
    false,
  ])
  assert.equal(verdicts.of(linker('bad')), false)
  await clock.run(3_600_000)
  assert.equal(start().of(linker('good')), true)
  assert.equal(await verdicts.of(linker('bad')), false)
  assert.deepEqual(probed, ['good', 'bad', 'bad'])
})
