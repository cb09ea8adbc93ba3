import assert from 'node:assert/strict'
import { chmodSync, existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import type { CompilerRunner, RunFile, RunRequest, RunResult, RunTree } from '../../src/action/runner.ts'
import { systemClock } from '../../src/base/clock.ts'
import { sha256 } from '../../src/base/data/digest.ts'
import { systemSyncFiles } from '../../src/base/files/system-sync-files.ts'
import { COMPILE_HEADER_MAX_BYTES } from '../../src/base/limits/limits.ts'
import { silentLog } from '../../src/base/log.ts'
import { systemRandom } from '../../src/base/random.ts'
import { PathTable } from '../../src/inputs/path-table.ts'
import { disk } from '../../src/inputs/reads.ts'
import { RUN_LIMITS, type RunLimits } from '../../src/sandbox/run-limits.ts'
import { createSandboxRunner } from '../../src/sandbox/sandbox-runner.ts'
import { compilerFamily } from '../../src/toolchain/compiler-names.ts'
import type { ToolchainId } from '../../src/toolchain/toolchain.ts'
import { toolchainProcesses } from '../../src/toolchain/toolchain-process.ts'
import { parseInvocation } from '../../src/tools/cc/calls/parse-invocation.ts'
import { mayBeShown } from '../../src/tools/cc/trees/shown-folders.ts'
import { createTreeBuilder, type TreeBuilder } from '../../src/tools/cc/trees/tree-builder.ts'

const HELPER = join(import.meta.dirname, '../../dist/sandbox')

/** A real runner with a content-addressed store for input trees. */
export interface SandboxBench {
  readonly runner: CompilerRunner
  /** The test's directory, which sandboxes must not see. */
  readonly folder: string
  /** Stores bytes and describes them as a tree's file does. */
  keep(bytes: string | Uint8Array): Pick<RunFile, 'digest' | 'bytes'>
  /** Builds a tree from file contents by path. */
  treeOf(files: Readonly<Record<string, string>>): RunTree
  /** The input tree that a client would send for a real command line and directory. */
  treeFor(tool: string, args: readonly string[], cwd: string): Promise<RunTree>
  run(request: Partial<RunRequest>, signal?: AbortSignal): Promise<RunResult>
  /** Runs a shell command in a sandbox. */
  shell(command: string, request?: Partial<RunRequest>, signal?: AbortSignal): Promise<RunResult>
  stop(): Promise<void>
}

export interface SandboxBenchInit {
  readonly limits?: Partial<RunLimits>
  readonly helper?: string
}

export async function sandboxBench({ limits, helper = HELPER }: SandboxBenchInit = {}): Promise<SandboxBench> {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'sandbox-')))
  const contentFolder = join(folder, 'content')
  mkdirSync(contentFolder)
  chmodSync(contentFolder, 0o755)
  const runner = await createSandboxRunner(
    { clock: systemClock, random: systemRandom, log: silentLog },
    { helper, workFolder: join(folder, 'work'), contentFolder, limits: { ...RUN_LIMITS, ...limits } },
  )
  const builder = createTreeBuilder({
    table: new PathTable({ files: systemSyncFiles(), clock: systemClock }),
    clock: systemClock,
    processes: toolchainProcesses,
    mayBeShown,
  })
  const keep = (bytes: string | Uint8Array) => keepIn(contentFolder, Buffer.from(bytes))
  const run = (request: Partial<RunRequest>, signal = new AbortController().signal) =>
    runner.run(
      { compiler: '/bin/sh', args: [], cwd: '/home/peer', env: [], files: [], outputs: [], ...request },
      signal,
    )
  return {
    runner,
    folder,
    keep,
    treeOf: (files) => ({
      files: Object.entries(files).map(([path, text]) => ({ path, ...keep(text), mtimeSeconds: 1_700_000_000 })),
      sourceOf,
      links: [],
      folders: [],
      view: runner.view,
    }),
    treeFor: (tool, args, cwd) => treeFor({ builder, runner, keep }, tool, args, cwd),
    run,
    shell: (command, request, signal) =>
      run({ args: ['-c', command], env: ['PATH=/usr/bin:/bin', 'LC_ALL=C'], ...request }, signal),
    stop: async () => {
      await runner.stop()
      rmSync(folder, { recursive: true })
    },
  }
}

/** A shell that ignores the option that a sandbox without namespaces puts before a compiler's arguments. */
export function shellIn(folder: string): string {
  const path = join(folder, 'shell')
  writeFileSync(path, '#!/bin/sh\nshift\nexec /bin/sh "$@"\n')
  chmodSync(path, 0o755)
  return path
}

/** Overlong argument lists: one huge argument, and many that are too long together. */
export function tooManyArguments(): readonly (readonly string[])[] {
  const long = `-DX=${'x'.repeat(100_000)}`
  const times = (count: number) => Array.from({ length: count }, () => long)
  return [[`${long}${long}`], times(Math.ceil((2 * COMPILE_HEADER_MAX_BYTES) / long.length))]
}

function keepIn(contentFolder: string, bytes: Buffer): Pick<RunFile, 'digest' | 'bytes'> {
  const content = { digest: sha256(bytes), bytes: bytes.length }
  const path = join(contentFolder, sourceOf(content))
  if (existsSync(path)) return content
  mkdirSync(dirname(path), { recursive: true, mode: 0o755 })
  writeFileSync(path, bytes, { mode: 0o444 })
  return content
}

/** The path of kept bytes in the store. */
export function sourceOf({ digest }: Pick<RunFile, 'digest'>): string {
  return `${digest.slice(0, 2)}/${digest.slice(2)}`
}

interface TreeMakers {
  readonly builder: TreeBuilder
  readonly runner: CompilerRunner
  readonly keep: SandboxBench['keep']
}

async function treeFor(
  { builder, runner, keep }: TreeMakers,
  tool: string,
  args: readonly string[],
  cwd: string,
): Promise<RunTree> {
  const family = compilerFamily(tool)
  assert(family !== undefined)
  const invocation = parseInvocation({ family, tool, args, cwd, env: new Map() }, disk)
  assert(invocation.kind === 'compile', `stays local: ${JSON.stringify(invocation)}`)
  const built = await builder.build(invocation, {
    toolchain: { id: sha256(tool) as ToolchainId, family },
    compiler: `/usr/bin/${tool}`,
    cwd,
    env: new Map(),
    outputs: [invocation.output],
  })
  assert(built.kind === 'tree', `no tree: ${JSON.stringify(built)}`)
  const { files, links, folders } = built.tree
  // Does what a worker does, except that client and worker share a toolchain, so exposed files are always equal.
  return {
    files: files.flatMap(({ path, mtimeSeconds }, index) => {
      const bytes = built.bytes(index)
      assert(bytes !== undefined)
      return runner.shows(path) ? [] : [{ path, ...keep(bytes), mtimeSeconds }]
    }),
    sourceOf,
    links: links.filter(({ path }) => !runner.shows(path)),
    folders: folders.filter((folder) => !runner.shows(folder)),
    view: runner.view,
  }
}
