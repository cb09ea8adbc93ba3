import assert from 'node:assert/strict'
import { test } from 'node:test'
import { pathWithoutMirrors } from '../../../src/base/launcher/path-mirrors.ts'

test('on Windows, a mirror is replaced by its directory on a drive or a network share', () => {
  const tree = 'C:\\hybridgrid-compilers\\path-0123abcd'
  for (const [path, expected] of [
    [`${tree}\\D\\msys\\bin`, 'D:\\msys\\bin'],
    [`${tree}\\D`, 'D:\\'],
    [`${tree}\\server\\share\\bin;C:\\Windows`, '\\\\server\\share\\bin;C:\\Windows'],
    [`${tree}\\D\\msys\\bin;d:/MSYS/bin/`, 'd:/MSYS/bin/'],
  ] as const) {
    assert.equal(pathWithoutMirrors(path, { platform: 'win32', cwd: 'C:\\work' }), expected)
  }
})

test('a mirror disappears with its directory if a shim has removed that from PATH', () => {
  const tree = '/state-compilers/path-0123abcd'
  for (const [path, expected] of [
    [`${tree}/shims:${tree}/usr/bin:/usr/bin`, '/usr/bin'],
    // These were made from the location of a wrapper.
    [`${tree}/sdk:/usr/bin`, '/sdk:/usr/bin'],
    [`${tree}/sdk:${tree}/usr/bin`, '/sdk:/usr/bin'],
    [`/state-compilers/path-ffffffff/sdk:${tree}/usr/bin:/usr/bin`, '/sdk:/usr/bin'],
    [`${tree}/sdk:${tree}/usr/bin:/usr/bin:${tree}/sdk:/sdk`, '/sdk:/usr/bin:/sdk'],
  ] as const) {
    assert.equal(pathWithoutMirrors(path, { platform: 'linux', cwd: '/project' }), expected)
  }
})
