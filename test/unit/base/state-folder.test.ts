import assert from 'node:assert/strict'
import { test } from 'node:test'
import { stateFolder } from '../../../src/base/state/state-folder.ts'

const rows: readonly [string, NodeJS.Platform, Record<string, string>, string][] = [
  ['HG_HOME names it', 'linux', { HG_HOME: '/a/b', HOME: '/home/me' }, '/a/b'],
  ['a relative HG_HOME is meant from the working directory', 'linux', { HG_HOME: 'b' }, '/work-folder/b'],
  ['~ in HG_HOME is the home directory', 'linux', { HG_HOME: '~/b', HOME: '/home/me' }, '/home/me/b'],
  ['also on Windows', 'win32', { HG_HOME: '~\\b', USERPROFILE: 'C:\\me' }, 'C:\\me\\b'],
  ['an empty HG_HOME is none', 'linux', { HG_HOME: '', HOME: '/home/me' }, '/home/me/.local/state/hybridgrid'],
  ['Linux keeps state in XDG_STATE_HOME', 'linux', { XDG_STATE_HOME: '/state', HOME: '/home/me' }, '/state/hybridgrid'],
  ['a relative XDG_STATE_HOME is ignored', 'linux', { XDG_STATE_HOME: 's', HOME: '/h' }, '/h/.local/state/hybridgrid'],
  ['without HOME the user database decides', 'linux', {}, '/home/known/.local/state/hybridgrid'],
  ['an empty HOME is none', 'linux', { HOME: '' }, '/home/known/.local/state/hybridgrid'],
  ['a relative HOME is none', 'darwin', { HOME: '.' }, '/home/known/Library/Application Support/hybridgrid'],
  ['other systems do as Linux', 'freebsd', { XDG_STATE_HOME: '/state' }, '/state/hybridgrid'],
  ['macOS has a folder for that', 'darwin', { HOME: '/Users/me' }, '/Users/me/Library/Application Support/hybridgrid'],
  ['so has Windows', 'win32', { LOCALAPPDATA: 'C:\\Local' }, 'C:\\Local\\hybridgrid'],
  ['Windows without it', 'win32', { USERPROFILE: 'C:\\Me' }, 'C:\\Me\\AppData\\Local\\hybridgrid'],
]
for (const [what, platform, env, expected] of rows) {
  test(`the state folder: ${what}`, () => {
    assert.equal(stateFolder({ platform, env, homeFolder: '/home/known', cwd: '/work-folder' }), expected)
  })
}

test('the state folder: a user without a home has none', () => {
  const nobody = { platform: 'linux', env: {}, homeFolder: undefined, cwd: '/work-folder' } as const
  assert.equal(stateFolder(nobody), undefined)
  assert.equal(stateFolder({ ...nobody, env: { HG_HOME: '/a' } }), '/a')
})
