import assert from 'node:assert/strict'
import { test } from 'node:test'
import { asked, formatName, PLAIN_FORMAT } from '../../../../../src/action/diagnostic-format.ts'
import { sha256 } from '../../../../../src/base/data/digest.ts'
import { Queries } from '../../../../../src/toolchain/queries.ts'
import type { ToolchainId } from '../../../../../src/toolchain/toolchain.ts'
import {
  type Audience,
  diagnosticsFormatFor,
  isDiagnosticsFormat,
  withoutRecordedOptions,
} from '../../../../../src/tools/cc/diagnostics/choose-format.ts'
import { knownColours, probeColours } from '../../../../../src/tools/cc/diagnostics/diagnostics-probe.ts'
import { isEnglishLocale, localeByName } from '../../../../../src/tools/cc/diagnostics/message-locale.ts'

const GCC = { family: 'gcc', version: 'gcc 12.2.0' } as const
const CLANG = { family: 'clang', version: 'clang 14.0.6' } as const

function format(toolchain: Audience['toolchain'], env: Readonly<Record<string, string>>, ...args: readonly string[]) {
  const audience = { toolchain, args, env: new Map(Object.entries(env)), stderrIsTerminal: true }
  const found = diagnosticsFormatFor(audience, 'utf8')
  return found && formatName(found)
}

test('a terminal is spoken to in colours where gcc or clang would use them', () => {
  assert.equal(format(GCC, { TERM: 'xterm' }), '-fdiagnostics-color=always')
  assert.equal(format(GCC, { TERM: 'few' }), '-fdiagnostics-color=always')
  assert.equal(format(GCC, { TERM: 'dumb' }), '')
  assert.equal(format(GCC, {}), '')
  assert.equal(format(GCC, { TERM: 'xterm', GCC_COLORS: 'error=1' }), '-fdiagnostics-color=always\nGCC_COLORS=error=1')
  assert.equal(format(CLANG, { TERM: 'xterm' }), '-fcolor-diagnostics')
  assert.equal(format(CLANG, { TERM: 'dumb' }), '')
})

test('clang has a diagnostics format at every terminal, so that its results are cached', () => {
  const iTerm2 = { TERM: 'xterm-256color', TERMINFO_DIRS: '/Applications/iTerm.app/Contents/Resources/terminfo' }
  assert.equal(format(CLANG, iTerm2), '-fcolor-diagnostics')
  assert.equal(format(CLANG, { TERM: 'xterm-ghostty', TERMINFO: '/ghostty' }), '-fcolor-diagnostics')
  assert.equal(format(CLANG, { TERM: 'few' }), '')
  assert.equal(format({ ...CLANG, version: 'clang 17.0.1' }, { TERM: 'xterm', NO_COLOR: '1' }), '')
})

test('at an unusual terminal clang is asked once whether it uses colours, and its answer counts', async () => {
  const queries = new Queries({ clock: { now: () => 0, wallTime: () => 0 } })
  const toolchain = { ...CLANG, id: sha256('clang') as ToolchainId, target: 'x86_64-linux-gnu', driver: '/bin/clang' }
  const env = new Map([['TERM', 'alacritty']])
  assert.equal(knownColours(queries, toolchain, env), false)
  assert.equal(await probeColours(queries, toolchain, env, async () => undefined), undefined)
  const logged = '[Logging clang options]\n "/bin/clang" "-cc1" "-fcolor-diagnostics" "-x" "c" "/dev/null"\n'
  assert.equal(await probeColours(queries, toolchain, env, async () => logged), true)
  assert.equal(await probeColours(queries, toolchain, env, () => assert.fail('asked again')), true)
  const audience = {
    toolchain,
    args: [],
    env,
    stderrIsTerminal: true,
    colours: knownColours(queries, toolchain, env),
  }
  assert.deepEqual(diagnosticsFormatFor(audience, 'utf8')?.args, ['-fcolor-diagnostics'])
})

test('clang is told how wide the terminal is as it would find out itself: from COLUMNS, and since 21 from the terminal', () => {
  const newer = { ...CLANG, version: 'clang 21.1.0' } as const
  const terminal = { TERM: 'dumb', HG_TERMINAL_COLUMNS: '80' }
  assert.equal(format(CLANG, terminal), '')
  assert.equal(format(newer, terminal), '-fmessage-length=80')
  assert.equal(format(newer, { TERM: 'dumb', HG_TERMINAL_COLUMNS: '0' }), '')
  for (const clang of [CLANG, newer])
    assert.equal(format(clang, { ...terminal, COLUMNS: '50' }), '-fmessage-length=50', clang.version)
})

test('gcc is asked for links where only it can make them', () => {
  const newest = { family: 'gcc', version: 'gcc 16.2.0' } as const
  const both = '-fdiagnostics-color=always\n-fdiagnostics-urls=always'
  const plain = '-fdiagnostics-color=always'
  const TERM = 'xterm-256color'
  assert.equal(format(newest, { TERM }, '-O2', '-c', 'x.c'), both)
  assert.equal(format(newest, { TERM }, '-fdiagnostics-urls=never', '-c', 'x.c'), plain)
  assert.equal(format(newest, { TERM, GCC_URLS: 'no' }), plain)
  assert.equal(format(newest, { TERM: 'xterm' }), plain)
  assert.equal(format(GCC, { TERM }), plain)
})

