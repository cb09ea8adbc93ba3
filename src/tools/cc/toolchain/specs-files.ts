import { isAbsolute } from 'node:path'
import { OPTION_ANSWERS_MAX, QUERY_RETRY_MS } from '../../../base/limits.ts'
import type { FileReader } from '../calls/local-files.ts'
import { parseInvocation } from '../calls/parse-invocation.ts'
import { recordsCommandLine } from '../calls/recorded-options.ts'
import { isSpecsOption, withoutSpecs } from '../calls/specs-options.ts'
import { FAMILIES } from '../families/families.ts'
import { type AddedOption, addedOptions, areEquivalentCommands, argsByKind, driverCommands } from './driver-commands.ts'
import { QueryCache } from './query-cache.ts'
import {
  askDriver,
  DRY_RUN_SOURCE,
  type DryRun,
  dryRun,
  dryRunArgs,
  isCurrent,
  type SpecsCall,
  type SpecsQueryComponents,
} from './specs-queries.ts'

/** The options that replace the specs files, to go before or after all other arguments. */
interface Replacement {
  readonly front: readonly string[]
  readonly back: readonly string[]
}

interface CacheEntry {
  readonly run: DryRun | undefined
  readonly plain: Replacement | undefined
}

export interface SpecsFilesComponents extends SpecsQueryComponents {
  readonly files: FileReader
}

/**
 * Replaces options such as `--specs=nano.specs` with ordinary ones that mean the same on every machine. Most specs
 * files only affect the link or add include directories, so we compare the driver's `-###` output with and without
 * them.
 */
export class SpecsFiles {
  readonly #components: SpecsFilesComponents
  readonly #cache: QueryCache<CacheEntry>

  constructor(components: SpecsFilesComponents) {
    this.#components = components
    this.#cache = new QueryCache(components.clock, OPTION_ANSWERS_MAX)
  }

  /** The arguments with specs files replaced; unchanged if there are none, or if no ordinary options are equivalent. */
  plain(call: SpecsCall): readonly string[] | Promise<readonly string[]> {
    const readsSpecs = FAMILIES[call.family].driver.implicitOptions === 'specs-files'
    return readsSpecs && call.args.some(isSpecsOption) ? this.#plain(call) : call.args
  }

  async #plain(call: SpecsCall): Promise<readonly string[]> {
    const { names, rest } = withoutSpecs(call.args)
    const invocation = parseInvocation({ ...call, args: rest }, this.#components.files)
    // A link needs the specs files themselves.
    if (invocation.kind === 'local' || invocation.mode === 'link') return call.args
    const { language, options } = invocation
    const optionArgs = options.flatMap((option) => option.args)
    const { toolchain, compiler, cwd, env } = call
    const key = [toolchain.id, compiler, cwd, env.get('LIBRARY_PATH'), language, ...names, '', ...optionArgs].join('\0')
    const cached = await this.#cache.get(
      key,
      () => this.#ask(call, names, language, optionArgs),
      ({ run, plain }, ageMs) => (plain !== undefined || ageMs <= QUERY_RETRY_MS) && isCurrent(run),
    )
    return cached.plain === undefined ? call.args : [...cached.plain.front, ...rest, ...cached.plain.back]
  }

  async #ask(
    call: SpecsCall,
    names: readonly string[],
    language: string,
    options: readonly string[],
  ): Promise<CacheEntry> {
    const query = async (...args: readonly string[]) => {
      const answer = await askDriver(this.#components, call, args)
      return answer?.exitCode === 0 ? answer : undefined
    }
    const [run, without, root] = await Promise.all([
      dryRun(this.#components, call, language, [...names.map((name) => `-specs=${name}`), ...options]),
      query(...options, ...dryRunArgs(language)),
      query('-print-sysroot'),
    ])
    const nothing = { run, plain: undefined }
    if (run?.answer.exitCode !== 0 || without === undefined) return nothing
    const commands = (printed: string) =>
      driverCommands(printed).map((command) => argsByKind(command.map(rooted(root?.stdout.trim() ?? ''))))
    // An option means the same before and after the name of the source, unless the whole command is recorded.
    const isRecorded = recordsCommandLine(options) || options.includes('-fverbose-asm')
    const comparable = (printed: string) =>
      commands(isRecorded ? printed : printed.replaceAll(` ${DRY_RUN_SOURCE} `, ' '))
    const [[compile], [plainly]] = [commands(run.answer.stderr), commands(without.stderr)]
    const added = compile && plainly && addedOptions(plainly, compile)
    for (const plain of added === undefined ? [] : replacements(added)) {
      const actual = await query(...plain.front, ...options, ...plain.back, ...dryRunArgs(language))
      if (actual && areEquivalentCommands(comparable(actual.stderr), comparable(run.answer.stderr)))
        return { run, plain }
    }
    return nothing
  }
}

/** The ways to give these options that are worth trying. Their order counts, since debug information records it. */
function replacements(added: readonly AddedOption[]): readonly Replacement[] {
  const all = added.flatMap(({ args }) => args)
  const first = added.filter(({ after }) => after === undefined).flatMap(({ args }) => args)
  // The spec `cc1` puts options right after the source, where only those of `-Wp,` get, too.
  const later = added.flatMap(({ args, after }) => {
    if (after === undefined) return []
    return after === DRY_RUN_SOURCE && args[0]?.startsWith('-f') ? `-Wp,${args[0]}` : args
  })
  return [
    { front: all, back: [] },
    { front: [], back: all },
    { front: first, back: later },
  ]
}

/** Expands a leading `=`, as in `=/include`, to the compiler's sysroot. */
function rooted(sysroot: string): (arg: string) => string {
  return (arg) => (arg.startsWith('=/') && isAbsolute(sysroot) ? sysroot + arg.slice(1) : arg)
}
