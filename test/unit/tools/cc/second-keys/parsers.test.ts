import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sha256 } from '../../../../../src/base/data/digest.ts'
import { readingsWithoutComments } from '../../../../../src/tools/cc/includes/without-comments.ts'
import { findComments } from '../../../../../src/tools/cc/second-keys/comments.ts'
import { readText } from '../../../../../src/tools/cc/second-keys/read-text.ts'
import { digestWithoutComments, fileFacts } from '../../../../../src/tools/cc/second-keys/source-digest.ts'
import { sourceLines } from '../../../../../src/tools/cc/second-keys/source-lines.ts'
import { textDigest } from '../../../../../src/tools/cc/second-keys/text-digest.ts'
import { SimRandom } from '../../../../sim/random.ts'
import { seeds } from '../../seeds.ts'

const TEXTS_PER_SEED = 500
const PIECES = [
  '/* W */',
  '// W\n',
  '/*',
  '*/',
  '/',
  '*',
  '"W"',
  '"/* W */"',
  "'x'",
  "1'0",
  'R"(',
  ')"',
  '"',
  '\\',
  '\\\n',
]
PIECES.push('\n', '\n', '\r\n', ' ', 'W', ';', '(', ')', '\n#if 1\n', '\n#endif\n', '\n#define M ', '\n#error ')

function* randomTexts(pieces: readonly string[]): Iterable<string> {
  for (const seed of seeds('1-4')) {
    const random = new SimRandom(seed)
    for (let at = 0; at < TEXTS_PER_SEED; at += 1)
      yield Array.from({ length: random.integer(1, 12) }, () => random.pick(pieces)).join('')
  }
}

function sourcesOf(text: string) {
  const bytes = Buffer.from(text, 'latin1')
  return {
    files: [{ path: '/a.c', digest: sha256(bytes), bytes: bytes.length, mtimeSeconds: 0 }],
    contents: () => bytes,
  }
}

test('a word leaves the digest of the files only if the include scanner also takes it for a comment', () => {
  let ignored = 0
  for (const text of randomTexts(PIECES)) {
    const edited = text.replace('W', 'other')
    if (edited === text || digestWithoutComments(sourcesOf(text)) !== digestWithoutComments(sourcesOf(edited))) continue
    ignored += 1
    // After a stray quote, or in a message, the scanner keeps the rest of the file.
    if (/(?<!")"(?!W|\/\* W)|#error/.test(text.replaceAll(/"(?:W|\/\* W \*\/)"/g, ''))) continue
    const [before, after] = [text, edited].map((each) => readingsWithoutComments(Buffer.from(each, 'latin1')))
    assert.ok(
      before?.some((reading) => after?.includes(reading)),
      JSON.stringify(text),
    )
  }
  assert.ok(ignored > TEXTS_PER_SEED / 10, `only ${ignored} words were in comments`)
})

test('the lines of a source lose nothing but comments and spaces at their ends', () => {
  for (const text of randomTexts(PIECES)) {
    const [comments, source] = [findComments(text), sourceLines(text)]
    if (comments === undefined || source === undefined) continue
    const written = text.split('\n')
    assert.equal(source.lines.length, written.length)
    let start = 0
    for (const [at, line] of written.entries()) {
      const kept: string = source.lines[at]?.text ?? ''
      assert.ok(line.startsWith(kept), JSON.stringify(text))
      for (let offset = start + kept.length; offset < start + line.length; offset += 1) {
        const isInComment: boolean = comments.some(({ from, to }) => from <= offset && offset < to)
        assert.ok(isInComment || /\s/.test(text.charAt(offset)), JSON.stringify(text))
      }
      start += line.length + 1
    }
  }
})

test('whatever its line markers say, a preprocessed text has no digest or one that covers its tokens', async () => {
  const markers = [
    '1 "a.c"',
    '2 "a.c" 1',
    '1 "a.c" 2',
    '1 "<built-in>"',
    '1 "b.h" 1',
    '1 "a.c" 3',
    '9 "a.c"',
    '1 "/p//"',
  ]
  const pieces = [...markers.map((marker) => `# ${marker}\n`), 'W\n', 'W\n', '\n', '#define a 1\n', '#pragma x\n']
  const rules = { countsGaps: true, countsWholeFiles: false, lacksLineComments: false }
  const find = (name: string) => (name === 'a.c' ? 0 : undefined)
  const digestOf = (text: string) =>
    textDigest({
      text: `# 1 "a.c"\n${text}`,
      sources: sourcesOf('a;\nb;\nc;\n'),
      find,
      rename: (path) => path,
      rules,
      declaresBuiltinsLate: true,
    })
  let read = 0
  for (const text of randomTexts(pieces)) {
    const digest = (await digestOf(text))?.digest
    if (digest === undefined || !text.includes('W')) continue
    read += 1
    assert.notEqual((await digestOf(text.replace('W', 'other')))?.digest, digest, JSON.stringify(text))
  }
  assert.ok(read > 0)
})

test('other events are handled while a text with thousands of files is read', async () => {
  let isHandled = false
  setImmediate(() => (isHandled = true))
  const text = `# 1 "a.c"\n${'# 1 "b.h" 1\n# 2 "a.c" 2\n'.repeat(2000)}`
  const facts = fileFacts(sourcesOf(''), 0)
  assert.ok(facts)
  assert.ok(await readText(text, () => ({ index: 0, isSystem: true, facts, source: undefined, printed: new Set() })))
  assert.ok(isHandled)
})
