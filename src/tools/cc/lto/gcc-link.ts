import { mkdtempSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { inFolder } from '../../../base/paths/file-name.ts'
import type { RunPart } from '../../../contract/tool.ts'
import type { LauncherCall } from '../../../execution/calls/call.ts'
import { printAll } from '../../../execution/calls/launcher-connection.ts'
import { slotFor } from '../../../execution/calls/suspension.ts'
import { isNameOf } from '../../../toolchain/toolchain-driver.ts'
import { expandResponseFiles } from '../calls/response-file.ts'
import { Batch, type BatchInit, type BatchJob } from './batch.ts'
import { prepareLtoCompiler } from './lto-compilers.ts'
import { type LtransCall, ltransArgs, ltransObjection, parseLtransCall, partitionFiles } from './ltrans-call.ts'
import { untouchedPart } from './part-plan.ts'
import { planPartition } from './partition-plan.ts'
import type { LinkInit, LtoComponents, SplitLink } from './split-link.ts'

/** Options with which the link runs other programs than the toolchain's, has a cache of its own, or makes no partitions. */
const UNSPLIT = /^(?:-wrapper$|-B|--prefix|--?specs|-flto-incremental|-flto-partition=none$)/
/** lto-wrapper writes the path into a makefile without quotes, and `-wrapper` splits at commas. */
const PLAIN_PATH = /^[\w/.+@-]+$/

/**
 * Splits a link with gcc. Its lto-wrapper runs `$COLLECT_GCC` for the whole-program analysis and then for each partition.
 * The driver sets that variable itself, so only `-wrapper` can change it.
 */
export function splitGccLink(components: LtoComponents, init: LinkInit): SplitLink | undefined {
  const isSplit = PLAIN_PATH.test(init.launcherPath) && !init.args.some((arg) => UNSPLIT.test(arg))
  return isSplit && process.platform === 'linux' ? new GccLink(components, init) : undefined
}

class GccLink implements SplitLink {
  readonly compiler: string
  readonly #components: LtoComponents
  readonly #init: LinkInit
  /** By the prefix of their files. A link nearly always has one. */
  readonly #batches = new Map<string, Batch>()

  constructor(components: LtoComponents, init: LinkInit) {
    const { call, toolchain } = init
    this.#components = components
    this.#init = init
    this.compiler = isNameOf(call.hello.compiler, toolchain.driver) ? call.hello.compiler : toolchain.driver
    prepareLtoCompiler(components, toolchain) // The first time, this takes as long as the analysis.
  }

  command(argv: readonly string[]): readonly string[] {
    return argv.toSpliced(1, 0, '-wrapper', `/usr/bin/env,COLLECT_GCC=${this.#init.launcherPath}`)
  }

  async serve(inner: LauncherCall, run: RunPart): Promise<void> {
    const { files, localSlots, nativeTuning } = this.#components
    const { launcher, hello } = inner
    const { compiler, cwd } = hello
    const args = expandResponseFiles(hello.args, cwd, files)
    const ltrans = typeof args === 'string' ? undefined : parseLtransCall(args)
    if (ltrans === undefined) return launcher.become([compiler, ...hello.args])

    this.#init.slot.release()
    const { toolchain } = this.#init
    const options = await nativeTuning.concrete({ toolchain, compiler, args: ltrans.options, cwd })
    const reason = this.#mayRunOtherPrograms(inner) ? 'other-programs' : ltransObjection(options)
    if (reason !== undefined) return run(inner, async () => untouchedPart(subjectOf(ltrans, ltrans.number), reason))
    const batch = this.#batches.getOrInsertComputed(
      ltrans.prefix,
      () => new Batch({ ...this.#components, run }, this.#jobs(inner, { ...ltrans, options })),
    )
    // gcc starts as many inner calls as it would have run compilers, so one local job for each keeps its parallelism.
    await batch.join(inner, 1)
    const printed = await batch.collect(inFolder(cwd, partitionFiles(ltrans.prefix, ltrans.number).output))
    if (printed !== undefined) {
      printAll(launcher, printed)
      await launcher.exit(0)
      return
    }
    const slot = await slotFor(launcher, localSlots)
    await launcher.become([compiler, ...hello.args]).finally(() => slot.release())
  }

  async end(): Promise<void> {
    await Promise.all([...this.#batches.values()].map((batch) => batch.end()))
  }

  /**
   * A link passes on its directories, and the driver for a partition appends the target to each of them once more. The
   * toolchain's identity does not cover a program there.
   */
  #mayRunOtherPrograms({ env }: LauncherCall): boolean {
    const { target } = this.#init.toolchain
    const folders = new Set(env.get('COMPILER_PATH')?.split(delimiter))
    return [...folders].some(
      (folder) => folder.includes(target) && this.#components.table.exists(`${folder}/${target}`),
    )
  }

  /** All partitions have been written when lto-wrapper asks for the first. */
  #jobs({ hello: { compiler, cwd } }: LauncherCall, ltrans: LtransCall): BatchInit {
    const { options, prefix } = ltrans
    const { toolchain } = this.#init
    const folder = mkdtempSync(join(dirname(inFolder(cwd, prefix)), 'hg-lto-'))
    this.#init.call.launcher?.temporary(folder) // If the node is lost, it may kill the link with its inner calls.
    const jobs: BatchJob[] = []
    for (let number = 0; ; number += 1) {
      const { input, output } = partitionFiles(inFolder(cwd, prefix), number)
      const found = this.#components.table.stat(input)
      if (typeof found !== 'object') return { toolchain, compiler, jobs, folder }
      const staged = join(folder, `${number}.o`)
      const subject = subjectOf(ltrans, number)
      jobs.push({
        args: ltransArgs(options, { input, output: staged }),
        staged,
        output,
        bytes: found.size,
        plan: (call) => planPartition(this.#components, call, { toolchain, subject, options, input, staged }),
      })
    }
  }
}

function subjectOf({ program = 'a.out' }: LtransCall, number: number): string {
  return `${program} (LTO partition ${number})`
}
