import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { globSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { suite, test } from 'node:test'
import { cmakeOptions, mesonOptions, refusedAmong } from '../../scripts/build-system-options.ts'
import {
  compilerOptions,
  driverOptions,
  llvmOptions,
  processorOptions,
  unknownOptions,
} from '../../scripts/compiler-options.ts'
import { llvmSwitches, switchObserver } from '../../scripts/llvm-switches.ts'
import { compilerFamily } from '../../src/toolchain/compiler-names.ts'
import { parseCommandLine } from '../../src/tools/cc/calls/command-line.ts'
import { relevantEnvironment, STARTING_VARIABLES } from '../../src/tools/cc/calls/environment.ts'
import { isRefusedEnvironment } from '../../src/tools/cc/calls/refused-environment.ts'
import { FAMILIES } from '../../src/tools/cc/families/families.ts'
import { LLVM_SWITCHES } from '../../src/tools/cc/option-allowlist/llvm-switches.ts'
import { matchOption } from '../../src/tools/cc/option-allowlist/option.ts'

/** What a compiler says of an option that reads or writes the file that it names; `list=<file>` has a row of its own. */
const NAMES_A_FILE = /(?<!=)<(?:file|path|dir)|\b(?:path|file) to\b|\bto file\b|\b(?:in|from|into) (?:the )?<?file\b/i

suite('the options that compilers say they have', () => {
  for (const compiler of ['gcc', 'aarch64-linux-gnu-gcc', 'arm-none-eabi-gcc', 'clang', 'clang-19', 'clang-22']) {
    const skip = spawnSync(compiler, ['--version']).status === 0 ? false : `${compiler} is not installed`

    test(`${compiler}: each was looked at, and is distributable or not for a reason`, { skip }, () => {
      const unknown = unknownOptions(compiler).map(({ name, says }) => `${name}: ${says}`)
      assert.deepEqual(unknown, [], `see scripts/review-compiler-options.ts for what to do`)
    })

    test(`${compiler}: none that names a file is taken for harmless`, { skip }, () => {
      const table = FAMILIES[compilerFamily(compiler) ?? 'gcc'].driver.options
      const harmless = compilerOptions(compiler).filter(({ name, says }) => {
        const match = matchOption(table, [name, 'value'], 0)
        return match !== undefined && /^-[fgmW]$/.test(match.name) && name.endsWith('=') && NAMES_A_FILE.test(says)
      })
      assert.deepEqual(harmless, [])
    })
  }
})

/** Reports each variable that a process asks for. */
const GETENV_LOGGER = `#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdio.h>
char *getenv(const char *name) {
  dprintf(3, "%s\\n", name);
  return ((char *(*)(const char *))dlsym(RTLD_NEXT, "getenv"))(name);
}`
/** Variables that need no row, because the driver's commands show their effect, or because they have none on a compile. */
const HARMLESS_VARIABLES = new Set([
  ...['AS_SECURE_LOG_FILE', 'ELF_PACKAGE_METADATA', 'LPATH', 'NO_PKG_METADATA', 'ROCM_PATH', 'path_ROOT'],
  ...['LLVM_IGNORED_ENV_VAR', 'bar', 'MAKEFLAGS', ...STARTING_VARIABLES],
])

suite('the variables that compilers read', () => {
  for (const compiler of ['gcc', 'clang', 'clang-19', 'clang-22']) {
    const isThere = process.platform === 'linux' && spawnSync(compiler, ['--version']).status === 0

    test(`${compiler}: each is sent, or keeps a compile local`, {
      skip: !isThere && `${compiler} is not installed`,
    }, (t) => {
      const cwd = mkdtempSync(join(tmpdir(), 'hg-variables-'))
      t.after(() => rmSync(cwd, { recursive: true }))
      spawnSync(compiler, ['-shared', '-fPIC', '-xc', '-', '-o', 'logger.so'], { cwd, input: GETENV_LOGGER })
      const env = { PATH: process.env['PATH'], LD_PRELOAD: join(cwd, 'logger.so') }
      const names = ['-xc -g -gsplit-dwarf', '-xc++ -flto'].flatMap((options) => {
        const args = [...options.split(' '), '-Wall', '-c', '-', '-o', 'a.o']
        const input = 'void f() { int unused; }'
        const { output } = spawnSync(compiler, args, { cwd, env, input, stdio: ['pipe', 'pipe', 'pipe', 'pipe'] })
        return String(output[3]).split('\n').filter(Boolean)
      })
      assert.ok(names.includes('CPATH'))
      const isKnown = (name: string) =>
        HARMLESS_VARIABLES.has(name) ||
        relevantEnvironment([`${name}=`]).length > 0 ||
        isRefusedEnvironment(new Map([[name, '1']]))
      assert.deepEqual(
        [...new Set(names)].filter((name) => !isKnown(name)),
        [],
      )
    })
  }
})

suite('the processors that compilers list', () => {
  const cross = ['aarch64-linux-gnu-gcc', 'arm-none-eabi-gcc', 'x86_64-w64-mingw32-gcc', 'avr-gcc']
  for (const compiler of ['gcc', ...cross, 'clang', 'clang-19', 'clang-22']) {
    const skip = spawnSync(compiler, ['--version']).status === 0 ? false : `${compiler} is not installed`

    test(`${compiler}: each is distributable, except native`, { skip }, () => {
      const options = processorOptions(compiler)
      // avr-gcc has only `-mmcu=`.
      assert.equal(options.length > 0, compiler !== 'avr-gcc')
      const isRestricted = (option: string) => {
        const line = parseCommandLine(compilerFamily(compiler) ?? 'gcc', [option, '-c', 'a.c'], false)
        return line.refusal !== undefined || line.needsTree !== undefined
      }
      assert.deepEqual(
        options.filter(isRestricted),
        options.filter((option) => option.endsWith('=native')),
      )
    })
  }
})

suite('the options of LLVM', () => {
  for (const clang of ['clang', 'clang-19', 'clang-22']) {
    const skip = spawnSync(clang, ['--version']).status === 0 ? false : `${clang} is not installed`

    test(`${clang}: those that are allowed by the end of their name take a number, not a file`, { skip }, () => {
      const isAllowed = (arg: string) => matchOption(FAMILIES.clang.driver.options, ['-mllvm', arg], 0) !== undefined
      const byKind = llvmOptions(clang).filter(({ name }) => isAllowed(`${name}=999`) && !isAllowed(`${name}=x`))
      assert.ok(byKind.length > 100)
      assert.deepEqual(
        byKind.filter(({ says }) => !/^(?:u?int|u?long|number|N|x|size)$/.test(says)),
        [],
      )
    })

    test(`${clang}: no listed switch is suspect or takes a string`, { skip }, () => {
      const switches = llvmSwitches(clang).filter(({ name }) => LLVM_SWITCHES.has(name))
      assert.ok(switches.length > 500)
      assert.deepEqual(
        switches.filter(({ isSuspect }) => isSuspect),
        [],
      )
      const names = new Set([...LLVM_SWITCHES].map((name) => `--${name.split('=')[0]}`))
      const valued = llvmOptions(clang).filter(({ name }) => names.has(name))
      assert.deepEqual(
        valued.filter(({ says }) => !/^(?:value|u?int)$/.test(says)),
        [],
      )
    })
  }

  const canObserve = process.platform === 'linux' && spawnSync('/usr/bin/clang-19', ['--version']).status === 0
  test('observing a compile finds the switches that print or read', {
    skip: !canObserve && 'clang-19 for Linux is not installed',
  }, (t) => {
    const directory = mkdtempSync(join(tmpdir(), 'hg-llvm-'))
    t.after(() => rmSync(directory, { recursive: true }))
    const tried = ['enable-ipra', 'cgscc-inline-replay=/dev/null', 'print-before-all']
    assert.deepEqual(tried.filter(switchObserver('/usr/bin/clang-19', directory)), ['enable-ipra'])
  })
})

/** What build systems have in the same files, and why it is not allowed. */
const LEFT_OUT: Readonly<Record<string, RegExp>> = {
  'for clang-cl': /^-(?:std:|clang:|imsvc$)/,
  'for the assembler': /^--(?:MD|defsym)$/,
  'for clang before 3.4': /^-gcc-toolchain$/,
  'for the compilers of ARTOS and OS/2': /^-(?:Xp|Zomf)$/,
  'for queries and links': /^-[vPZ]$/,
  'writes no object': /^-fmodule-only$/,
  'records the front end’s command line': /^-fembed-bitcode$/,
}

suite('the options that build systems add', () => {
  const systems = [
    ['CMake', cmakeOptions, '/usr/share/cmake-*/Modules', '--dependent-lib=msvcrt'],
    ['Meson', mesonOptions, '/usr/lib/python3/dist-packages/mesonbuild', '-fvisibility=hidden'],
  ] as const
  for (const [name, optionsIn, pattern, example] of systems) {
    const directories = globSync(pattern)
    test(`${name}: each is allowed, or left out for a reason`, {
      skip: directories.length === 0 && `${name} is not installed`,
    }, () => {
      const lists = directories.flatMap(optionsIn)
      assert.ok(lists.flat().includes(example))
      const isLeftOut = (option: string) => Object.values(LEFT_OUT).some((each) => each.test(option))
      assert.deepEqual(
        refusedAmong(lists).filter((option) => !isLeftOut(option)),
        [],
      )
    })
  }
})

suite('the option table of clang’s driver', () => {
  const options = spawnSync('clang-19', ['--version']).status === 0 ? driverOptions('clang-19') : []
  const skip = options.length > 0 ? false : 'libclang-19-dev is not installed'
  const match = (name: string) => matchOption(FAMILIES.clang.driver.options, [name, 'value'], 0)
  const isAllowed = (name: string) => 'stage' in (match(name)?.meaning ?? {})

  test('no alias is allowed where its option is refused, unless it turns that off', { skip }, () => {
    const aliases = options.filter(({ aliasOf }) => aliasOf !== undefined && 'local' in (match(aliasOf)?.meaning ?? {}))
    assert.deepEqual(
      aliases.map(({ name }) => name).filter((name) => isAllowed(name) && !name.startsWith('-fno-')),
      [],
    )
  })

  test('no separate value is taken for an input file', { skip }, () => {
    const names = options.filter(({ isSeparate }) => isSeparate).map(({ name }) => name)
    assert.deepEqual(
      names.filter((name) => isAllowed(name) && match(name)?.argCount !== 2),
      [],
    )
  })
})
