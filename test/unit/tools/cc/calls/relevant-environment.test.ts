import assert from 'node:assert/strict'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { relevantEnvironment } from '../../../../../src/tools/cc/calls/environment.ts'

const SRC = join(import.meta.dirname, '../../../../../src')
/** Asked of calls that are never compiled ahead, set by `hgbuild`, or about the jobserver of a running build. */
const OTHERS = /^(?:HG_\w+|LD_LIBRARY_PATH|MAKEFLAGS)$/

test('a call that is remembered has all variables that anybody asks it for, and no others', () => {
  const files = globSync(
    [
      '{action,toolchain}/**/*.ts',
      'tools/cc/{calls,diagnostics,includes,links,preprocessed,programs,toolchain,trees,.}/*.ts',
      '{agent,execution/remote}/*.ts',
    ],
    { cwd: SRC },
  )
  const asked = files.flatMap((file) =>
    [...readFileSync(join(SRC, file), 'utf8').matchAll(/\benv\.(?:get|has)\('(\w+)'\)/g)].map(([, name = '']) => name),
  )
  const needed = [...new Set(asked)].filter((name) => !OTHERS.test(name)).map((name) => `${name}=1`)
  assert.ok(needed.length > 5)
  assert.deepEqual(relevantEnvironment([...needed, 'AWS_SECRET=1', 'USER=ada']), needed)
})
