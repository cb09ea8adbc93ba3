import assert from 'node:assert/strict'
import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { mustRun } from '../../lab/command.ts'
import { flushNodes } from '../../lab/nodes.ts'
import { programsMissing } from '../../lab/support.ts'
import { PAUSE, pausedBuild } from '../ahead/paused-build.ts'
import { writeFile } from '../clang-tidy/project.ts'
import { machineEnvironment, type OracleMesh, startOracleMesh } from '../oracle/oracle-mesh.ts'
import { filesBelow, plantedIn } from './planted-text.ts'

const BIN = join(import.meta.dirname, '../../../bin')
const TRACK = 'cd p; git add .'
const PACK = 'touch -d yesterday p/*; touch p/PKG-INFO; tar cf p-1.tar p; rm -r p; tar xf p-1.tar'

/** Each turns the directory `p` into one whose files are known. */
const ORIGINS = {
  'git tracks them': `git init -q; ${TRACK}`,
  'git tracks them, with SHA-256 and a compressed index': `git init -q --object-format=sha256; ${TRACK}; git update-index --index-version 4`,
  'git tracks them in a directory elsewhere': `git init -q --separate-git-dir store p; ${TRACK}`,
  'they came with a source distribution': PACK,
  'they came with the archive beside them': 'touch -d yesterday p/*; tar czf p.tar.gz p; rm -r p; tar xf p.tar.gz',
  'an earlier build compiled them': 'cd p; for name in y z keys; do hgbuild gcc -O1 -c $name.c -o old-$name.obj; done',
}

suite('the sources beside those of a build are guessed', { skip: programsMissing('gcc', 'git') }, () => {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-neighbours-')))
  let mesh: OracleMesh
  before(async () => {
    mesh = await startOracleMesh('trees')
  })
  after(async () => {
    await mesh.stop()
    rmSync(root, { recursive: true, force: true })
  })

  for (const [at, [name, script]] of Object.entries(ORIGINS).entries()) {
    test(`if ${name}, but no file that was added, nor one that includes such a file`, async () => {
      const env = { ...machineEnvironment(), ...mesh.env, PATH: `${BIN}:${process.env['PATH']}` }
      const top = mkdtempSync(join(root, 'project-'))
      const cwd = join(top, 'p')
      for (const stem of 'abz') writeFile(cwd, `${stem}.c`, `int ${stem}${at};\n`)
      writeFile(cwd, 'y.c', `#include <stdio.h>\n#include "y.h"\nint y_${at};\n`)
      writeFile(cwd, 'y.h', '')
      writeFile(cwd, 'keys.c', '#if __has_include("keys.h")\n#include "keys.h"\n#endif\n')
      await mustRun(['sh', '-ec', script], { cwd: top, env })
      await flushNodes(mesh)
      writeFile(cwd, 'keys.h', 'char key[] = "SECRET_header_";\n')
      writeFile(cwd, 'my-keys.c', 'char key[] = "SECRET_source_";\n')

      // With equal options, the node would take another test's project for an earlier build.
      const cc = `gcc -DPROJECT=${at} -c`
      const build = `${cc} a.c; ${cc} b.c; ${PAUSE}; ${cc} y.c; ${cc} z.c`
      const { ending, used } = await pausedBuild([join(BIN, 'hgbuild'), 'sh', '-ec', build], { cwd, env, guesses: 2 })
      assert.deepEqual([ending.exitCode, used], [0, 2], ending.stderr)
      await flushNodes(mesh)
      assert.deepEqual(filesBelow(mesh.homes[1] ?? '').flatMap(plantedIn), [])
    })
  }
})
