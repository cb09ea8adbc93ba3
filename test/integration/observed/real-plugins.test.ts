import assert from 'node:assert/strict'
import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { programsMissing } from '../../lab/support.ts'
import { debianSource, debianSourceMissing } from '../../lan/builds/debian-source.ts'
import { type OracleMesh, startOracleMesh } from '../oracle/oracle-mesh.ts'
import { ComparedProject } from './compared-project.ts'

suite('a real plugin is cached until it changes', {
  skip: debianSourceMissing() || programsMissing('g++', 'clazy'),
}, () => {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-plugins-')))
  let mesh: OracleMesh
  before(async () => {
    mesh = await startOracleMesh('alone')
  })
  after(async () => {
    await mesh?.stop()
    rmSync(root, { recursive: true, force: true })
  })

  test('the one with which AFL++ has gcc log comparisons', async () => {
    const afl = await debianSource('aflplusplus', '4.21', 'trixie')
    const at = new ComparedProject(root, mesh, { 'a.c': 'int f(int x) { if (x == 1234) return 7; return x; }\n' })
    const command = 'gcc -O1 -fplugin=./cmplog.so -c a.c'
    const objects = new Set([(await at.plain(['gcc', '-O1', '-c', 'a.c']))['./a.o']])
    for (const hook of ['__cmplog_ins_hook', '__renamed_hook']) {
      await at.shell(`sed s/__cmplog_ins_hook/${hook}/ ${afl}/instrumentation/afl-gcc-cmplog-pass.so.cc > cmplog.cc
        g++ -w -shared -fPIC -fno-rtti -I${afl}/instrumentation -I$(gcc -print-file-name=plugin)/include cmplog.cc -o cmplog.so`)
      await at.expect(command, 'local cache')
      objects.add((await at.plain(command.split(' ')))['./a.o'])
    }
    assert.equal(objects.size, 3, 'each version of the plugin gives another object')
  })

  test('clazy, which takes its checks from a variable', async () => {
    const at = new ComparedProject(root, mesh, { 'a.cpp': 'const char *name = "a";\n' })
    const command = 'clang++ -Xclang -load -Xclang ./clazy.so -Xclang -add-plugin -Xclang clazy -c a.cpp'
    const settings = { env: { CLAZY_CHECKS: 'global-const-char-pointer' } }
    await at.shell('cp /usr/lib/*/ClazyPlugin.so clazy.so')
    await at.expect(command, 'local cache')
    await at.expect(command, 'local cache', settings)
    await at.shell('sed -i "s/non const glob/NON CONST glob/" clazy.so')
    await at.expect(command, 'local cache', settings)
    assert.match(`${(await at.plain(command.split(' '), settings))['stderr']}`, /NON CONST global/)
  })
})
