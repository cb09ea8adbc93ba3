import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { compilerFamily } from '../src/toolchain/compiler-names.ts'
import { FAMILIES } from '../src/tools/cc/families/families.ts'
import { matchOption } from '../src/tools/cc/option-allowlist/option.ts'

/** One option, as a compiler tells of it. */
export interface ToldOption {
  /** With the `=` that its value follows, if it has one. */
  readonly name: string
  readonly says: string
}

/** Options of a compiler that keep its compiles local only because nobody has looked at them yet. */
export function unknownOptions(compiler: string): readonly ToldOption[] {
  const table = FAMILIES[compilerFamily(compiler) ?? 'gcc'].driver.options
  const unknown = compilerOptions(compiler).filter(
    ({ name }) => !table.whole.has(name) && matchOption(table, [name, 'value'], 0) === undefined,
  )
  // clang 14 also lists the options of clang-cl.
  const rejected = rejectedOptions(compiler, unknown)
  return unknown.filter(({ name }) => !rejected.has(name))
}

function rejectedOptions(compiler: string, options: readonly ToldOption[]): ReadonlySet<string | undefined> {
  const args = ['-###', ...options.flatMap(({ name }) => [name, '-w'])]
  const { stderr } = spawnSync(compiler, args, { encoding: 'utf8' })
  return new Set([...stderr.matchAll(/unknown argument:? '([^']+)'/g)].map(([, name]) => name))
}

/** All options that a compiler says it has, by name. */
export function compilerOptions(compiler: string): readonly ToldOption[] {
  const told =
    compilerFamily(compiler) === 'clang'
      ? [...clangOptions(compiler), ...driverOptions(compiler)]
      : gccOptions(compiler)
  const options = new Map<string, ToldOption>()
  for (const { name, says } of told) {
    // `-falign-loops=<number>`, `-fstrub=all`; what holds a colon is for a driver that speaks to Windows.
    const plain = name.replace(/[<[{].*/, '').replace(/=.+/, '=')
    if (/^--?[^-:][^:]*$/.test(plain) && says.length >= (options.get(plain)?.says.length ?? 0)) {
      options.set(plain, { name: plain, says })
    }
  }
  return [...options.values()]
}

/** Targets whose processors clang is asked for. One that it was built without lists none. */
const CLANG_TARGETS = 'x86_64 i686 aarch64 arm-none-eabi riscv32 riscv64 powerpc64le mips s390x loongarch64 avr wasm32'

/** Each `-march=`, `-mcpu=`, `-mtune=` and `-mfpu=` with each value that a compiler lists. */
export function processorOptions(compiler: string): readonly string[] {
  const names = ['-march=', '-mcpu=', '-mtune=', '-mfpu=']
  const said = (args: readonly string[]) =>
    spawnSync(compiler, [...args, '-fsyntax-only', '-x', 'c', '/dev/null'], {
      encoding: 'utf8',
      env: { ...process.env, LC_ALL: 'C' },
    }).stderr
  // A compiler lists the valid values when it rejects one.
  const rejecting = names.flatMap((name) => {
    const [, values = ''] = /valid .*are: ([^;\n]+)/.exec(said([`${name}?-`])) ?? []
    return values.match(/[^\s,]+/g)?.map((value) => name + value) ?? []
  })
  if (compilerFamily(compiler) !== 'clang') return rejecting
  const processors = CLANG_TARGETS.split(' ').flatMap(
    (target) => said([`--target=${target}`, '--print-supported-cpus']).match(/(?<=^\t)\S+/gm) ?? [],
  )
  return [...rejecting, ...processors.flatMap((value) => [`-mcpu=${value}`, `-mtune=${value}`])]
}

/** The options that clang takes after `-mllvm` and that have a value, which `says` names: `uint`, `filename`. */
export function llvmOptions(clang: string): readonly ToldOption[] {
  const help = llvmHelp(clang)
  return [...help.matchAll(/^ +(--[\w-]+)\[?=<([^>]+)>/gm)].map(([, name = '', says = '']) => ({ name, says }))
}

export function llvmHelp(clang: string): string {
  return printed(clang, ['-mllvm', '--help-list-hidden', '-fsyntax-only', '-x', 'c', '/dev/null'])
}

/** A line each: the name, a tab, what it does. */
function clangOptions(compiler: string): readonly ToldOption[] {
  return printed(compiler, ['--autocomplete=-'])
    .split('\n')
    .map((line) => line.split('\t'))
    .map(([name = '', says = '']) => ({ name, says }))
}

/** An entry of the option table that clang's driver was built from. */
export interface DriverOption extends ToldOption {
  /** Whether its value is always the next argument. */
  readonly isSeparate: boolean
  readonly aliasOf: string | undefined
}

/** Includes the aliases that `--autocomplete` leaves out. Empty without the development headers of clang 18 or 19. */
export function driverOptions(clang: string): readonly DriverOption[] {
  const file = join(printed(clang, ['-print-resource-dir']).trim(), '../../../include/clang/Driver/Options.inc')
  const entries = existsSync(file) ? [...readFileSync(file, 'utf8').matchAll(DRIVER_OPTION)] : []
  const names = new Map(entries.map(([, name, id]) => [id, name]))
  return entries.map(([, name = '', , kind, alias]) => {
    const aliasOf = names.get(alias)
    return { name, says: aliasOf === undefined ? '' : `Same as ${aliasOf}.`, isSeparate: kind === 'Separate', aliasOf }
  })
}

/** Prefix, name, id, kind, group, alias, the alias's arguments, flags and visibility. */
const DRIVER_OPTION =
  /^OPTION\(\w+, "(-[^"]+)", (\w+), (\w+), \w+, (\w+), (?:nullptr|"[^"]*"), [^,]*, [^,]*DefaultVis/gm

/** `  -fNAME   What it does`, and more of that on further lines that are indented deeper. */
function gccOptions(compiler: string): readonly ToldOption[] {
  const classes = ['common', 'optimizers', 'warnings', 'c', 'c++', 'target', 'undocumented'].map(
    (name) => `--help=${name}`,
  )
  const entries = printed(compiler, classes).matchAll(/^ {2}(-\S+)(.*(?:\n {8,}.*)*)/gm)
  return [...entries].map(([, name = '', says = '']) => ({ name, says: says.replace(/\s+/g, ' ').trim() }))
}

function printed(compiler: string, args: readonly string[]): string {
  return spawnSync(compiler, args, { encoding: 'utf8', maxBuffer: 1 << 24, env: { ...process.env, LC_ALL: 'C' } })
    .stdout
}
