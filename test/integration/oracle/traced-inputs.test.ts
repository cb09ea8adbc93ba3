import assert from 'node:assert/strict'
import { execFile, spawnSync } from 'node:child_process'
import { copyFileSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { promisify } from 'node:util'
import { findInPath } from '../../../src/toolchain/toolchain-driver.ts'
import { SLOW } from '../../lab/slow-tests.ts'
import { writeProject } from './called-twice.ts'
import { CHAPTERS } from './chapters.ts'
import { isHarmless } from './harmless-files.ts'
import { linkTree } from './link-tree.ts'
import { machineEnvironment } from './oracle-mesh.ts'
import { type OracleRow, oracleTable } from './oracle-table.ts'
import { ORACLE_LINKS, ORACLE_PROJECT } from './project.ts'
import { MODULE_ROWS } from './rows-of-modules.ts'
import { NO_STRACE } from './traced-files.ts'
import { InputAudit } from './unaccounted-files.ts'

/** Command lines for targets and sanitizers that the oracle's worker cannot be expected to have. */
const MORE_ROWS = oracleTable(`
  for a Cortex-M           | arm-none-eabi-gcc | -mcpu=cortex-m4 -mthumb -mfloat-abi=hard -mfpu=fpv4-sp-d16 -c main.c | tree
  with a smaller C library | arm-none-eabi-gcc | -mcpu=cortex-m0 --specs=nano.specs -c main.c | tree
  for one device           | avr-gcc | -mmcu=atmega328p -c bare.c | tree
  for a bare machine       | clang | --target=armv7m-none-eabi -c bare.c | tree
  for another bare machine | clang | --target=riscv32-unknown-elf -march=rv32imac -c bare.c | tree
  for the web              | clang | --target=wasm32-wasi -c bare.c | tree
  for Windows              | clang | --target=x86_64-w64-mingw32 -c bare.c | tree
  for a Mac                | clang | --target=arm64-apple-macos13 -isysroot $PWD/sys -c bare.c | tree
  for a Pi, with its libc  | clang | --target=aarch64-linux-gnu -c main.c | tree
  with the memory sanitizer | clang | -fsanitize=memory -c bare.c | tree
  with the thread sanitizer | gcc clang | -fsanitize=thread -c bare.c | tree
  with tagged addresses    | clang | --target=aarch64-linux-gnu -fsanitize=hwaddress -c bare.c | tree
  with tagged memory       | clang | --target=aarch64-linux-android -march=armv8.5-a+memtag -fsanitize=memtag -c bare.c | tree
  with traced data         | clang | -fsanitize=dataflow -c bare.c | tree
  with checked calls       | clang | -fsanitize=cfi -flto -fvisibility=hidden -c bare.c | tree
  with checked integers    | clang | -fsanitize=integer,nullability -c bare.c | tree
  without an ignore list   | clang | -fsanitize=fuzzer-no-link,safe-stack -c bare.c | tree
  with another C++ library | clang++ | -stdlib=libc++ -c plain.cpp | tree
  by the path of a link    | gcc clang | -no-canonical-prefixes -c main.c | tree
`)
const ROWS = [...MORE_ROWS, ...Object.values(CHAPTERS).flat()]

const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-traced-')))
const project = join(root, 'project')
const CONFIGURED = join(root, 'llvm/bin/clang')

/** Each compiler, and the tools of the rows that it runs. */
const COMPILERS: Readonly<Record<string, readonly string[]>> = {
  gcc: ['gcc'],
  'g++': ['g++'],
  clang: ['clang'],
  'clang++': ['clang++'],
  'clang-19': ['clang'],
  'clang++-19': ['clang++'],
  'aarch64-linux-gnu-gcc': ['gcc'],
  'arm-none-eabi-gcc': ['gcc', 'arm-none-eabi-gcc'],
  'avr-gcc': ['avr-gcc'],
}
/** These are only another version or target of a compiler that is always traced. */
const SLOW_COMPILERS: ReadonlySet<string> = new Set(['clang-19', 'clang++-19', 'aarch64-linux-gnu-gcc'])

const CACHED_LOCALLY: ReadonlySet<string> = new Set(['configure-test', 'preprocess-only', 'precompiled-header'])
/** Options whose values make no difference to which kinds of files are read. */
const SAME_KIND = /^(-[DUIOo]|-W(?![alp],)|-std=|-f\w+-prefix-map=).*/s

/** Not what only changes diagnostics or the format of debug information. */
const MAY_READ = /^(?!-W$|-f(?:no-|diag|color|message|show)|-g(?!split|embed|$)|TERM|COL)/
/** What is tried again with further versions and targets of a compiler. */
const MAY_READ_MORE = /^(?:\.|-[mi]|-g$|--?(?:target|s|cov)|-no|-f(?:san|prof|lto|xray|openmp|exec|input))/

suite('a compiler touches no file that its action does not account for', { skip: NO_STRACE, concurrency: 2 }, () => {
  const audit = new InputAudit(root)
  before(() => writeProject(project, ORACLE_PROJECT, ORACLE_LINKS))
  after(async () => {
    await audit.stop()
    rmSync(root, { recursive: true, force: true })
  })

  for (const [compiler, tools] of Object.entries(COMPILERS)) {
    const offered = ROWS.filter(
      ({ tool, after = 0 }) => tools.includes(tool) && (after === 0 || major(compiler) > after),
    )
    const rows = withNewOptions(offered, compiler === tools[0] ? MAY_READ : MAY_READ_MORE)
    const skip = (SLOW_COMPILERS.has(compiler) && SLOW) || (installed(compiler) === undefined && 'not installed')
    test(compiler, { skip }, () => check(audit, compiler, rows))
  }

  const clang = installed('clang-19')
  test('clang-19 with configuration files', { skip: clang === undefined && 'not installed' }, () => {
    mkdirSync(dirname(CONFIGURED), { recursive: true })
    copyFileSync(realpathSync(clang ?? ''), CONFIGURED)
    symlinkSync(join(realpathSync(clang ?? ''), '../../lib'), join(root, 'llvm/lib'))
    const files = {
      'clang.cfg': '@common.txt -isystem <CFGDIR>',
      'common.txt': '-include board.h',
      'board.h': '',
      'aarch64-unknown-linux-gnu.cfg': '-fsanitize=undefined',
    }
    for (const [name, text] of Object.entries(files)) writeFileSync(join(dirname(CONFIGURED), name), text)
    return check(
      audit,
      CONFIGURED,
      MORE_ROWS.filter(({ tool }) => tool === 'clang'),
    )
  })
})

function installed(tool: string): string | undefined {
  return findInPath(tool, machineEnvironment()['PATH']?.split(delimiter) ?? [])
}

function major(compiler: string): number {
  return Number.parseInt(spawnSync(compiler, ['-dumpversion'], { encoding: 'utf8' }).stdout, 10)
}

/** To keep the test short, only rows that may be cached and bring an option or a variable that no earlier one has. */
function withNewOptions(rows: readonly OracleRow[], counted: RegExp): readonly OracleRow[] {
  const seen = new Set<string>()
  return rows.filter(({ name, args, place, situation }) => {
    if (place.at === 'local' && !CACHED_LOCALLY.has(place.reason)) return false
    const options = args.map((arg) => (arg.startsWith('-') ? arg.replace(SAME_KIND, '$1') : arg.replace(/^.*\./s, '.')))
    const before = seen.size
    for (const feature of [...options, ...Object.keys(situation.env)]) if (counted.test(feature)) seen.add(feature)
    return seen.size > before || MODULE_ROWS.some((row) => row.name === name)
  })
}

async function check(audit: InputAudit, compiler: string, rows: readonly OracleRow[]): Promise<void> {
  /** With the first row that shows it. */
  const unaccounted = new Map<string, string>()
  let traced = 0
  for (const row of rows) {
    const { env: variables, before: preparation, folder } = row.situation
    const home = join(mkdtempSync(join(root, 'call-')), 'project')
    const cwd = join(home, folder)
    const inFolder = (word: string) => word.replaceAll('$PWD', cwd)
    const given = Object.entries(variables).map(([name, value]) => [name, inFolder(value)])
    const env = { ...machineEnvironment(), PWD: cwd, ...Object.fromEntries(given) }
    linkTree(project, home)
    // Only the same version of clang can import a compiled module.
    const script = preparation?.replaceAll(`${row.tool} `, `${MODULE_ROWS.includes(row) ? compiler : row.tool} `)
    if (script !== undefined) await promisify(execFile)('sh', ['-ec', script], { cwd, env })
    const files = await audit.unaccounted(compiler, row.args.map(inFolder), { cwd, env, log: `${home}.trace` })
    if (files !== undefined) traced += 1
    for (const file of files?.filter((file) => !isHarmless(file)) ?? []) {
      const finding = `${file.use} ${file.path.replace(home, '.')}`
      if (!unaccounted.has(finding)) unaccounted.set(finding, row.args.join(' '))
    }
    rmSync(dirname(home), { recursive: true })
  }
  assert.deepEqual(
    [...unaccounted].map((pair) => pair.join(' in: ')),
    [],
  )
  assert.ok(traced > rows.length / 2, `only ${traced} of ${rows.length} calls could be traced`)
}
