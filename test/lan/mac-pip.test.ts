import assert from 'node:assert/strict'
import { globSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { smallProject } from '../front-ends/front-end.ts'
import { PIP, SETUPTOOLS_FILES } from '../front-ends/python.ts'
import { describeResult } from '../lab/command.ts'
import { createLab } from '../lab/lab.ts'
import { startMesh } from '../lab/mesh.ts'
import { flushNodes } from '../lab/nodes.ts'
import { MACH_O_ARM64, macMissing } from '../lab/simulated-mac.ts'
import { pipAndUvMissing } from '../setup/front-ends.ts'

/** The Mac runs Debian's Python, so it is told the commands of a Python for macOS. Its `Python.h` is of no use there. */
const COMMANDS = { CC: 'clang', LDSHARED: 'clang -bundle -undefined dynamic_lookup', ZERO_AR_DATE: '1' }

/** Debian's Python would have the linker search Linux's libraries, where it may find one that libSystem also names. */
const STATIC_PYTHON = 'import sysconfig\nsysconfig.get_config_vars()["Py_ENABLE_SHARED"] = 0\n'
const FILES = { ...SETUPTOOLS_FILES, 'setup.py': STATIC_PYTHON + SETUPTOOLS_FILES['setup.py'] }

test('on a Mac alone, pip uses the idle cores, and then the cache', {
  skip: macMissing() || pipAndUvMissing(),
}, async (t) => {
  const lab = createLab({ hosts: 1, macs: [1] })
  t.after(() => lab.destroy())
  const mac = lab.host(1)
  await startMesh([mac], '--fixed-load', '0')
  const [cwd, OUT] = [join(mac.folder, 'project'), join(mac.folder, 'out')]
  const install = async (launcher: string) => {
    for (const directory of [cwd, OUT]) rmSync(directory, { recursive: true, force: true })
    await smallProject('mac', FILES).write(cwd)
    const result = await mac.run(['sh', '-c', `${launcher} ${PIP.build}`], { cwd, env: { ...COMMANDS, OUT } })
    assert.equal(result.exitCode, 0, describeResult(result))
    await flushNodes(mac.home)
    return { summary: result.stderr, module: readFileSync(globSync(join(OUT, '*.so'))[0] ?? assert.fail()) }
  }

  const plain = await install('')
  assert.equal(plain.module.toString('hex', 0, 8), MACH_O_ARM64)
  for (const expected of [/: 8 compiles: 8 here .* started early/, /: 8 compiles: 8 cached/]) {
    const { summary, module } = await install('hgbuild --all-cores')
    assert.match(summary, expected)
    assert.ok(module.equals(plain.module), 'the module is that of a plain build')
  }
})
