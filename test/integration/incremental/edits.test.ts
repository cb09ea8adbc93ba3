import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, realpathSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { programsMissing } from '../../lab/support.ts'
import { type LoopbackNode, startLoopbackNode, stopLoopbackNodes } from '../loopback-node.ts'
import { IncrementalProject, SMALL_PROJECT } from './incremental-project.ts'

const skip = programsMissing('clang++-19')
const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-incremental-')))
after(() => rmSync(folder, { recursive: true, force: true }))

const SOURCE = SMALL_PROJECT['a.cc']

interface Change {
  readonly files?: Readonly<Record<string, string>>
  readonly options?: string
  /** Made once there is a paused compiler, together with an edit of the source. */
  readonly change?: (project: IncrementalProject) => void
  readonly laterOptions?: string
  readonly isNeverPaused?: boolean
}

const appended = (text: string) => (project: IncrementalProject) => project.append(text)
const written = (files: Readonly<Record<string, string>>) => (project: IncrementalProject) => project.write(files)

const CONTINUES: Readonly<Record<string, Change>> = {
  'an edit': {},
  'DWARF 5': { options: '-g -O1 -MD' },
  'DWARF 5 without checksums, as a global constructor causes': {
    options: '-g',
    change: appended('std::vector<int> limits{LIMIT};\n'),
  },
  'DWARF 4': { options: '-gdwarf-4 -MMD -MP' },
  'a sanitizer': { options: '-g -fsanitize=address,undefined' },
  'a warning in colour': { options: '-Wall -fdiagnostics-color=always', change: appended('void f() { int n; }\n') },
  'an error': { options: '-g -MD', change: appended('int n = "";\n') },
  'an error at the end of the file': { change: appended('void f() {\n') },
  'a warning in a header': { files: { 'own.h': '#define LIMIT 1\n#warning old\n' }, options: '-g' },
  'a further include': {
    files: { 'late.h': 'int late;\n' },
    options: '-g -MD',
    change: appended('#include "late.h"\n'),
  },
  'a changed header after the pause': {
    files: { 'a.cc': `${SOURCE}#include "late.h"\n`, 'late.h': 'int late = 1;\n' },
    change: written({ 'late.h': 'int late = 22;\n' }),
  },
  'code right after the includes': { files: { 'a.cc': SOURCE.replace('\n\n', '\n') }, options: '-g' },
  'Windows line ends': { files: { 'a.cc': `\xef\xbb\xbf${SOURCE.replaceAll('\n', '\r\n')}` }, options: '-g' },
  'a source that is saved by renaming': {
    change({ cwd }) {
      renameSync(join(cwd, 'a.cc'), join(cwd, 'old.cc'))
      writeFileSync(join(cwd, 'a.cc'), readFileSync(join(cwd, 'old.cc')))
    },
  },
}

