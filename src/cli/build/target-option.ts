import { spawnSync } from 'node:child_process'
import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { temporaryFolder } from '../../base/files/temporary-folder.ts'
import { isCxxDriver } from '../../toolchain/compiler-names.ts'
import { makesForExactly, readTarget, type Target } from '../../toolchain/targets.ts'
import { isCompilerName } from '../wrappers/compiler-commands.ts'

export const TARGET_OPTION = '--target'

export interface TargetedCall {
  /** The value of a `--target` that precedes the command. */
  readonly target?: Target
  readonly command: readonly string[]
}

export interface TargetInit {
  /** This machine's architecture, as Node.js names it. */
  readonly arch: string
  /** Runs a program with one option and returns its output; empty if the program is missing. */
  readonly outputOf: (program: string, option: string) => string
  /** Whether this compiler command can compile and link a small test program. */
  readonly links: (compiler: readonly string[]) => boolean
  /** The value of the `MADE_BY_PEERS` environment variable. */
  readonly madeByPeers: string | undefined
}

export interface TargetedCommand {
  /** Without our `--target`. */
  readonly command: readonly string[]
  /** Set if only peers can build for the target. A single compile, or each `CC` and `CXX` call, then runs on a peer. */
  readonly elsewhere?: Target
  /** Tool variables such as `CC` and `AR` to pass to the build. */
  readonly tools?: Readonly<Record<string, string>>
}

/**
 * Decides whether a local compiler or the peers build for the requested target. `--target` may also follow the
 * compiler's name, but it is left to clang after `clang`, or when it is a triple after a `cc` that is clang.
 */
export function forTarget({ target, command }: TargetedCall, init: TargetInit): TargetedCommand {
  if (isCompilerName(command[0] ?? '')) return compileFor(target, command, init)
  return target === undefined ? { command } : buildFor(target, command, init)
}

function compileFor(target: Target | undefined, command: readonly string[], init: TargetInit): TargetedCommand {
  const [program = '', ...args] = command
  const trailingOption = args.findLast((word) => targetIn(word) !== undefined)
  if (target === undefined && trailingOption === undefined) return { command }
  const versionOutput = init.outputOf(program, '-v')
  // clang reads `arm64` as a triple without an OS, but a user who calls it as `cc` means our target name.
  const isClangs =
    /\bclang version\b/.test(versionOutput) && (/clang/.test(basename(program)) || /=.*-/.test(trailingOption ?? ''))
  if (isClangs && trailingOption !== undefined) return { command }
  const wanted = trailingOption === undefined ? target : targetIn(trailingOption)
  if (wanted === undefined) return { command }
  const own = args.filter((word) => targetIn(word) === undefined)
  const nativeTriple = /^Target: (\S+)/m.exec(versionOutput)?.[1]
  if (nativeTriple !== undefined && makesForExactly(nativeTriple, wanted)) return { command: [program, ...own] }
  const cross = crossCompiler(program, wanted, init)
  return cross === undefined ? { command: [program, ...own], elsewhere: wanted } : { command: [...cross, ...own] }
}

function targetIn(word: string): Target | undefined {
  return word.startsWith(`${TARGET_OPTION}=`) ? readTarget(word.slice(TARGET_OPTION.length + 1)) : undefined
}

/** Finds a local cross compiler for the target that corresponds to `program`, and returns its command. */
function crossCompiler(
  program: string,
  { name: wanted, triple }: Target,
  { links, madeByPeers }: TargetInit,
): readonly string[] | undefined {
  if (madeByPeers === wanted) return undefined
  const [name] = PLAIN_NAME.exec(basename(program)) ?? [program]
  const cxx = isCxxDriver(name)
  const gcc = name.replace(/^(?:cc|c\+\+)$/, cxx ? 'g++' : 'gcc')
  const candidates = /clang/.test(name)
    ? [[program, `${TARGET_OPTION}=${triple}`]]
    : [[`${triple}-${gcc}`], ...(gcc === name ? [] : [[cxx ? 'clang++' : 'clang', `${TARGET_OPTION}=${triple}`]])]
  return candidates.find(links)
}

/** A compiler's name without its target prefix: `gcc-12` in `x86_64-linux-gnu-gcc-12`. */
const PLAIN_NAME = /(?:g?cc|[cg]\+\+|clang(?:\+\+)?)(?:-\d+(?:\.\d+)*)?$/

/** The make variables for binutils, and each tool's name without its target prefix. */
const TOOLS: Readonly<Record<string, string>> = {
  AR: 'ar',
  AS: 'as',
  LD: 'ld',
  NM: 'nm',
  OBJCOPY: 'objcopy',
  RANLIB: 'ranlib',
  STRIP: 'strip',
}

/**
 * Points a build at cross tools through its environment and, for make, through arguments, which override the makefile.
 */
function buildFor(target: Target, command: readonly string[], init: TargetInit): TargetedCommand {
  const nativeTriple = /^Target: (\S+)/m.exec(init.outputOf('cc', '-v'))?.[1] ?? `${init.arch}-${process.platform}`
  if (makesForExactly(nativeTriple, target)) return { command }
  const cc = crossCompiler('cc', target, init)
  const cxx = cc && (crossCompiler('c++', target, init) ?? [`${target.triple}-g++`])
  const viaPeers = (name: string) => `hgbuild ${TARGET_OPTION}=${target.name} ${name}`
  const isInstalled = ([, name]: readonly [string, string]) =>
    init.outputOf(`${target.triple}-${name}`, '--version') !== ''
  const others = Object.entries(TOOLS).filter(isInstalled)
  const tools = {
    CC: cc?.join(' ') ?? viaPeers('cc'),
    CXX: cxx?.join(' ') ?? viaPeers('c++'),
    ...Object.fromEntries(others.map(([variable, name]) => [variable, `${target.triple}-${name}`])),
  }
  const [program = '', ...args] = command
  const assigned = new Set(args.flatMap((word) => /^([A-Z]+)[:?]?=/.exec(word)?.[1] ?? []))
  const given = Object.entries(tools).filter(([variable]) => !assigned.has(variable))
  const words = isMake(program)
    ? [program, ...given.map(([variable, value]) => `${variable}=${value}`), ...args]
    : command
  return { command: words, tools: Object.fromEntries(given), ...(cc === undefined && { elsewhere: target }) }
}

function isMake(program: string): boolean {
  return /^(?:[gb]|re)?make$/.test(basename(program))
}

/** Needs the C library's headers and must link, so it fails on a cross compiler without its target's library. */
const HELLO = '#include <stdio.h>\nint main(void) { return puts("hello") < 0; }\n'

/** Whether this compiler command can compile and link a small test program. False if the compiler is missing. */
export function linksPrograms([compiler = '', ...args]: readonly string[], env: NodeJS.ProcessEnv): boolean {
  using folder = mkdtempDisposableSync(join(temporaryFolder('.'), 'hybridgrid-target-'))
  const source = join(folder.path, isCxxDriver(compiler) ? 'hello.cc' : 'hello.c')
  writeFileSync(source, HELLO)
  const { status } = spawnSync(compiler, [...args, source, '-o', join(folder.path, 'hello')], {
    env: { ...env, HG_LAUNCHER_ACTIVE: '1' }, // If the compiler is one of our wrappers, bypass the mesh.
    stdio: 'ignore',
  })
  return status === 0
}
