import assert from 'node:assert'
import { inFolder, STDOUT_NAME } from '../../base/paths/file-name.ts'
import type { Call } from '../../execution/calls/call.ts'
import { disk } from '../../inputs/reads.ts'
import { Variables } from '../../inputs/variables.ts'
import type { Toolchain } from '../../toolchain/toolchain.ts'
import { findInPath, pathFolders } from '../../toolchain/toolchain-driver.ts'
import { shippedEnvironment } from '../cc/calls/environment.ts'
import type { CompileInvocation } from '../cc/calls/invocation.ts'
import { parseInvocation } from '../cc/calls/parse-invocation.ts'
import type { CcComponents } from '../cc/components.ts'
import { concreteArgs } from '../cc/plans/concrete-call.ts'
import type { PackedTree } from '../cc/plans/tree-packer.ts'
import { type DryRun, PLACEHOLDERS } from './dry-run.ts'
import type { NvccCommand, Refusal } from './nvcc-command.ts'
import { SEARCH_VARIABLES, temporaryFolderOf } from './variables.ts'

/** One run of the host compiler within a call of nvcc, with all that it reads. */
export interface HostRun {
  /** What nvcc starts: the compiler, or a script that chooses it. */
  readonly called: string
  readonly compiler: string
  /** As if it wrote the outputs of the whole call. */
  readonly invocation: CompileInvocation
  readonly tree: PackedTree
}

/** The generated host code includes these, and no dependency file names them. */
const GENERATED_INCLUDES = ['crt/host_runtime.h', 'fatbinary_section.h']

/** Scans each run of the host compiler like a compile of its own, since macros can decide what an `#include` names. */
export async function scanHostRuns(
  components: CcComponents,
  call: Call,
  { source, output, dependencies }: NvccCommand,
  { variables, hostCompiler, preprocessing, compiling }: DryRun,
): Promise<readonly [HostRun, ...HostRun[]] | Refusal> {
  const { toolchains, implicitOptions, treePacker, files } = components
  const { cwd } = call.hello
  const searched = [...variables].filter(([name]) => SEARCH_VARIABLES.includes(name))
  const env = new Variables(new Map([...Variables.unnoted(call.env), ...searched]))
  const found = await findHostCompiler(components, hostCompiler, cwd, env)
  if (found === undefined) return { reason: 'unknown-compiler', cause: hostCompiler }
  const { called, compiler, toolchain } = found
  // The generated code looks in its own directory first, and `-include` in the working directory.
  const shadowing = [cwd, temporaryFolderOf(cwd, env)]
    .flatMap((folder) => GENERATED_INCLUDES.map((name) => `${folder}/${name}`))
    .find((path) => disk.exists(path))
  if (shadowing !== undefined) return { reason: 'extra-input', cause: shadowing }

  const object = output === STDOUT_NAME ? PLACEHOLDERS.output : output
  const outputs = ['-c', '-o', object, ...(dependencies ? ['-MD', '-MF', dependencies.path] : [])]
  const ofGenerated = [...compiling, ...GENERATED_INCLUDES.flatMap((name) => ['-include', name])]
  // The generated code does not exist yet. nvcc's profile stands in for it, as a file without includes.
  const scans = [
    ...preprocessing.map((options) => ({ options, scanned: source })),
    { options: ofGenerated, scanned: inFolder(cwd, `${variables.get('_HERE_')}/nvcc.profile`) },
  ]
  const look = { timeSlice: call.timeSlice }
  const runs: HostRun[] = []
  for (const { options, scanned } of scans) {
    const ownOutput = options.find((arg) => /^(?:-Wp,(?:.*,)?)?-M|^-[ESco]$|^@/.test(arg))
    if (ownOutput !== undefined) return { reason: 'unknown-option', cause: ownOutput }
    const hello = { ...call.hello, compiler, tool: hostCompiler, args: [...options, scanned, ...outputs] }
    const args = await concreteArgs(components, { ...call, hello, env }, toolchain)
    const concrete = { ...hello, family: toolchain.family, toolchain, args, env }
    if (toolchains.runsOtherPrograms(concrete)) return { reason: 'other-programs' }
    const parsed = parseInvocation(concrete, files)
    const invocation = parsed.kind === 'compile' ? await implicitOptions.withInputs(concrete, parsed) : parsed
    if (invocation.kind === 'local') return invocation
    const refusal = refusalOf(invocation)
    if (refusal !== undefined) return refusal
    let cause: string | undefined
    const onNoTree = (why: { readonly reason: string; readonly cause?: string | undefined }) => {
      cause = why.cause ?? why.reason
    }
    const shippedEnv = shippedEnvironment(env)
    const tree = await treePacker.packLocalOnly({ hello, invocation, toolchain, env, shippedEnv, look, onNoTree })
    if (tree === undefined) return { reason: 'cuda-inputs-unknown', cause }
    runs.push({ called, compiler, invocation, tree })
  }
  const [first, ...others] = runs
  assert(first !== undefined, 'the generated code is always scanned')
  return [first, ...others]
}