const STARTS_ANEW: Readonly<Record<string, Change>> = {
  'a changed header': { change: written({ 'own.h': '#define LIMIT 2\n' }) },
  'a header that shadows another': {
    files: { 'first/other.h': '', 'a.cc': SOURCE.replace('\n', '\n#include <found.h>\n'), 'second/found.h': '' },
    options: '-Ifirst -Isecond',
    change: written({ 'first/found.h': 'int shadow;\n' }),
  },
  'a directory of the search path that appears': {
    files: { 'a.cc': `${SOURCE}#if __has_include(<new.h>)\nint found;\n#endif\n` },
    options: '-Inew',
    change: written({ 'new/new.h': '' }),
  },
  'a header that was only tested for': {
    files: { 'own.h': '#if __has_include("sub/new.h")\n#define LIMIT 2\n#else\n#define LIMIT 1\n#endif\n' },
    change: written({ 'sub/new.h': '' }),
  },
  'a symlink in place of a header': {
    files: { 'other.h': '#define LIMIT 3\n' },
    change({ cwd }) {
      rmSync(join(cwd, 'own.h'))
      symlinkSync('other.h', join(cwd, 'own.h'))
    },
  },
  'an edit before the pause': { change: written({ 'a.cc': `#define NEW\n${SOURCE}` }) },
  'another option': { laterOptions: '-DNDEBUG' },
  'a message about the padded line': {
    files: { 'a.cc': SOURCE.replace('\n\n', '\nstatic int unused;\n') },
    options: '-Wall',
  },
  'a message about a no-break space on that line': { files: { 'a.cc': SOURCE.replace('\n\n', '\n\xa0\n') } },
  'an unused macro': { options: '-Wunused-macros', change: appended('#define UNUSED\n') },
  'a changed file that an option names': {
    files: { seed: 'one' },
    options: '-frandomize-layout-seed-file=seed',
    change: written({ seed: 'another' }),
  },
  'a source that is renamed and then included': {
    change(project) {
      renameSync(join(project.cwd, 'a.cc'), join(project.cwd, 'old.inc'))
      project.write({ 'a.cc': SOURCE.replace(/^bool.*/m, '#ifndef ONCE\n#define ONCE\n#include "old.inc"\n#endif') })
    },
  },
  'compressed debug information': { options: '-g -Xassembler --compress-debug-sections=zlib', isNeverPaused: true },
  'a time macro': { change: appended('const char *day = __TIMESTAMP__;\n') },
  'a source that includes itself': { change: appended('#if !__INCLUDE_LEVEL__\n#include "./a.cc"\n#endif\n') },
  'a source that embeds itself': { change: appended('char self[] = {\n#embed "a.cc"\n};\n') },
  'a missing header': { options: '-MD', change: appended('#include "none.h"\n') },
  'link-time optimization': { options: '-flto', isNeverPaused: true },
  'the source in the debug information': { options: '-g -gembed-source', isNeverPaused: true },
}

describe('a compile with --incremental ends as it does plainly', { skip }, () => {
  let node: LoopbackNode
  before(async () => {
    node = await startLoopbackNode(folder, 'client', { flags: ['--no-idle-preprocessing'] })
  })
  after(() => stopLoopbackNodes([node]))

  const commandWith = (options = '') => `clang++-19 -c a.cc ${options}`.trim().split(/ +/)
  async function warmProject({ files, options }: Change = {}) {
    const project = new IncrementalProject(folder, node)
    project.write({ ...SMALL_PROJECT, ...files })
    await project.warm(commandWith(options))
    return project
  }

  for (const [verb, changes] of Object.entries({ continues: CONTINUES, 'starts anew': STARTS_ANEW }))
    for (const [name, change] of Object.entries(changes))
      test(`it ${verb} after ${name}`, async () => {
        const project = await warmProject(change)
        assert.equal(project.pausedProcesses().length, change.isNeverPaused ? 0 : 1)
        project.edit()
        change.change?.(project)
        const job = await project.check(commandWith(`${change.options ?? ''} ${change.laterOptions ?? ''}`))
        assert.deepEqual([job.incremental, job.cache], [changes === CONTINUES || undefined, null])
      })

  test('the second edit of a last header continues, and so does the source after it', async () => {
    const project = await warmProject({ options: '-g -MD' })
    const continued = []
    for (const file of ['own.h', 'own.h', 'a.cc', 'a.cc']) {
      project.edit(file)
      continued.push((await project.check(commandWith('-g -MD'))).incremental)
    }
    assert.deepEqual(continued, [undefined, true, true, true])
  })

  test('a source continues with and without a final line end', async () => {
    const project = await warmProject()
    const continued = []
    for (const text of ['int a;', '\nint b;', '\n int c;\n']) {
      project.append(text)
      continued.push((await project.check(commandWith())).incremental)
    }
    assert.deepEqual(continued, [undefined, true, true])
  })

  test('the driver’s own warnings stay', async () => {
    const project = new IncrementalProject(folder, node)
    project.write({ ...SMALL_PROJECT, 'a.c': SOURCE })
    const command = ['clang++-19', '-L.', '-x', 'none', '-c', 'a.c']
    await project.warm(command, 'a.c')
    project.edit('a.c')
    assert.equal((await project.check(command)).incremental, true)
  })

  test('an error removes the earlier object', async () => {
    const project = await warmProject()
    project.write({ 'a.o': 'old' })
    project.append('int n = "";\n')
    const { ended, job } = await project.compile(commandWith(), ['--incremental'])
    assert.deepEqual([job.incremental, ended.exitCode, ended.outputs], [true, 1, {}])
  })
})
