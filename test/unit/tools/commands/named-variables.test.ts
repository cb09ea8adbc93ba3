import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { SESSION_VARIABLES, SHELL_VARIABLES } from '../../../../src/tools/commands/command-constants.ts'
import { NamedVariables, namedInProgram, namedInText } from '../../../../src/tools/commands/named-variables.ts'
import { SimRandom } from '../../../sim/random.ts'
import { seeds } from '../seeds.ts'

const folder = mkdtempSync(join(tmpdir(), 'hg-named-'))
after(() => rmSync(folder, { recursive: true }))

test('a text names a variable as a whole word', () => {
  assert.deepEqual(namedInText('echo $USER "$GITHUB_SHA" $ENV{HOSTNAME} USERS MY_TERM $PATH'), [
    'USER',
    'GITHUB_SHA',
    'HOSTNAME',
  ])
})

test('a text also shows secrets, the native processor and a calendar that opens no file', () => {
  assert.deepEqual(namedInText('$NPM_TOKEN gfortran -march=native; perl -e gmtime'), [
    'NPM_TOKEN',
    'native',
    'calendar',
  ])
  assert.deepEqual(namedInText('TZ=:/srv/zone date'), ['calendar'])
})

test('a program names a variable within any string, but not those that every shell knows', () => {
  assert.deepEqual(namedInProgram('\0LOGIN_USER\0HOSTNAME\0OLDPWD\0'), ['USER'])
  const found = namedInProgram('GITHUB_SHAUSERNx')
  assert.ok(found.includes('GITHUB_SHA') && found.includes('USER'))
})

test('a name is found wherever it lies in a file', async () => {
  const variables = new NamedVariables()
  for (const seed of seeds('1-10')) {
    const random = new SimRandom(seed)
    const padding = (seed % 2 ? '\0' : ' ').repeat(256 * 1024 - Math.floor(random.float() * 12))
    writeFileSync(join(folder, 'file'), `${padding}GITHUB_SHA${padding}`)
    assert.ok((await variables.inFile(join(folder, 'file'), `${seed}`))?.includes('GITHUB_SHA'), `seed ${seed}`)
  }
  assert.equal(await variables.inFile(join(folder, 'missing'), 'another'), undefined)
})

test('the manual lists all variables that count only if they are named', () => {
  const manual = readFileSync(join(import.meta.dirname, '../../../../docs/commands.md'), 'utf8')
  assert.deepEqual(
    [...SESSION_VARIABLES, ...SHELL_VARIABLES].filter((name) => !manual.includes(`\`${name}\``)),
    [],
  )
})
