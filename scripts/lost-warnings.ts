import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { compilerFamily } from '../src/toolchain/compiler-names.ts'
import { NO_FILES } from '../src/tools/cc/calls/local-files.ts'
import { parseInvocation } from '../src/tools/cc/calls/parse-invocation.ts'
import { FAMILIES } from '../src/tools/cc/families/families.ts'
import { preprocessCommand, textObjection } from '../src/tools/cc/preprocessed/preprocess.ts'
import { shippableText } from '../src/tools/cc/preprocessed/shippable-text.ts'
import { remoteArguments } from '../src/tools/cc/preprocessed/text-arguments.ts'

/** A compile in a directory, which has its source. */
export interface Sample {
  readonly compiler: string
  readonly folder: string
  readonly source: string
  readonly options: readonly string[]
}

const RUN_MAX_MS = 20_000

/** The warnings that a compiler lists, as the options that turn them on. gcc's have their highest level. */
export function listedWarnings(compiler: string, language: 'c' | 'c++'): readonly string[] {
  const ask = (...args: string[]) => spawnSync(compiler, args, { encoding: 'utf8' }).stdout
  if (compilerFamily(compiler) === 'clang') return ask('--autocomplete=-W').match(/^-W(?!no-)[^\s,=]{2,}(?=\s)/gm) ?? []
  const lines = ask('-Q', `--help=warnings,${language}`, '--help=warnings,common')
  const listed = lines.matchAll(/^ +(-W(?!no-)[\w+-]+)(?:=<\d+,(\d+)>|=\[(?:[^\]]*\|)?([\w-]+)\])?\s/gm)
  return [
    ...new Set([...listed].map(([, name = '', level, word]) => ((level ?? word) ? `${name}=${level ?? word}` : name))),
  ]
}

/** The messages of a plain compile, each as `-Wname`, `warning` or `error`. */
export function plainMessages({ compiler, folder, source, options }: Sample): readonly string[] {
  return messagesIn(run(compiler, folder, [...options, ...frontEndOnly(compiler), '-S', source, '-o', 'out.s']).stderr)
}

/** The same in preprocessed mode, from both machines. Undefined if the compile would stay local whatever it prints. */
export function messagesOfText(sample: Sample, checks: 'checked' | 'unchecked'): readonly string[] | undefined {
  const { compiler, folder, source, options } = sample
  const family = compilerFamily(compiler) ?? 'gcc'
  const call = { family, tool: compiler, args: [...options, '-S', source], cwd: folder, env: new Map() }
  const invocation = parseInvocation(call, NO_FILES)
  if (invocation.kind !== 'compile' || invocation.needsTree !== undefined) return undefined
  const version = versionOf(compiler)
  const local = run(compiler, folder, preprocessCommand(invocation) ?? [])
  if (textObjection(invocation, version) !== undefined || local.status !== 0) return undefined
  const read = (name: string) => (existsSync(resolve(folder, name)) ? readFileSync(resolve(folder, name)) : undefined)
  const text = checks === 'checked' ? shippableText(invocation, local.stdout, { version, read }) : undefined
  if (text?.kind === 'local') return undefined

  const worker = join(folder, 'worker')
  mkdirSync(worker, { recursive: true })
  writeFileSync(join(worker, source), text?.bytes ?? local.stdout)
  const { workerFlags } = FAMILIES[family].preprocessed
  const args = text ? remoteArguments(invocation).args : [...options, ...workerFlags, '-S', source]
  return messagesIn(Buffer.concat([local.stderr, run(compiler, worker, [...frontEndOnly(compiler), ...args]).stderr]))
}

const versions = new Map<string, string>()

function versionOf(compiler: string): string {
  const version = versions.get(compiler) ?? `cc ${run(compiler, '.', ['-dumpversion']).stdout.toString().trim()}`
  versions.set(compiler, version)
  return version
}

/** clang generates no code after an error, and stops after twenty. gcc gives many warnings only while it generates code. */
function frontEndOnly(compiler: string): readonly string[] {
  return compilerFamily(compiler) === 'clang' ? ['-Xclang', '-fsyntax-only', '-ferror-limit=0'] : []
}

function run(compiler: string, cwd: string, args: readonly string[]) {
  const env = { PATH: process.env['PATH'], LC_ALL: 'C' }
  return spawnSync(compiler, args, { cwd, env, timeout: RUN_MAX_MS, maxBuffer: 2 ** 28 })
}

function messagesIn(stderr: Buffer): readonly string[] {
  const found = stderr
    .toString()
    .matchAll(/^\S+:\d+: (warning|error): .*?(?:\[(?:-Werror,)?-W(?:error=)?([^\],=]+).*\])?$/gm)
  return [...found].map(([, kind = '', name]) => (name === undefined ? kind : `-W${name}`))
}

/** The kinds of which `kept` has fewer. Positions do not matter, because a compile that prints anything is repeated locally. */
export function missingFrom(kept: readonly string[], plain: readonly string[]): readonly string[] {
  const count = (messages: readonly string[], kind: string) => messages.filter((each) => each === kind).length
  return [...new Set(plain)].filter((kind) => count(kept, kind) < count(plain, kind))
}
