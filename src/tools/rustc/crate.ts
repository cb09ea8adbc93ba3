import { basename } from 'node:path'
import type { TreeFile } from '../../action/input-tree.ts'
import { inFolder } from '../../base/file-name.ts'
import { isBelow } from '../../base/is-below.ts'
import { namesIn } from '../../base/names-in.ts'
import { InputCheck } from '../../cache/inputs/input-check.ts'
import type { Call } from '../../scheduler/calls/call.ts'
import type { JobSources } from '../../scheduler/privacy/privacy.ts'
import type { AnyToolchain } from '../../toolchain/toolchain.ts'
import type { PathMap } from '../shared/path-map.ts'
import { movedText, reversed } from '../shared/path-map.ts'
import type { RustcComponents } from './components.ts'
import { crateOrigins } from './crate-origins.ts'
import type { DepInfo } from './dep-info.ts'
import type { Dependencies } from './dependencies.ts'
import { findDependencies } from './dependencies.ts'
import { findLinkerWrapper } from './linker-wrapper.ts'
import type { Obstacle, RustcCommand } from './rustc-command.ts'
import { behindRustup, standardLibrary } from './rustc-identity.ts'
import { refusedVariable } from './variables.ts'

/** One compile of a crate, with what is known of it before it runs. */
export interface Crate {
  readonly call: Call
  readonly check: InputCheck
  readonly command: RustcCommand
  readonly toolchain: AnyToolchain
  readonly dependencies: Dependencies
  /** cargo's target directory. Keys and results leave it out, so that other checkouts find them. */
  readonly targetFolder: string | undefined
  /** Its root source, its dependencies and, for another target than the host, the standard library. */
  readonly files: readonly TreeFile[]
  /** The files whose privacy it inherits. */
  readonly origins: readonly string[]
}

/** Finds a crate's dependencies, and whatever rules out caching it. */
export async function findCrate(
  components: RustcComponents,
  call: Call,
  command: RustcCommand,
): Promise<Crate | Obstacle> {
  const { toolchains, contents, observerFolder } = components
  const { hello, env } = call
  const variable = refusedVariable(env)
  if (variable !== undefined) return { reason: 'environment', cause: variable }
  if (command.links && observerFolder === undefined) return { reason: 'unobserved', cause: 'the linker' }
  const wrapper = command.links ? findLinkerWrapper(call, command) : undefined
  if (wrapper !== undefined) return { reason: 'unobserved', cause: wrapper }
  const program = behindRustup(hello.compiler, env)
  const toolchain = program === undefined ? undefined : await toolchains.ofProgram(program)
  if (toolchain === undefined) return { reason: program ? 'unknown-compiler' : 'other-programs', cause: hello.compiler }
  if (toolchains.runsOtherPrograms({ ...hello, compiler: toolchain.driver, env }))
    return { reason: 'other-programs', cause: 'the library path' }
  // `extern crate` also searches these.
  const withCrates = command.options.find(({ name, value }) => name === '-L' && holdsCrates(hello.cwd, value))
  if (withCrates !== undefined) return { reason: 'extra-input', cause: withCrates.args.join(' ') }

  const dependencies = await findDependencies(components, command)
  const obstacle = await macroObstacle(components, dependencies)
  if (obstacle !== undefined) return obstacle
  const { target = toolchain.target } = command
  const foreign = target === toolchain.target ? [] : standardLibrary(toolchain.driver, target)
  const paths = [inFolder(hello.cwd, command.source), ...dependencies.files, ...foreign]
  const files = await Promise.all(paths.map((path) => contents.of(path)))
  if (!files.every((file) => file !== undefined))
    return { reason: 'extra-input', cause: paths[files.indexOf(undefined)] }
  const origins = await crateOrigins(components, call, command, dependencies)
  return {
    call,
    check: new InputCheck(components, call.began),
    command,
    toolchain,
    dependencies,
    files,
    origins,
    targetFolder: targetFolderOf(hello.cwd, command),
  }
}

function holdsCrates(cwd: string, searched: string): boolean {
  if (/^(?:dependency|native|framework)=/.test(searched)) return false
  return namesIn(inFolder(cwd, searched.replace(/^(?:all|crate)=/, ''))).some((name) =>
    /\.(?:rlib|rmeta|dylib)$/.test(name),
  )
}

async function macroObstacle(
  { observerFolder, unobservable }: RustcComponents,
  { macros }: Dependencies,
): Promise<Obstacle | undefined> {
  for (const macro of macros) {
    const imports = observerFolder === undefined ? undefined : await unobservable.of(macro)
    if (imports === undefined) return { reason: 'unobserved', cause: basename(macro) }
    if (imports.length > 0)
      return { reason: 'unobserved', cause: `${basename(macro)} uses ${imports.slice(0, 3).join(', ')}` }
  }
  return undefined
}

/** The last directory of dependencies is the host's, `TARGET/PROFILE/deps`. Dependency files escape spaces and backslashes. */
function targetFolderOf(cwd: string, { dependencyFolders, outDir, recordsOutDir }: RustcCommand): string | undefined {
  const [, folder] = /^(\/[^\s\\"]+)\/[^/]+\/deps$/.exec(dependencyFolders.at(-1) ?? '') ?? []
  return folder && isBelow(outDir, folder) && !isBelow(cwd, folder) && !recordsOutDir ? folder : undefined
}

/** Leads from the target directory to its placeholder. */
function targetMap({ targetFolder }: Crate): PathMap {
  return targetFolder === undefined ? [] : [[`${targetFolder}/`, '\x01/']]
}

/** Replaces the target directory wherever a path begins with it. */
export function withoutTarget(crate: Crate, paths: string): string {
  return movedText(paths, targetMap(crate), /[\s=:]/)
}

export function withTarget(crate: Crate, paths: string): string {
  return movedText(paths, reversed(targetMap(crate)))
}

export function outputPaths({ outDir, outputs }: RustcCommand): readonly string[] {
  return outputs.map((name) => `${outDir}/${name}`)
}

/** The first source or dependency that may make the assembler read a file. A dependency can do so through its macros. */
export async function findAssemblerInput(
  { includesFiles }: RustcComponents,
  { call, dependencies }: Crate,
  { sources }: DepInfo,
): Promise<string | undefined> {
  for (const path of [...sources, ...dependencies.files])
    if ((await includesFiles.of(inFolder(call.hello.cwd, path))) !== false) return path
  return undefined
}

/** What decides where a compile's data may go, if it is made from the files in `origins`. */
export function jobSources({ call }: Crate, origins: readonly string[]): JobSources {
  return { call, action: { command: call.hello, inputs: undefined, origins } }
}
