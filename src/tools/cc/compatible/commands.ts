import type { RemoteRequest } from '../../../execution/remote/shipment.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import { argsWithoutLink } from '../calls/reading-options.ts'
import type { DriverDefaults } from './driver-defaults.ts'
import { compileOptions, selectsTarget } from './options.ts'

/** Makes the client's compiler expand a source completely to stdout, and write the compile's dependency file. */
export function preprocessArgs(invocation: CompileInvocation): readonly string[] {
  return ['-E', ...(invocation.dependency?.args ?? []), ...localArgs(invocation)]
}

/** Makes the client's compiler print a source's diagnostics without generating code. */
export function syntaxCheckArgs(invocation: CompileInvocation): readonly string[] {
  return ['-fsyntax-only', ...localArgs(invocation)]
}

function localArgs(invocation: CompileInvocation): readonly string[] {
  const { options, language, source } = invocation
  const used = options.filter(({ args: [name = ''] }) => !/^-(?:Wa,|Xassembler$)/.test(name))
  return [...argsWithoutLink({ ...invocation, options: used }), '-x', language, source]
}

/** A compile request for a compatible compiler. Its paths are fixed, so that they are valid on every platform. */
export interface WorkerCommand extends Pick<RemoteRequest, 'args' | 'cwd' | 'env'> {
  /** The object alone. */
  readonly outputs: readonly [string]
  /** Where the preprocessed source is placed. */
  readonly inputPath: string
}

/** The command with which a clang of that major version of LLVM compiles the result of `compatibleText`. `cwd` is the client's. */
export function workerCommand(
  invocation: CompileInvocation,
  defaults: DriverDefaults,
  llvmMajor: number,
  cwd: string,
): WorkerCommand {
  const language = invocation.language === 'c' ? 'cpp-output' : 'c++-cpp-output'
  const inputPath = textPath(invocation)
  const own = compileOptions(invocation).filter((args) => !selectsTarget(args) && !REPLACED.test(args[0] ?? ''))
  const args = [
    '-c',
    `--target=${defaults.triple}`,
    ...(llvmMajor >= DEFAULT_CONFIG_SINCE ? ['--no-default-config'] : []),
    `-fdebug-compilation-dir=${cwd}`,
    ...[...defaults.args, ...own.flat()].flatMap(withoutErrors),
    ...FIXED_ARGS,
    ...['-x', language, inputPath, '-o', OUTPUT],
  ]
  return { args, cwd: '/compatible', env: ['LC_ALL=C'], outputs: [OUTPUT], inputPath }
}

/** With these suffixes, clang takes the source's name for the debug information from the first line marker. */
export function textPath({ language }: Pick<CompileInvocation, 'language'>): string {
  return language === 'c' ? 'input.i' : 'input.ii'
}

const OUTPUT = 'output.o'
/** Since this version, clang reads configuration files unasked. The worker's must not apply. */
const DEFAULT_CONFIG_SINCE = 16
/** The standard is among the defaults. The client reads the worker's diagnostics, so their format is fixed. */
const REPLACED =
  /^(?:--?std=|-ansi$|--no-default-config$|-f(?:no-)?(?:color-)?diagnostics|-fmessage-length=|-Wfatal-errors$)/

const FIXED_ARGS = [
  // The worker's predefined macros would expand what the client left alone, such as `linux` after `#undef`.
  '-undef',
  '-Qunused-arguments',
  '-Wno-unknown-warning-option',
  '-Wno-gnu-line-marker',
  '-fno-caret-diagnostics',
]

/** Whether a warning is an error is for the client's compiler to say. */
function withoutErrors(arg: string): readonly string[] {
  if (arg === '-Werror') return []
  return [arg === '-pedantic-errors' ? '-pedantic' : arg.replace(/^-W(?:error|fatal-errors)[=-]/, '-W')]
}