test('what cannot be told beforehand is left to the compiler', () => {
  assert.equal(format(CLANG, { TERM: 'xterm' }, '-frecord-command-line'), undefined)
  assert.equal(format(CLANG, { TERM: 'xterm' }, '-c', 'x.s'), undefined, 'it would call the option unused')
  assert.equal(format(CLANG, { TERM: 'xterm' }, '-c', 'x.S'), '-fcolor-diagnostics')
  assert.equal(format(GCC, { TERM: 'xterm' }, '-fdiagnostics-color=auto'), undefined)
  assert.equal(format(GCC, { TERM: 'xterm', GCC_COLORS: 'error=1\n' }), undefined)
})

test('a diagnostics format can change only the diagnostics, whoever sends it', () => {
  const says = (args: readonly string[], env: readonly string[] = []) => isDiagnosticsFormat({ args, env }, 'gcc')
  assert.equal(
    says(['-fdiagnostics-color=always', '-fdiagnostics-urls=always', '-fmessage-length=80'], ['LC_ALL=C']),
    true,
  )
  for (const option of ['-O0', '-DX', 'x.c', '-fdiagnostics-urls=auto', '-fmessage-length=8\n-O0'])
    assert.equal(says([option]), false, option)
  for (const variable of ['LC_ALL=de_DE', 'CPATH=/x', 'GCC_COLORS=\n'])
    assert.equal(says([], [variable]), false, variable)
  assert.equal(isDiagnosticsFormat({ args: ['-fdiagnostics-urls=always'], env: [] }, 'clang'), false)
})

test('what gcc would write down is asked apart', () => {
  const colours = '-fdiagnostics-color=always'
  const format = { args: [colours, '-fdiagnostics-urls=always'], env: ['LC_ALL=C'] }
  for (const call of ['-O2', '-g0', '-gno-record-gcc-switches'])
    assert.equal(withoutRecordedOptions(format, 'gcc', [call]), format)
  for (const call of ['-g', '-ggdb3', '-flto=auto', '-fverbose-asm'])
    assert.deepEqual(withoutRecordedOptions(format, 'gcc', [call]), { args: [colours], env: ['LC_ALL=C'] })
})

test('the options of a format come first, so that the user’s win, and its variables replace others', () => {
  const call = { args: ['-c', 'main.c'], env: ['CPATH=/x', 'LC_ALL=C.UTF-8'] }
  assert.deepEqual(asked(call, { args: ['-fcolor-diagnostics'], env: ['LC_ALL=C'] }), {
    args: ['-fcolor-diagnostics', '-c', 'main.c'],
    env: ['CPATH=/x', 'LC_ALL=C'],
  })
  assert.deepEqual(asked(call, PLAIN_FORMAT), call)
})

test('names of locales promise quotes of UTF-8 or ASCII, for sure where every C library has them', () => {
  const told = (env: Readonly<Record<string, string>>, target = 'x86_64-linux-gnu') => {
    const { messageLocale, sure } = localeByName(new Map(Object.entries(env)), { target })
    return `${messageLocale}${sure ? '' : ', maybe'}`
  }
  assert.equal(told({}), 'ascii')
  assert.equal(told({}, 'x86_64-alpine-linux-musl'), 'utf8')
  assert.equal(told({ LANG: 'C.UTF-8' }), 'utf8')
  assert.equal(told({ LANG: 'C.UTF-8', LANGUAGE: 'de' }), 'utf8, maybe')
  assert.equal(told({ LANG: 'en_US.UTF-8' }), 'utf8, maybe')
  assert.equal(told({ LANG: 'en_US.UTF-8', LC_ALL: 'C' }), 'ascii')
  assert.equal(told({ LANG: 'en_US.UTF-8', LC_CTYPE: 'C' }), 'ascii, maybe')
  assert.equal(told({ LANG: 'de_DE.ISO-8859-1' }), 'other')
})

test('assemblers have no translation for American English', () => {
  const hears = (env: Readonly<Record<string, string>>) => isEnglishLocale(new Map(Object.entries(env)))
  for (const env of [
    {},
    { LANG: 'en_US.UTF-8' },
    { LANG: 'en_US.UTF-8', LANGUAGE: 'en_US:en' },
    { LANG: 'de_DE.UTF-8', LC_MESSAGES: 'C' },
    { LC_ALL: 'C.UTF-8' },
  ])
    assert.ok(hears(env), JSON.stringify(env))
  for (const env of [
    { LANG: 'en_GB.UTF-8' },
    { LANG: 'de_DE.UTF-8' },
    { LANG: 'en_US.UTF-8', LANGUAGE: 'de:en' },
    { LANG: 'en_US@x' },
  ])
    assert.ok(!hears(env), JSON.stringify(env))
})
