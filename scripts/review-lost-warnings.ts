import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, extname, join, resolve } from 'node:path'
import { compilerFamily } from '../src/toolchain/compiler-names.ts'
import { listedWarnings, messagesOfText, missingFrom, plainMessages, type Sample } from './lost-warnings.ts'

// Lists the messages that preprocessed mode loses, by compiling a compiler's own tests with all of its warnings:
//   node scripts/review-lost-warnings.ts clang-99 llvm/clang/test/{Lexer,Parser,Preprocessor,Sema*}
//   node scripts/review-lost-warnings.ts gcc-99 gcc/gcc/testsuite/{c-c++-common,gcc.dg,g++.dg}
// A line that begins with `lost` needs a rule in src/tools/cc/preprocessed. One that begins with `local` has one.

const [compiler = 'gcc', ...folders] = process.argv.slice(2)
const isClang = compilerFamily(compiler) === 'clang'
/** Further tests that name the same options rarely show anything new. */
const TESTS_PER_OPTIONS = Number(process.env['TESTS_PER_OPTIONS'] ?? 4)
/** They are no warnings, need a value, or keep every compile of gcc out of preprocessed mode. */
const LEFT_OUT = /^-W(?:error|fatal-errors|system-headers|larger-than-|abi$|traditional$|unused-macros|invalid-pch)/
const LANGUAGES: Readonly<Record<string, 'c' | 'c++'>> = {
  '.c': 'c',
  '.m': 'c',
  '.C': 'c++',
  '.cc': 'c++',
  '.cpp': 'c++',
}

const listed = { c: listedWarnings(compiler, 'c'), 'c++': listedWarnings(compiler, 'c++') }
const given = new Set<string>()
const folder = mkdtempSync(join(tmpdir(), 'hg-warnings-'))
try {
  for (const path of tests()) review(path)
} finally {
  rmSync(folder, { recursive: true })
}
const names = new Set([...listed.c, ...listed['c++']].map((option) => option.replace(/=.*/, '')))
const unseen = [...names].filter((name) => !given.has(name))
console.log(`${given.size} kinds of messages were compared. No test gave these, some of which are groups:`, ...unseen)

function* tests(): Iterable<string> {
  const counts = new Map<string, number>()
  const paths = folders.flatMap((top) => readdirSync(top, { recursive: true }).map((name) => resolve(top, `${name}`)))
  for (const path of paths.filter((each) => extname(each) in LANGUAGES).sort()) {
    const text = readFileSync(path, 'latin1')
    if (!/(?:dg|expected)-warning/.test(text)) continue
    const options = String(text.match(/(?<=[\s"])-W[\w+=-]+/g)?.sort() ?? (isClang ? path : dirname(path)))
    counts.set(options, (counts.get(options) ?? 0) + 1)
    if ((counts.get(options) ?? 0) <= TESTS_PER_OPTIONS) yield path
  }
}

/** Compiles a test as the main file, as a header, and as a branch that is not taken. */
function review(path: string): void {
  const [suffix, text] = [extname(path), readFileSync(path, 'latin1')]
  const settings = [
    `-I${dirname(path)}`,
    ...(/-std=(?:c|gnu)[\w+]+/.exec(text) ?? []),
    ...(isClang ? ['-fblocks'] : []),
  ]
  const warnings = isClang ? ['-Weverything'] : listed[LANGUAGES[suffix] ?? 'c'].filter((name) => !LEFT_OUT.test(name))
  writeFileSync(join(folder, `test${suffix}`), text, 'latin1')
  writeFileSync(join(folder, `includer${suffix}`), `#include "test${suffix}"\n`)
  writeFileSync(join(folder, `skipped${suffix}`), `int a;\n#if 0\n${text}\n#endif\n`, 'latin1')
  for (const source of ['test', 'includer', 'skipped'].map((name) => name + suffix)) {
    const sample = { compiler, folder, source, options: [...settings, ...warnings] }
    const plain = plainMessages(sample)
    const kept = plain.length === 0 ? undefined : messagesOfText(sample, 'unchecked')
    if (kept === undefined) continue
    for (const message of plain) given.add(message)
    for (const kind of missingFrom(kept, plain)) {
      const only = warnings.findLast((option) => option.replace(/=.*/, '') === kind) ?? kind
      const options = kind.startsWith('-W') ? [...settings, only] : settings
      console.log(`${verdict({ ...sample, options }, kind)}\t${kind}\t${source}\t${path}`)
    }
  }
}

function verdict(sample: Sample, kind: string): string {
  const kept = messagesOfText(sample, 'checked')
  if (kept === undefined) return 'local'
  return missingFrom(kept, plainMessages(sample)).includes(kind) ? 'lost' : 'kept'
}
