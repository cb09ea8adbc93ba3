import assert from 'node:assert/strict'
import {
  appendFileSync,
  copyFileSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { runCommand } from '../lab/command.ts'
import { filesSettle } from '../lab/file-time.ts'
import { flushCalls } from '../lab/nodes.ts'
import { labMissing, programsMissing } from '../lab/support.ts'
import { startLoopbackNode, stopLoopbackNodes } from './loopback-node.ts'
import { machineEnvironment, type OracleMesh, startOracleMesh } from './oracle/oracle-mesh.ts'

// The specs files that gcc's driver reads because of an option, such as avr-gcc's for `-mmcu=`.

const HGBUILD = join(import.meta.dirname, '../../bin/hgbuild')
const DEVICE_SPECS = 'device-specs/specs-atmega328p'
const [VERSION = ''] = programsMissing('avr-gcc') ? [] : readdirSync('/usr/lib/gcc/avr')
/** The first and the last directory in which the driver looks for specs files. */
const [FIRST, LAST] = [`avr/lib/gcc/avr/${VERSION}`, 'avr/lib/avr/lib']

suite('specs files', { skip: programsMissing('avr-gcc'), concurrency: 4 }, () => {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-specs-')))
  let mesh: OracleMesh
  before(async () => {
    mesh = await startOracleMesh('alone')
  })
  after(async () => {
    await mesh?.stop()
    rmSync(root, { recursive: true, force: true })
  })

  /** A project with a copy of avr-gcc. */
  function newProject(...options: readonly string[]) {
    const cwd = mkdtempSync(join(root, 'case-'))
    const at = (name: string) => {
      mkdirSync(dirname(join(cwd, name)), { recursive: true })
      return join(cwd, name)
    }
    const write = (name: string, text: string) => writeFileSync(at(name), text)
    copyFileSync('/usr/bin/avr-gcc', at('avr/bin/avr-gcc'))
    cpSync(`/usr/lib/gcc/avr/${VERSION}/device-specs`, at(`${FIRST}/device-specs`), { recursive: true })
    for (const name of ['cc1', 'include', 'liblto_plugin.so'])
      symlinkSync(`/usr/lib/gcc/avr/${VERSION}/${name}`, at(`${FIRST}/${name}`))
    symlinkSync('/usr/lib/avr/bin', at('avr/lib/avr/bin'))
    write(
      'a.c',
      '#if __has_include(<board.h>)\n#include <board.h>\n#endif\n#ifndef REV\n#define REV 1\n#endif\nint rev = REV;\n',
    )

    const run = async (...prefix: readonly string[]) => {
      const command = [...prefix, at('avr/bin/avr-gcc'), '-mmcu=atmega328p', ...options, '-c', 'a.c']
      const { exitCode, stderr } = await runCommand(command, { cwd, env: { ...machineEnvironment(), ...mesh.env } })
      assert.equal(exitCode, 0, stderr)
      return { object: readFileSync(at('a.o'), 'base64'), stderr }
    }
    let previous = ''
    /** Compiles right after an edit, and twice once it has settled. Every object is the plain compiler's, and another than before the last edit. */
    const cachedAfterEdit = async () => {
      const { object } = await run()
      assert.notEqual(object, previous, 'the edit changes the object')
      previous = object
      assert.equal((await run(HGBUILD)).object, object)
      await filesSettle()
      assert.equal((await run(HGBUILD)).object, object)
      await flushCalls(mesh)
      const hit = await run(HGBUILD, '-v')
      assert.match(hit.stderr, /^\[cache/)
      assert.equal(hit.object, object)
    }
    return { at, write, run, cachedAfterEdit }
  }

  const adding = (options: string) => `\n*cpp_unique_options:\n+ ${options}\n\n`

  test('that an option selects are followed, with those that they include and the headers that they add', async () => {
    const { at, write, cachedAfterEdit } = newProject()
    await cachedAfterEdit()
    write(`${LAST}/more.specs`, adding('-DREV=2'))
    appendFileSync(at(`${FIRST}/${DEVICE_SPECS}`), '\n%include <more.specs>\n')
    await cachedAfterEdit()
    write('pack/board.h', '#define REV 3\n')
    write(`${LAST}/more.specs`, adding(`-isystem ${at('pack')}`))
    await cachedAfterEdit()
    write('pack/board.h', '#define REV 4\n')
    await cachedAfterEdit()
  })

  for (const [how, options] of [
    ['an option selects', []],
    ['-specs= names', ['-specs=own.specs']],
  ] as const) {
    test(`that ${how} are noticed when they appear, or shadow others`, async () => {
      const { at, write, cachedAfterEdit } = newProject(...options)
      const includes = '\n%include <more.specs>\n\n%include_noerr <optional.specs>\n'
      appendFileSync(at(options.length === 0 ? `${FIRST}/${DEVICE_SPECS}` : 'own.specs'), includes)
      write(`${LAST}/more.specs`, adding('-DREV=2'))
      await cachedAfterEdit()
      write(`${FIRST}/more.specs`, adding('-DOTHER'))
      await cachedAfterEdit()
      write(`${LAST}/optional.specs`, adding('-DREV=3'))
      await cachedAfterEdit()
    })

    test(`that ${how} are followed to the files that they test for`, async () => {
      const { at, write, cachedAfterEdit } = newProject(...options)
      const specs = at(options.length === 0 ? `${FIRST}/${DEVICE_SPECS}` : 'own.specs')
      appendFileSync(specs, adding(`-isystem %:if-exists-else(${at('new')} ${at('old')})`))
      write('old/board.h', '#define REV 2\n')
      await cachedAfterEdit()
      write('new/board.h', '#define REV 3\n')
      await cachedAfterEdit()
    })
  }

  test('that differ on a worker keep the compile local', { skip: labMissing() }, async (t) => {
    const { at, write } = newProject()
    const installed = `/usr/lib/gcc/avr/${VERSION}/${DEVICE_SPECS}`
    write('other.specs', readFileSync(installed, 'utf8') + adding('-DREV=2'))
    const prefix = [
      'unshare',
      '--mount',
      'sh',
      '-c',
      'mount --bind "$0" "$1" && shift && exec "$@"',
      at('other.specs'),
      installed,
    ]
    const client = await startLoopbackNode(root, 'client', { flags: ['--slots', '0'] })
    const worker = await startLoopbackNode(root, 'worker', { others: [client], flags: ['--slots', '16'], prefix })
    t.after(() => stopLoopbackNodes([client, worker]))
    const placeOf = async (device: string) => {
      const command = [HGBUILD, '-v', '--no-cache', 'avr-gcc', `-mmcu=${device}`, '-c', 'a.c']
      return (await runCommand(command, { cwd: at('.'), env: client.env })).stderr
    }
    assert.match(await placeOf('atmega8'), /^\[remote/)
    assert.match(await placeOf('atmega328p'), /^\[local extra-input\]/)
  })

  test('that force a header on every compile keep it local', async () => {
    const { at, write, run } = newProject()
    write('forced.h', '#define REV 2\n')
    appendFileSync(at(`${FIRST}/${DEVICE_SPECS}`), adding('-include forced.h'))
    assert.match((await run(HGBUILD, '-v')).stderr, /^\[local host-specific\]/)
  })
})
