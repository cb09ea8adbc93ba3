import { basename, dirname, isAbsolute, join } from 'node:path'
import { tidyPath } from '../../../base/paths/file-name.ts'
import { disk } from '../../../inputs/reads.ts'
import { compilerLibraries, preferredLibraries } from '../../../toolchain/compiler-libraries.ts'
import { type ConfigFolder, listConfigFolder } from '../../../toolchain/config-folders.ts'
import type { CompilerFamily } from '../../../toolchain/toolchain.ts'
import { driverFolders, findInPath, isBinary } from '../../../toolchain/toolchain-driver.ts'
import { stampFile } from '../../../toolchain/toolchain-files.ts'
import type { ProbeComponents } from '../../../toolchain/toolchain-probe.ts'
import { type Answer, outputOf } from '../../../toolchain/toolchain-process.ts'
import { FAMILIES } from '../families/families.ts'
import { joinedPath } from '../includes/header-name.ts'
import { readConfiguration, reportedConfigFiles, reportedConfigFolders } from './clang-configuration.ts'
import { reportedSpecs } from './reported-specs.ts'
import { xcodeChoice } from './xcode-choice.ts'

export interface PartsComponents extends ProbeComponents {
  /** Runs the driver with these arguments. */
  readonly ask: (...args: readonly string[]) => Promise<Answer>
}

/** What a driver has reported about itself. */
export interface DriverReport {
  readonly driver: string
  readonly family: CompilerFamily
  readonly target: string
  /** Whether it compiles C sources as C++. */
  readonly cxx: boolean
  /** Its complete output for `-v`. */
  readonly text: string
}

export interface ToolchainParts {
  /** The toolchain's files other than the driver, keyed by a name that is the same on every machine. */
  readonly files: ReadonlyMap<string, string>
  /** The programs that the driver looks up in PATH, and where they were found. */
  readonly fromPath: readonly { readonly name: string; readonly file: string | undefined }[]
  /** Further paths to watch, mostly those that the driver tries without success while searching for its files. */
  readonly passed: readonly string[]
  readonly configFolders: readonly ConfigFolder[]
  readonly configurable: boolean
}

/**
 * Finds the files that make up a toolchain. Undefined if one of its programs is a script, because a script's content
 * does not determine what it runs.
 */
export async function findParts(
  components: PartsComponents,
  report: DriverReport,
): Promise<ToolchainParts | undefined> {
  const { pathFolders } = components
  const ask = async (option: string): Promise<string> => outputOf(await components.ask(option), option)
  const { driver, family, text } = report
  const programs: { name: string; own: boolean; file: string | undefined }[] = []
  // One at a time: each concurrent query forks the node, which takes longer than the query.
  for (const name of FAMILIES[family].identity.programs) {
    const answer = (await ask(`-print-prog-name=${name}`)).trim()
    const own = isAbsolute(answer)
    programs.push({ name, own, file: own ? answer : findInPath(answer, pathFolders) })
  }
  const files = new Map<string, string>()
  for (const { name, file } of programs) {
    if (file === undefined || stampFile(file) === undefined) continue
    if (!isBinary(file)) return undefined
    files.set(name, file)
  }
  if (FAMILIES[family].identity.isSelfContained) {
    const { configFiles, ...configuration } = findConfiguration(report)
    for (const [name, file] of configFiles) if (stampFile(file)) files.set(name, file)
    const libraries = await compilerLibraries(components, driver, LLVM_LIBRARIES)
    for (const file of libraries) files.set(basename(file), file)
    const passed = [...xcodeChoice(driver), ...preferredLibraries(driver, libraries)]
    return { files, fromPath: [], passed, ...configuration }
  }
  const assembler = files.get('as')
  const libraries = assembler === undefined ? [] : await compilerLibraries(components, assembler, BINUTILS_LIBRARIES)
  for (const file of libraries) if (!OF_DISTRIBUTION.test(file)) files.set(basename(file), file)
  const searched = await ask('-print-search-dirs')
  const specs = reportedSpecs(text, searched, components.temporaryFolder)
  for (const [index, file] of specs.read.entries())
    if (stampFile(file)) files.set(`Reading specs from${index === 0 ? '' : `:${index}`}`, file)
  const programSearchPath = [...driverFolders(searched, 'programs'), ...pathFolders]
  // In its own directories gcc prefers an assembler that is named for its target.
  const prefixed = driverFolders(searched, 'programs').map((folder) => joinedPath(folder, `${report.target}-as`))
  const passed = [
    ...programs.flatMap((program) => candidatesBefore(program, programSearchPath)),
    // These have disappeared since the driver named them.
    ...programs.flatMap(({ name, file }) => (files.has(name) ? [] : (file ?? []))),
    ...prefixed,
    ...specsCandidates(searched),
    ...specs.passed,
    ...libraries,
  ]
  return { files, fromPath: programs.filter(({ own }) => !own), passed, configFolders: [], configurable: false }
}

