import { writeFile } from 'node:fs/promises'
import { dirname, isAbsolute, join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { absolutePath, isDevice } from '../../base/paths/file-name.ts'
import type { PathTable } from '../../inputs/path-table.ts'
import { listConfigFolder } from '../../toolchain/config-folders.ts'
import type { RunQuery } from '../../toolchain/queries.ts'
import { inScratchFolder } from '../../toolchain/scratch-folder.ts'
import type { Toolchain } from '../../toolchain/toolchain.ts'
import type { ToolchainProcesses } from '../../toolchain/toolchain-process.ts'
import type { CcComponents } from '../cc/components.ts'
import { reportedConfigFolders } from '../cc/toolchain/clang-configuration.ts'
import { type Frontend, pathsAbove } from '../cc/trees/frontend.ts'
import type { ClientHost } from '../host.ts'
import { DATABASE_NAME } from './compilation-database.ts'
import { type MergeInit, mergeReports } from './merge-reports.ts'
import { configArgs, configuredPath, type TidyAction, type TidyCompile, valuesOf } from './tidy-action.ts'
import { CONFIG_NAME, namesAnalyzerFiles, parseConfig, type TidyConfig } from './tidy-config.ts'
import { TIDY_PROBE_CONFIG } from './tidy-identity.ts'
import { reportOf } from './tidy-report.ts'

// Asks this machine's clang-tidy what only it can tell.

export type TidyComponents = CcComponents & Pick<ClientHost, 'processes' | 'scratchFolder'>

type Program = Pick<Toolchain, 'id' | 'driver'>

/** These queries run their own commands, and their inputs cover all that those read. */
const BY_INPUTS = { dependsOn: 'nothing', argv: [] } as const
const CONFIGS_MAX = 256
const CONFIG_MAX_BYTES = 2 ** 20
const TEXT = { of: (bytes: Buffer) => bytes.toString('latin1'), keptMax: CONFIGS_MAX }

/** The configuration of a source. Undefined unless it is understood, and that of the working directory as well. */
export async function configOf(
  components: TidyComponents,
  program: Program,
  action: TidyAction,
  cwd: string,
): Promise<TidyConfig | undefined> {
  const inDirectory = { options: action.options, source: CONFIG_NAME, flags: [] }
  return (await parsedConfig(components, program, inDirectory, cwd)) && parsedConfig(components, program, action, cwd)
}

/** Undefined if clang-tidy rejects the configuration or the options, or if they name further inputs. */
async function parsedConfig(
  components: TidyComponents,
  { id, driver }: Program,
  action: TidyAction,
  cwd: string,
): Promise<TidyConfig | undefined> {
  const before = configTexts(components.table, action, cwd)
  if (before === undefined || namesAnalyzerFiles(before)) return undefined
  const parse = async (run: RunQuery) => {
    const answer = await run({ argv: [driver, ...configArgs(action)], cwd, env: { PWD: cwd } })
    const isSound =
      answer?.exitCode === 0 && answer.stderr === '' && configTexts(components.table, action, cwd) === before
    return isSound ? parseConfig(answer.stdout) : undefined
  }
  // Sources with the same configuration files share the answer.
  return components.queries.ask({ ...BY_INPUTS, kind: 'clang-tidy configuration', inputs: [id, before], parse })
}

/** The options, and the contents of all files that the configuration may come from. */
function configTexts(table: PathTable, action: TidyAction, cwd: string): string | undefined {
  const { options } = action
  const source = absolutePath(cwd, configuredPath(action))
  const named = valuesOf(options, 'config-file').map((name) => absolutePath(cwd, name))
  const isPresent = (path: string) => table.file(path).state !== 'absent'
  const present = [...named, ...pathsAbove([source], CONFIG_NAME)].filter(isPresent)
  const contents = present.flatMap((path) => {
    const file = table.entry(path)
    return isDevice(path) || (file.stat?.size ?? 0) > CONFIG_MAX_BYTES ? [] : (table.fact(file, TEXT) ?? [])
  })
  if (contents.length < present.length) return undefined
  return [...options, ...present, ...contents].join('\0')
}

/** How the tree builder queries clang-tidy for a compile. Undefined if the compile has inputs that a tree cannot list. */
export async function frontendOf(
  components: TidyComponents,
  program: Program,
  { cwd, compiler }: TidyCompile,
  env: ReadonlyMap<string, string>,
): Promise<Frontend | undefined> {
  // The static analyzer reads the body of a function from `FUNCTION.model` in the compile's directory.
  if (components.table.namesLike(cwd, '*.model').length > 0) return undefined
  const processes = asCompiler(components, program, compiler)
  const home = env.get('HOME') ?? ''
  const parse = async () => {
    const answer = await processes.ask(['', '-v', '-x', 'c'], { cwd, env: { HOME: home } })
    return answer?.exitCode === 0 ? [...reportedConfigFolders(answer.stderr).values()] : undefined
  }
  const inputs = [program.id, compiler, home]
  const reported = await components.queries.ask({ ...BY_INPUTS, kind: 'clang-tidy directories', inputs, parse })
  if (reported === undefined) return undefined
  // A search path is refused if one of clang's `.cfg` files was read, so it is queried again when there is a new one.
  const configFolders = [...reported, ...[dirname(compiler ?? program.driver)].filter(isAbsolute)].map(listConfigFolder)
  return { state: JSON.stringify([compiler, configFolders]), processes, configName: CONFIG_NAME }
}

/** Answers queries for a compiler's search path by checking an empty source. It refuses all others. */
function asCompiler(
  { processes, scratchFolder }: TidyComponents,
  { driver }: Program,
  compiler: string | undefined,
): ToolchainProcesses {
  return {
    async ask([, ...args], init) {
      if (!args.includes('-v')) return undefined
      const flags = args.filter((arg) => !['-E', '-o', '/dev/null'].includes(arg))
      return inScratchFolder(scratchFolder, async (folder) => {
        const file = join(folder, 'empty.c')
        const entry = { directory: init.cwd, file, arguments: [compiler, ...flags, file] }
        await Promise.all([writeFile(file, ''), writeFile(join(folder, DATABASE_NAME), JSON.stringify([entry]))])
        const rest = compiler === undefined ? ['--', ...flags] : [`-p=${folder}`]
        return processes.ask([driver, TIDY_PROBE_CONFIG, file, ...rest], init)
      })
    },
  }
}

const BODY = '(int x) {\n  if (x) return 1;\n  return 0;\n}\n'
/** They have a repeated finding, suppressed ones, fixes and errors, and are not named in the order of their findings. */
const FILES = {
  'shared.h': `static int shared${BODY}`,
  'hidden.h': `static int hidden${BODY}`,
  'b.c': `#include "shared.h"\n#include "hidden.h"\nint b${BODY}void e(int x) { if (x) return; } // NOLINT\n`,
  'a.c': `#include "shared.h"\n#include "hidden.h"\nint a${BODY}`,
}
const OPTIONS = [
  '--config={Checks: "-*,readability-braces-around-statements", WarningsAsErrors: "*"}',
  '--header-filter=shared',
  '--export-fixes=-',
]

/**
 * How the reports of several sources are merged for a call with these options. It tries in which way `mergeReports` gives
 * what this clang-tidy prints for two sources. Undefined if there is none.
 */
export async function mergingOf(
  { queries, processes, scratchFolder }: TidyComponents,
  { id, driver }: Program,
  options: readonly string[],
): Promise<Pick<MergeInit, 'namesSources'> | undefined> {
  const ofOutput = options.filter((option) => /^--(?:quiet|use-color)/.test(option))
  const probe = async (cwd: string) => {
    for (const [name, contents] of Object.entries(FILES)) await writeFile(join(cwd, name), contents)
    const sources = ['b.c', 'a.c'].map((name) => join(cwd, name))
    const run = async (checked: readonly string[]) => {
      const answer = await processes.ask([driver, ...OPTIONS, ...ofOutput, ...checked, '--'], { cwd, env: {} })
      return answer && reportOf({ ...answer, stdout: Buffer.from(answer.stdout), stderr: Buffer.from(answer.stderr) })
    }
    const [whole, first, second] = await Promise.all([sources, ...sources.map((source) => [source])].map(run))
    if (!whole?.findings || first === undefined || second === undefined) return undefined
    return [{ namesSources: true }, { namesSources: false }].find((way) =>
      isDeepStrictEqual(mergeReports([first, second], { ...way, sources, mayRead: () => true }), whole),
    )
  }
  const parse = () => inScratchFolder(scratchFolder, probe)
  return queries.ask({ ...BY_INPUTS, kind: 'clang-tidy merging', inputs: [id, ...ofOutput], parse })
}
