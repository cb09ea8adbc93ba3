import { posix, win32 } from 'node:path'
import { isOtherTool } from '../base/programs/tool-names.ts'
import {
  type CompilerFinder,
  findCompiler,
  looksLikeCompiler,
  type OwnScript,
  programName,
  withoutWrappers,
} from './find-compiler.ts'

/** A single compile, parsed from the launcher's command line. */
export interface CompileCall {
  /** The compiler as the caller named it: `gcc`, `/usr/bin/gcc`. */
  readonly tool: string
  /** Absolute path of the real compiler. */
  readonly compiler: string
  /** The relative path to run the compiler by, if that may show in its outputs. */
  readonly calledAs?: string
  readonly args: readonly string[]
  /** Called as `hgbuild cc …`: a node is started if none runs. */
  readonly byHgbuild: boolean
  /** Whether to report on stderr where the compile ran. */
  readonly announcesPlace: boolean
  /** The environment, including the variables that hgbuild's options set. */
  readonly env: Readonly<Record<string, string | undefined>>
}

export type ParsedCall =
  | { readonly kind: 'compile'; readonly call: CompileCall }
  | { readonly kind: 'no-compiler'; readonly tool: string }
  /** Anything but a single compile is passed to `dist/hgbuild.js`. */
  | { readonly kind: 'hgbuild'; readonly argv: readonly string[] }

/**
 * Parses the arguments of `node launcher.js`: either hgbuild's own, or `--as PATH ARGS...` from the wrapper script at
 * PATH, which wraps a compiler or `hgbuild`. A leading `--for COMPILER` names the script's real compiler.
 */
export function readCall(finder: CompilerFinder, argv: readonly string[]): ParsedCall {
  if (argv[0] === '--for') return readScript(finder, argv.slice(2), argv[1])
  return readScript(finder, argv, undefined)
}

function readScript(finder: CompilerFinder, argv: readonly string[], madeFor: string | undefined): ParsedCall {
  const [first, calledAs] = argv
  if (first !== '--as' || calledAs === undefined) return readHgbuild(finder, argv, undefined)
  const path = finder.platform === 'win32' ? win32 : posix
  const ownFolder = path.resolve(finder.cwd, path.dirname(calledAs))
  if (programName(calledAs) === 'hgbuild') return readHgbuild(finder, argv.slice(2), ownFolder)
  return compileWith(finder, calledAs, argv.slice(2), { ownFolder, madeFor, byHgbuild: false, env: finder.env })
}

function readHgbuild(finder: CompilerFinder, argv: readonly string[], ownFolder: string | undefined): ParsedCall {
  let at = 0
  const env = { ...finder.env }
  for (; ; at++) {
    const meaning = OPTIONS.get(argv[at] ?? '')
    if (meaning === undefined) break
    env[meaning[0]] = meaning[1]
  }
  const tool = argv[at]
  if (tool === undefined || !looksLikeCompiler(tool)) return { kind: 'hgbuild', argv }
  const args = argv.slice(at + 1)
  if (namesTarget(finder, tool, args)) return { kind: 'hgbuild', argv }
  return compileWith(finder, tool, args, { ownFolder, madeFor: undefined, byHgbuild: true, env })
}

/** Whether hgbuild's own `--target=arm64` follows the compiler. hgbuild.js handles it and runs us again without it. */
function namesTarget({ env }: CompilerFinder, tool: string, args: readonly string[]): boolean {
  if (env['HG_NODE_STARTED'] !== undefined) return false
  if (programName(tool).includes('clang') || isOtherTool(tool)) return false // These have their own --target.
  return args.some((arg) => arg.startsWith('--target='))
}

/** hgbuild's options that just set an environment variable. Any other option is left to hgbuild.js. */
const OPTIONS: ReadonlyMap<string, readonly [variable: string, value: string]> = new Map([
  ['--no-remote', ['HG_REMOTE', 'off']],
  ['--no-cache', ['HG_CACHE', 'off']],
  ['--recache', ['HG_CACHE', 'replace']],
  ['--no-fallback', ['HG_FALLBACK', 'off']],
  ['--quiet', ['HG_QUIET', '1']],
  ['-v', ['HG_VERBOSE', '1']],
])

function compileWith(
  finder: CompilerFinder,
  tool: string,
  args: readonly string[],
  { ownFolder, madeFor, byHgbuild, env }: OwnScript & Pick<CompileCall, 'byHgbuild' | 'env'>,
): ParsedCall {
  const compiler = findCompiler(finder, tool, { ownFolder, madeFor })
  if (compiler === undefined) return { kind: 'no-compiler', tool }
  const announcesPlace = byHgbuild && shouldAnnounce(finder, tool, env)
  const isRelative = /^[^/]+\//.test(tool) && posix.resolve(finder.cwd, tool) === compiler
  const named = isRelative && (mayStayRelative(args) || isOtherTool(tool)) && { calledAs: tool }
  return {
    kind: 'compile',
    call: { tool, compiler, ...named, args, byHgbuild, announcesPlace, env: withoutWrappers(env, finder) },
  }
}

/** Whether a driver's relative path may show in its outputs. Mirrors compiler-name.c. */
function mayStayRelative(args: readonly string[]): boolean {
  return args.some((arg) => arg.startsWith('@') || arg.includes('-no-canonical-prefixes'))
}

/**
 * Whether to report where the compile ran. Only for interactive use, because `CC="hgbuild gcc" ./configure` treats
 * stderr output as a warning: with `cc` or `c++`, with -v, or on a terminal. Inside a build, the summary reports it
 * instead.
 */
function shouldAnnounce({ stderrIsTerminal }: CompilerFinder, tool: string, env: CompileCall['env']): boolean {
  if (env['HG_BUILD'] !== undefined) return false
  return tool === 'cc' || tool === 'c++' || env['HG_VERBOSE'] !== undefined || stderrIsTerminal
}
