import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { benchDocument } from '../../../bench/document/bench-document.ts'
import { CHART_FILE, headlineChart } from '../../../bench/document/chart.ts'
import { currentResults } from '../../../bench/document/current-results.ts'
import { figure, ratio } from '../../../bench/document/figures.ts'
import { headlinesOf, withHeadline } from '../../../bench/document/headline.ts'
import { suiteTable } from '../../../bench/document/suite-table.ts'
import { comingVersion, keptVersions } from '../../../bench/document/versions.ts'
import { keptResults } from '../../../bench/document/write-results.ts'
import { isSuiteResult, type Row, type SuiteResult, type Table, withStoredTables } from '../../../bench/results.ts'
import { SUITES } from '../../../bench/suites/all.ts'
import { packageVersion } from '../../../src/cli/package-folder.ts'

const TABLE: Table = {
  title: 'hello.c',
  unit: 'ms',
  rows: [row('distcc', [40, 60]), row('hybridgrid', [30, 36])],
  notes: [],
}

describe('the table of a suite', () => {
  test('has hybridgrid first, and for each other tool its median and the ratios within rounds', () => {
    assert.equal(
      suiteTable([TABLE]),
      '||hybridgrid|distcc|\n|---|---:|---:|\n|hello.c|33.0 ms|50.0: **0.68** (0.60–0.75)|',
    )
  })

  test('has a line per workload, and a dash for a tool that did not take part', () => {
    const other = { ...TABLE, title: 'server.c', unit: 's', rows: [row('hybridgrid', [2])] }
    assert.match(suiteTable([TABLE, other]), /^\|server\.c\|2\.00 s\|-\|$/m)
  })

  test('leaves further measures of a workload to the raw data', () => {
    const cpu = { ...TABLE, title: 'hello.c: client CPU', unit: 'client CPU s', rows: [row('hybridgrid', [2])] }
    assert.equal(suiteTable([TABLE, cpu]), suiteTable([TABLE]))
  })

  test('reports a run that fell back and leaves it out of every figure', () => {
    const fallen = { value: 1000, fault: '5 compiles fell back to the client', remote: 0, alongside: 0 }
    const distcc = row('distcc', [40])
    const rows = [{ ...distcc, runs: [...distcc.runs, fallen] }, row('hybridgrid', [30, 36])]
    const text = suiteTable([{ ...TABLE, rows }])
    assert.ok(text.includes('|40.0: **0.75**|'), text)
    assert.match(text, /^- Not counted: 1 of distcc's 2 measurements\. The raw data says why\.$/m)
  })

  test('compares each of our runs with a baseline that ran once', () => {
    const text = suiteTable([{ ...TABLE, rows: [row('plain', [60]), row('hybridgrid', [30, 36])] }])
    assert.ok(text.includes('|60.0: **0.55** (0.50–0.60)|'), text)
  })

  test("says whether our programs equal the local build's", () => {
    const built = (contender: string, digest: string): Row => {
      return { contender, runs: [{ value: 1, fault: null, remote: null, digest }], missing: null }
    }
    const text = (ours: string) =>
      suiteTable([{ ...TABLE, rows: [built('plain', 'a'), built('distcc', 'b'), built('hybridgrid', ours)] }])
    assert.match(text('a'), /programs equal/)
    assert.match(text('b'), /programs differ.*hello\.c/)
    const rows = [built('plain', 'a'), built('hybridgrid', 'a'), built('hybridgrid-j4', 'b')]
    assert.match(suiteTable([{ ...TABLE, rows }]), /programs differ/)
  })

  test("gives the unused guesses as a share of all machines' CPU time", () => {
    const lookAhead = { started: 12, used: 10, usedMs: 30_000, unusedMs: 2_000 }
    const runs = [{ value: 1, fault: null, remote: 10, cpu: [20, 15, 15], lookAhead }]
    const rows = [row('plain', [3]), { contender: 'hybridgrid', runs, missing: null }]
    assert.match(suiteTable([{ ...TABLE, title: 'from scratch', rows }]), /CPU time: 4\.0 % \(hybridgrid\)\.$/)
  })

  test('has a dash and a reason for what a tool cannot do', () => {
    const unable = { contender: 'hybridgrid', runs: [], missing: 'it has no cache that answers here' }
    const text = suiteTable([{ ...TABLE, rows: [row('distcc', [40]), unable] }])
    assert.ok(text.includes('|hello.c|-|40.0 ms|'), text)
    assert.match(text, /^- hybridgrid in hello\.c: it has no cache that answers here$/m)
  })
})

describe('the document', () => {
  const suite = { name: 'single-file', title: 'One file', question: 'How long?' }
  const files = { folder: 'benchmarks', versions: { abc: '0.2.0', old: '0.1.0' } }

  test('in the repository is what the recorded results give', async () => {
    const folder = join(import.meta.dirname, '../../../docs')
    const read = (name: string) => readFileSync(join(folder, name), 'utf8')
    const kept = await keptResults({ folder, file: 'BENCHMARKS.md', data: 'benchmarks' }, SUITES)
    const versions = await keptVersions(join(folder, files.folder))
    const results = currentResults(kept, versions, packageVersion)
    const expected = benchDocument(SUITES, results, { ...files, versions })
    assert.equal(read('BENCHMARKS.md'), expected, 'run: npm run bench -- --write-only')
    assert.equal(
      read('../README.md'),
      withHeadline(read('../README.md'), results),
      'run: npm run bench -- --write-only',
    )
    assert.equal(read(CHART_FILE), headlineChart(headlinesOf(results)), 'run: npm run bench -- --write-only')
  })

  test('says where, when and with which version the suites ran, and links their data', () => {
    const text = benchDocument([suite], [RESULT], files)
    assert.match(text, /^## One file\n\n\[`single-file`\]\(benchmarks\/single-file\.json\): How long\? /m)
    assert.match(text, / Measured 2026-01-02 with 0\.2\.0, in 2 rounds\.$/m)
    assert.match(text, /^- a machine$/m)
    assert.doesNotMatch(text, /quick look|Only \d|broke off|Not measured/)
  })

  test('tells runs at different revisions apart, and lists every version of a tool that was measured', () => {
    const contenders = [{ name: 'distcc', version: 'distcc 3.3', settings: [] }]
    const older = { ...RESULT, suite: 'micro', takenAt: '2026-01-01T10:00:00.000Z', revision: 'old', contenders }
    const text = benchDocument([suite, { ...suite, name: 'micro' }], [RESULT, older], files)
    assert.match(text, /^\[`single-file`.* Measured 2026-01-02 with 0\.2\.0/m)
    assert.match(text, /^\[`micro`.* Measured 2026-01-01 with 0\.1\.0/m)
    assert.match(text, /^Versions: distcc 3\.3; distcc 3\.4\.$/m)
  })

  test('keeps the lines that a run left out, in a table with their own revision and rounds', () => {
    const titled = (...titles: string[]) => titles.map((title) => ({ ...TABLE, title }))
    const stored = { ...RESULT, revision: 'old', tables: titled('a', 'b', 'c') }
    const tables = withStoredTables(titled('b', 'new'), stored)
    assert.deepEqual(
      tables.map(({ title }) => title),
      ['a', 'b', 'c', 'new'],
    )
    const text = benchDocument([suite], [{ ...RESULT, tables }], files)
    assert.match(text, /^\|new\|.*^Measured with 0\.1\.0, in 2 rounds:$.*^\|a\|[^\n]*\n\|c\|/ms)
  })

  test('marks a quick look, and names what was compiled in it', () => {
    const suites = [{ ...suite, quick: { title: 'Half a file', question: 'How soon?' } }]
    const text = benchDocument(suites, [{ ...RESULT, quick: true }], files)
    assert.match(text, /^## Half a file\n\n.*How soon\? .*\*\*A quick look: too few rounds/m)
    assert.doesNotMatch(benchDocument(suites, [RESULT], files), /Half a file/)
  })

  test('says the number of rounds once, and when results are missing', () => {
    assert.deepEqual(benchDocument([suite], [RESULT], files).match(/\d+ rounds/g), ['2 rounds'])
    const broken = { ...RESULT, failure: 'the disk is full' }
    assert.match(benchDocument([suite], [broken], files), /results are missing:\*\* the disk is full/)
  })

  test('does not claim more rounds than a baseline has had', () => {
    const rows = [row('distcc', [60]), row('hybridgrid', [30, 36])]
    const result = { ...RESULT, tables: [{ ...TABLE, title: 'from scratch', rows }] }
    assert.match(benchDocument([suite], [result], files), /in 2 rounds \(distcc in 1\)\./)
    const header = '|Work|hybridgrid|Compared with|Relative time|Runs|\n|---|--:|---|--:|--:|\n'
    assert.match(withHeadline(header, [{ ...result, suite: 'linux' }]), /\|0\.55\|1\|\n$/)
  })

  test('names suites that were never measured', () => {
    assert.match(benchDocument([suite], [], files), /^Not measured with this release: `single-file`\.$/m)
    assert.doesNotMatch(benchDocument([suite], [], files), /One file/)
  })

  test('what is kept as JSON is known again, and nothing else', () => {
    const kept: unknown = JSON.parse(JSON.stringify(RESULT))
    assert.ok(isSuiteResult(kept))
    assert.ok(isSuiteResult({ ...RESULT, failure: undefined }))
    const before = { contender: 'plain', runs: [{ value: 1, fault: null, remote: null }], missing: null }
    assert.ok(isSuiteResult({ ...RESULT, tables: [{ ...TABLE, rows: [before] }] }))
    assert.equal(isSuiteResult({ ...RESULT, tables: [{ title: 'hello.c' }] }), false)
  })
})

describe('the results that the manual shows', () => {
  const versions = { abc: '0.10.0', old: '0.9.0' }
  const shown = (result: SuiteResult, release = '0.10.0') =>
    currentResults([result], versions, release).flatMap(({ tables }) =>
      tables.map(({ title, rows }) => [title, ...rows.map(({ contender }) => contender)].join(' ')),
    )

  test('leave out a suite of an earlier release, until a table is measured again', () => {
    const stored = { ...RESULT, revision: 'old', tables: [TABLE, { ...TABLE, title: 'server.c' }] }
    assert.deepEqual(currentResults([stored], versions, '0.10.0'), [])
    assert.deepEqual(shown({ ...RESULT, tables: withStoredTables([TABLE], stored) }), ['hello.c distcc hybridgrid'])
  })

  test('last through patch releases, but not into the next minor one', () => {
    assert.deepEqual(shown(RESULT, '0.10.3'), ['hello.c distcc hybridgrid'])
    assert.deepEqual(shown(RESULT, '0.11.0'), [])
  })

  test('have no tool whose runs are older, and no earlier release to compare with', () => {
    const distcc = row('distcc', [40])
    const older = { ...distcc, runs: distcc.runs.map((run) => ({ ...run, revision: 'old' })) }
    const tables = [{ ...TABLE, rows: [older, row('0.9.0', [35]), row('hybridgrid', [30])] }]
    assert.deepEqual(shown({ ...RESULT, tables }), ['hello.c hybridgrid'])
  })
})

describe("the README's results", () => {
  const header = '|Work|hybridgrid|Compared with|Relative time|Runs|\n|---|--:|---|--:|--:|\n'
  const fromScratch = (suite: string, rows: readonly Row[]): SuiteResult => ({
    ...RESULT,
    suite,
    tables: [{ ...TABLE, title: 'from scratch', unit: 's', rows }],
  })
  const cmake = () =>
    fromScratch('cmake-yaml-cpp', [row('plain', [80, 80]), row('icecc', [10]), row('hybridgrid', [20, 20])])

  test('are rounded like the document, and have only work that was measured', () => {
    const curl = fromScratch('desk-curl', [row('plain', [495, 495]), row('icecc', [40]), row('hybridgrid', [297, 297])])
    assert.equal(
      withHeadline(`Before\n\n${header}|old|1|2|3|\n\nAfter\n`, [curl]),
      `Before\n\n${header}|curl from scratch on the simulated desk, with \`--compatible\`|297 s|plain make, 495 s|0.60|2|\n\nAfter\n`,
    )
  })

  test('have one row for all tools that were measured, with the fewest rounds among them', () => {
    assert.match(
      withHeadline(header, [cmake()]),
      /\|20\.0 s\|plain ninja, 80\.0 s<br>icecream `-j6`, 10\.0 s\|0\.25<br>2\.00\|1\|\n$/,
    )
  })

  test('are drawn as bars in proportion to their times', () => {
    const widths = headlineChart(headlinesOf([cmake()])).matchAll(/<rect [^>]*width="(\d+)"/g)
    assert.deepEqual(
      Array.from(widths, ([, width]) => Number(width)),
      [105, 420, 53],
    )
  })
})

test('a new measurement belongs to the coming release, whether or not its number is set', () => {
  assert.deepEqual([comingVersion('0.9.0', '0.9.0'), comingVersion('1.0.0', '0.9.0')], ['0.10.0', '1.0.0'])
})

describe('figures', () => {
  test('a small ratio has three digits too', () => {
    assert.deepEqual([undefined, 0, 0.002192, 0.0767, 0.1, 1.351].map(ratio), [
      '-',
      '0.00',
      '0.00219',
      '0.0767',
      '0.10',
      '1.35',
    ])
  })

  test('three digits count', () => {
    assert.deepEqual([0, 0.1234, 1.2345, 12.345, 123.45, 1234.5].map(figure), [
      '0',
      '0.12',
      '1.23',
      '12.3',
      '123',
      '1235',
    ])
  })
})

const RESULT: SuiteResult = {
  suite: 'single-file',
  quick: false,
  takenAt: '2026-01-02T10:00:00.000Z',
  revision: 'abc',
  machine: 'a machine',
  seconds: 120,
  contenders: [{ name: 'distcc', version: 'distcc 3.4', settings: ['with a server on each worker'] }],
  tables: [TABLE],
  failure: null,
}

function row(contender: string, values: readonly number[]): Row {
  const runs = values.map((value) => ({ value, fault: null, remote: null, alongside: null }))
  return { contender, runs, missing: null }
}
