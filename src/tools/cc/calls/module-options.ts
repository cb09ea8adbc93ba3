import { isClangInterface } from '../../../toolchain/formats/outputs.ts'
import { majorVersion } from '../../../toolchain/toolchain.ts'
import type { CommandLine } from './classified-line.ts'
import type { ModuleUse } from './invocation.ts'
import { isMapFile } from './module-map.ts'

/** The options of a call that concern C++20 modules, collected while its arguments are parsed. */
export interface ModuleOptions {
  /** The values of each option, by its name. An option without a value has ''. */
  readonly values: Map<string, string[]>
  /** Whether the source is a module interface by its extension or `-x c++-module`. */
  isInterface: boolean
}

/** What a call's module options amount to. */
export interface ModuleEffects {
  readonly use: ModuleUse
  /** Extra files that the options name. */
  readonly inputs: readonly string[]
  readonly outputs: readonly string[]
  /** Suffixes of extra files that are written beside the output. */
  readonly suffixes: readonly string[]
}

/** The rest of the command line. */
type Call = Pick<CommandLine, 'mode' | 'sources' | 'output'>

/** Older versions of clang record the colours and width of diagnostics. Workers check calls without a version. */
export function hasReproducibleInterfaces(version: string | undefined): boolean {
  return version === undefined || majorVersion({ version }) >= REPRODUCIBLE_SINCE
}

const REPRODUCIBLE_SINCE = 19

/** Undefined unless the command line determines which compiled interfaces the call can read and write. */
export function moduleEffects(options: ModuleOptions, call: Call): ModuleEffects | undefined {
  const { values } = options
  const isRepeated = [...values].some(([name, all]) => name !== IMPORT && new Set(all).size > 1)
  if (isRepeated || !call.sources.every(({ language }) => language === 'c++')) return undefined
  if (CLANG_NAMES.some((name) => values.has(name))) return namedInterfaces(options, call)
  if (options.isInterface) return undefined // clang would use a temporary file, and gcc's versions disagree.
  return values.has('-fdeps-file=') ? scan(options, call) : mappedInterfaces(options, call)
}

const IMPORT = '-fmodule-file='
/** These write a smaller interface to the place that `-fmodule-output` names. */
const REDUCED = ['-fmodules-reduced-bmi', '-fexperimental-modules-reduced-bmi']
const CLANG_NAMES = [IMPORT, '-fmodule-output', '-fmodule-output=', '--precompile', ...REDUCED]

/** gcc imports and exports only the modules that its map file lists. */
function mappedInterfaces({ values }: ModuleOptions, { mode }: Call): ModuleEffects | undefined {
  const [map] = values.get('-fmodule-mapper=') ?? []
  if (mode !== 'object' || map === undefined || !isMapFile(map) || values.has('-fdeps-target=')) return undefined
  const suffixes = values.has('-fdeps-format=p1689r5') ? ['.ddi'] : []
  return { use: { kind: 'map', map }, inputs: [map], outputs: [], suffixes }
}

/** gcc lists the modules that a source imports and exports while it preprocesses. It opens none of them. */
function scan({ values }: ModuleOptions, { mode }: Call): ModuleEffects | undefined {
  if (mode !== 'preprocess' || values.has('-fmodule-mapper=') || !values.has('-fdeps-format=p1689r5')) return undefined
  return { use: { kind: 'scan' }, inputs: [], outputs: values.get('-fdeps-file=')?.slice(0, 1) ?? [], suffixes: [] }
}

/** Without a module's name, `-fmodule-file=` loads a header unit or a module of clang's own kind. */
const NAMED_FILE = /^[\w.]+(?::[\w.]+)?=(.+)$/s

/** clang reads only the interfaces that `-fmodule-file=NAME=PATH` names. */
function namedInterfaces({ values, isInterface }: ModuleOptions, { mode, output }: Call): ModuleEffects | undefined {
  const given = values.get(IMPORT) ?? []
  const imports = given.flatMap((value) => NAMED_FILE.exec(value)?.[1] ?? [])
  const isBeside = values.has('-fmodule-output')
  const isMain = values.has('--precompile')
  const named = values.get('-fmodule-output=')?.slice(0, 1) ?? []
  if (mode !== 'object' || imports.length < given.length) return undefined
  if (isMain && REDUCED.some((name) => values.has(name))) return undefined // It would write a second interface.
  // Only an interface writes one, and the options must agree on where.
  const paths = new Set([...named, ...(isMain ? [output ?? ''] : [])])
  if (paths.size + Number(isBeside) !== Number(isInterface) || ![...paths].every(isClangInterface)) return undefined
  return {
    use: { kind: 'named', imports },
    inputs: [],
    outputs: isMain ? [] : named,
    suffixes: isBeside ? ['.pcm'] : [],
  }
}
