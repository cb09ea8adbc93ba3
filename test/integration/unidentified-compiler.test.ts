import assert from 'node:assert/strict'
import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { programsMissing } from '../lab/support.ts'
import { startLoopbackNode, stopLoopbackNodes } from './loopback-node.ts'
import { ComparedProject } from './observed/compared-project.ts'

/** The copy of gcc does not find its cc1. */
const SET_UP = `mkdir -p sdk/bin link script
  cp /usr/bin/gcc sdk/bin/gcc
  ln -s ../sdk/bin/gcc link/gcc
  printf '#!/bin/sh\\nexec %s/link/gcc "$@"\\n' $PWD > script/gcc; chmod +x script/gcc`

test('the reason why a compiler was not identified is given under each of its names', {
  skip: programsMissing('gcc'),
}, async (t) => {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-unidentified-')))
  const node = await startLoopbackNode(root, 'client')
  t.after(async () => {
    await stopLoopbackNodes([node])
    rmSync(root, { recursive: true, force: true })
  })
  const project = new ComparedProject(root, node, { 'a.c': 'int value;\n' })
  await project.shell(SET_UP)
  for (const folder of ['sdk/bin', 'link', 'script']) {
    const argv = [join(project.cwd, folder, 'gcc'), '-c', 'a.c']
    const { outcome, job } = await project.ours(argv)
    assert.deepEqual(outcome, await project.plain(argv))
    assert.equal(job?.reason, 'unknown-compiler', folder)
    assert.match(job?.cause ?? '', /^it cannot compile a test file: /, folder)
  }
})
