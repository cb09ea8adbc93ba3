import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parse } from 'smol-toml'
import { withKey } from '../../../../src/node/settings/edit-toml.ts'

/** Each comment begins with `# note`. */
const STATEMENTS = [
  '',
  '# note: a = 1',
  'a = 1 # note "one',
  '  "b"="x # y"# note #2',
  "'c' = [ # note first\n  '#', # note ] second\n\n  \"]\",\n] # note last",
  'd = """\na = 2 # text\n""" # note after',
  "aa = 'C:\\a'",
]

test('in any order of statements, only the one key changes, and every comment stays', () => {
  const notes = (text: string) => text.match(/# note.*/g)
  for (const first of STATEMENTS) {
    for (const second of STATEMENTS.filter((each) => each !== first)) {
      const text = `${first}\n${second}`
      for (const key of ['a', 'b', 'c', 'd']) {
        for (const value of [undefined, false, 'C:\\"$&" #\n', ['x', 'y']]) {
          const edited = withKey(text, key, value)
          const { [key]: _, ...others } = parse(text)
          assert.deepEqual({ ...parse(edited) }, value === undefined ? others : { ...others, [key]: value }, edited)
          assert.deepEqual(notes(edited), notes(text), edited)
        }
      }
    }
  }
})