/** The program that nvcc's shell starts for a name. */
export function findProgram(name: string, cwd: string, env: Call['env']): string | undefined {
  return name.includes('/') ? inFolder(cwd, name) : findInPath(name, pathFolders(env.get('PATH'), cwd))
}

/** Undefined unless the name leads to a known compiler. */
export async function findHostCompiler(
  { toolchains }: CcComponents,
  name: string,
  cwd: string,
  env: Call['env'],
): Promise<(Pick<HostRun, 'called' | 'compiler'> & { readonly toolchain: Toolchain }) | undefined> {
  const called = findProgram(name, cwd, env)
  if (called === undefined) return undefined
  const { tested, compiler = called } = chosenByScript(called, pathFolders(env.get('PATH'), cwd)) ?? {}
  if (tested !== undefined && !(await toolchains.byDriver(tested, { cwd, env }))) return undefined
  const toolchain = await toolchains.byDriver(compiler, { cwd, env })
  return toolchain && { called, compiler, toolchain }
}

/** The names of such files may follow from those of nvcc's temporary files. */
function refusalOf({ extraOutputs, extraInputs, modules }: CompileInvocation): Refusal | undefined {
  if (modules !== undefined) return { reason: 'modules' }
  if (extraOutputs.length > 0) return { reason: 'extra-output', cause: extraOutputs[0] }
  return extraInputs.length > 0 ? { reason: 'extra-input', cause: extraInputs[0] } : undefined
}

// Debian's toolkit puts scripts named gcc and g++ first in nvcc's PATH. They start the newest supported version.

const SCRIPT_MAX_BYTES = 8192
const TEST = String.raw`([\w+.-]+) --version >/dev/null 2>&1; then\n`
const CHOICE = String.raw`prog=([\w+.-]+)\n`
const FAILURE = String.raw`(?:echo "[^"\n]*" >&2\n)*exit 1\n`
const BRANCH = `if ${TEST}(?:${CHOICE}|${FAILURE})`
const SCRIPT = new RegExp(String.raw`^prog=false\n${BRANCH}(?:el${BRANCH})*else\n${FAILURE}fi\nexec \$prog "\$@"$`)

/** The compiler that such a script starts if the program `tested` works. Undefined for any other file. */
function chosenByScript(
  path: string,
  directories: readonly string[],
): { readonly tested: string; readonly compiler: string } | undefined {
  const text = disk.head(path, SCRIPT_MAX_BYTES).toString('latin1')
  if (!text.startsWith('#!/bin/sh\n') || text.length >= SCRIPT_MAX_BYTES) return undefined
  const lines = text.split('\n').map((line) => line.trim())
  const code = lines.filter((line) => line !== '' && !line.startsWith('#')).join('\n')
  if (!SCRIPT.test(code)) return undefined
  for (const [, name = '', choice] of code.matchAll(new RegExp(BRANCH, 'g'))) {
    const tested = findInPath(name, directories)
    if (tested === undefined) continue
    const compiler = choice && findInPath(choice, directories)
    return compiler ? { tested, compiler } : undefined
  }
  return undefined
}
