import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import type { JobStatus } from '../../src/status/job-listing.ts'
import { BuildFolder } from './build-folder.ts'

const HG = join(import.meta.dirname, '../../bin/hg')

/** Like Portage's `sandbox`, the script adds its library to those that are preloaded already. */
const FILES = {
  'a.c': 'int a;\n',
  Makefile: 'all: a.o\n',
  sandbox: 'LD_PRELOAD="$PWD/libsandbox.so $LD_PRELOAD" exec "$@"\n',
}

test('a library that a script preloads is named, and the cause in JSON remains the variable', {
  skip: process.platform !== 'linux' && 'needs LD_PRELOAD',
}, async (t) => {
  const folder = new BuildFolder(t, FILES)
  const lastJob = async () => {
    const { jobs }: { jobs: JobStatus[] } = JSON.parse(await folder.run(HG, 'jobs', '--json'))
    const { reason, cause, library } = jobs.findLast(({ compile }) => compile) ?? assert.fail()
    return { reason, cause, library }
  }
  await folder.run('gcc', '-shared', '-fPIC', 'a.c', '-o', 'libsandbox.so')
  assert.match(await folder.hgbuild('sh', 'sandbox', 'make'), /this build preloads libsandbox\.so, /)

  const expected = { reason: 'environment', cause: 'LD_PRELOAD', library: 'libsandbox.so' }
  assert.deepEqual(await lastJob(), expected)
  assert.match(await folder.run(HG, 'why', 'a.c'), /LD_PRELOAD\s+\(libsandbox\.so\)/)
  assert.match(await folder.run(HG, 'why'), /LD_PRELOAD\s+\(libsandbox\.so\)/)
  await folder.stopNode()
  await folder.startNode()
  assert.deepEqual(await lastJob(), expected)
})