/** The shared libraries into which distributions put clang's code. */
export const LLVM_LIBRARIES = /^(?:libclang|(?:lib)?LLVM)/
const BINUTILS_LIBRARIES = /^lib(?:bfd|opcodes)/
/** A distribution upgrades these libraries together with its assembler, whose digest therefore stands for them. */
const OF_DISTRIBUTION = /^(?:\/usr)?\/lib(?:64)?\//

function candidatesBefore(
  { name, file }: { readonly name: string; readonly file: string | undefined },
  folders: readonly string[],
): readonly string[] {
  const places = folders.map((folder) => joinedPath(folder, name))
  return places.slice(0, file === undefined ? places.length : Math.max(places.indexOf(tidyPath(file)), 0))
}

/** Where gcc looks for a `specs` file: in its library directories and in the parent of its installation directory. */
function specsCandidates(searched: string): readonly string[] {
  const install = /^install: (.*)$/m.exec(searched)?.[1]
  const folders = driverFolders(searched, 'libraries')
  return [...folders, ...(install === undefined ? [] : [`${install}..`])].map((folder) => joinedPath(folder, 'specs'))
}

/**
 * Finds every configuration file that any call could read, for all targets, since they are part of clang's identity.
 * Otherwise a worker with a file for some target would match a client without one.
 */
function findConfiguration({ driver, cxx, text }: DriverReport) {
  const searched = new Map([...reportedConfigFolders(text), ['Driver', dirname(disk.withoutLinks(driver) ?? driver)]])
  const listed = [...searched].map(([kind, path]) => ({ kind, folder: listConfigFolder(path) }))
  const byDefault = readConfiguration(reportedConfigFiles(text)).files
  const configFiles = new Map(byDefault.map((file, index) => [`Configuration file:${index === 0 ? '' : index}`, file]))
  const ofOtherModes = cxx ? OF_C_DRIVERS : OF_CXX_DRIVERS
  for (const { kind, folder } of listed) {
    for (const name of folder.names.filter((name) => !ofOtherModes.test(name) && !OF_OTHER_TOOLS.test(name))) {
      const files = readConfiguration([join(folder.path, name)]).files
      if (files.every((file) => byDefault.includes(file))) continue
      for (const [index, file] of files.entries()) configFiles.set(`${kind} configuration ${name}:${index}`, file)
    }
  }
  // The user's directory is below the HOME of each call.
  const configurable = configFiles.size > 0 || searched.has('User')
  return { configFiles, configFolders: listed.map(({ folder }) => folder), configurable }
}

const OF_C_DRIVERS = /(?:^|-)clang\.cfg$/
const OF_CXX_DRIVERS = /\+\+\.cfg$/
const OF_OTHER_TOOLS = /(?:^|-)(?:clang-cl|clang-cpp|clang-dxc|flang)\.cfg$/
