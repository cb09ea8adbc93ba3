import assert from 'node:assert/strict'
import { existsSync, globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { generatedSources } from '../../scripts/generated-sources.ts'
import { DEFAULT_TOOL, TOOL_NAMES } from '../../src/base/programs/tool-names.ts'
import {
  AMBIENT_EXCEPTIONS,
  ambientNames,
  childWindowsHidden,
  circlesInC,
  FAMILY_EXCEPTIONS,
  familiesByTraits,
  foldersMadeOurWay,
  namesFamilies,
  noEscapes,
  optionsOnlyInTools,
  planningReadsThroughTable,
  READ_EXCEPTIONS,
  type Rule,
  readsUnnoted,
  type SourceFile,
  shortFiles,
  timeAndChancePassedIn,
} from './tidy-rules.ts'

const ROOT = join(import.meta.dirname, '../..')
/** By their whole path in the project. */
const NAMED_FILE = /(?<![\w./-])(?:(?:src\/[a-z]+|docs|test|scripts)\/[\w/-]+\.(?:ts|c|h|md)|[A-Z]+\.md)\b/g
const FILES = sources('src/**/*.ts')

function sources(pattern: string): readonly SourceFile[] {
  return globSync(pattern, { cwd: ROOT }).map((path) => {
    const slashed = path.replaceAll('\\', '/')
    return { path: slashed, text: readFileSync(join(ROOT, path), 'utf8') }
  })
}

const RULES: Readonly<Record<string, Rule>> = {
  'time and chance are passed in': timeAndChancePassedIn,
  'nothing escapes the types': noEscapes,
  'folders are made by makeFolder': foldersMadeOurWay,
  'child processes open no console window on Windows': childWindowsHidden,
  'gcc and clang are told apart by traits': familiesByTraits,
  'only tools know the options of compilers': optionsOnlyInTools,
  'planning reads through the path table': planningReadsThroughTable,
  'files are short': shortFiles,
}

describe('the source is tidy', () => {
  for (const [name, rule] of Object.entries(RULES)) {
    test(name, () => assert.deepEqual(FILES.flatMap(rule), []))
  }

  test('no C sources include each other', () => assert.deepEqual(circlesInC(sources('src/**/*.{c,h}')), []))

  test('files that a comment names exist', () => {
    const named = sources('src/**/*.{ts,c,h}').flatMap(({ path, text }) =>
      (text.match(NAMED_FILE) ?? []).filter((name) => !existsSync(join(ROOT, name))).map((name) => `${path}: ${name}`),
    )
    assert.deepEqual(named, [])
  })

  test('the steps of `serve` know nothing of --compatible or link-time optimization', () => {
    const steps = FILES.filter(({ path }) => path.startsWith('src/execution/serving/'))
    assert.notDeepEqual(steps, [])
    assert.deepEqual(
      steps.filter(({ text }) => /[cC]ompatible|\blto|Lto|LTO/.test(text)).map(({ path }) => path),
      [],
    )
  })

  test('only its own directory and the lists of tools and of reasons name a tool', () => {
    const lists = /\/(?:registry|tool-programs|reasons)\.ts$/
    for (const tool of TOOL_NAMES) {
      // `cc` is also a command, a file extension and part of many words, so look for it as a tool's name.
      const named = tool === DEFAULT_TOOL ? /(?:TOOL[A-Z_]+|tools)\.cc\b/ : new RegExp(tool)
      const others = FILES.filter(({ path }) => !path.startsWith(`src/tools/${tool}/`) && !lists.test(path))
      assert.deepEqual(
        others.filter(({ text }) => named.test(text)).map(({ path }) => path),
        [],
      )
    }
  })

  test('the generated sources are up to date', () => {
    for (const [path, text] of Object.entries(generatedSources()))
      assert.equal(readFileSync(join(ROOT, path), 'utf8'), text)
  })

  test('there is source to look at', () => assert.ok(FILES.length > 20))

  test('every exception is still needed', () => {
    for (const each of Object.keys(READ_EXCEPTIONS))
      assert.ok(
        FILES.some(({ path, text }) => path.startsWith(each) && readsUnnoted(text)),
        each,
      )
    for (const path of Object.keys(FAMILY_EXCEPTIONS)) {
      assert.ok(namesFamilies(FILES.find((file) => file.path === path)?.text ?? ''), path)
    }
    for (const [path, { names }] of Object.entries(AMBIENT_EXCEPTIONS)) {
      const used = ambientNames(FILES.find((file) => file.path === path)?.text ?? '')
      assert.deepEqual(
        names.filter((name) => !used.includes(name)),
        [],
        path,
      )
    }
  })
})

describe('the rules bite', () => {
  const bites = (rule: Rule, path: string, text: string) => assert.equal(rule({ path, text }).length, 1, text)
  const spares = (rule: Rule, path: string, text: string) => assert.deepEqual(rule({ path, text }), [], text)

  test('on reads that a plan would not note', () => {
    for (const text of [
      "import { existsSync } from 'node:fs'",
      "import fs from 'node:fs'",
      "import { namesIn } from '../../base/files/names-in.ts'",
      'const { treeFiles } = components',
      'process.env.CPATH',
    ]) {
      bites(planningReadsThroughTable, 'src/tools/cc/a.ts', text)
      spares(planningReadsThroughTable, 'src/tools/cc/worker/a.ts', text)
    }
    spares(planningReadsThroughTable, 'src/toolchain/a.ts', 'disk.namesIn(folder)')
  })

  test('on C sources that include each other', () => {
    const there = { path: 'src/launcher/call.c', text: '#include "call.h"\n#include "session.h"\n' }
    const back = { path: 'src/launcher/session.h', text: '#include "call.h"\n' }
    assert.equal(circlesInC([there, back]).length, 2)
    assert.deepEqual(circlesInC([there, { ...back, text: '' }]), [])
  })

  test('on ambient time and chance', () => {
    for (const code of [
      'const now = Date.now()',
      'performance.now()',
      'setTimeout(() => {}, 5)',
      'globalThis.setInterval(f, 5)',
      'const id = Math.random()',
      'read(AbortSignal.timeout(100))',
    ]) {
      bites(timeAndChancePassedIn, 'src/agent/agent.ts', code)
    }
    bites(timeAndChancePassedIn, 'src/base/random.ts', 'const seed = Date.now()')
    spares(timeAndChancePassedIn, 'src/base/clock.ts', 'const now = Date.now()')
    spares(timeAndChancePassedIn, 'src/agent/agent.ts', '// Never Date.now(): a test could not own it.')
    spares(timeAndChancePassedIn, 'src/agent/agent.ts', 'new Date(clock.wallTime())')
  })

  test('on escapes from the types, and default exports', () => {
    bites(noEscapes, 'src/base/a.ts', 'const value = thing as any')
    bites(noEscapes, 'src/base/a.ts', 'export default function a() {}')
    bites(noEscapes, 'src/base/a.ts', 'export { a as default }')
    spares(noEscapes, 'src/base/a.ts', '/* as any */ const id = text as PeerId')
  })

  test('on folders that Node makes', () => {
    bites(foldersMadeOurWay, 'src/base/a.ts', 'mkdirSync(join(a, b), { recursive: true })')
    bites(foldersMadeOurWay, 'src/base/a.ts', 'await mkdir(home, { recursive: true, mode: 0o700 })')
    spares(foldersMadeOurWay, 'src/base/a.ts', 'mkdirSync(path)\nrmSync(path, { recursive: true })')
  })

  test('on child processes that would open a window', () => {
    const imports = "import { spawn } from 'node:child_process'\n"
    bites(childWindowsHidden, 'src/node/a.ts', `${imports}spawn(a(), b)\nspawn(a(), b, { windowsHide: true })`)
    spares(childWindowsHidden, 'src/node/a.ts', `${imports}/a/.exec(b)`)
    spares(childWindowsHidden, 'src/cli/a.ts', `${imports}spawn(a, b)`)
  })

  test('on comparisons with the name of a compiler family', () => {
    bites(familiesByTraits, 'src/toolchain/a.ts', "if (toolchain.family !== 'gcc') return")
    bites(familiesByTraits, 'src/toolchain/a.ts', "switch (family) { case 'clang': }")
    bites(familiesByTraits, 'src/toolchain/a.ts', 'const FLAGS: Record<CompilerFamily, string> = {}')
    spares(familiesByTraits, 'src/toolchain/a.ts', "const names = ['gcc', 'clang'] // family === 'gcc'")
    spares(familiesByTraits, 'src/tools/cc/families/a.ts', "family === 'gcc'")
  })

  test('on options of gcc in the core', () => {
    bites(optionsOnlyInTools, 'src/execution/privacy/a.ts', "args.includes('-flto=thin')")
    bites(optionsOnlyInTools, 'src/cache/a.ts', "arg === '-D'")
    spares(optionsOnlyInTools, 'src/tools/cc/a.ts', "arg === '-o'")
  })

  test('on long files', () => {
    bites(shortFiles, 'src/base/a.ts', 'a\n'.repeat(401))
    spares(shortFiles, 'src/base/a.ts', 'a\n'.repeat(400))
  })
})
