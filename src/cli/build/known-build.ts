import { existsSync, lstatSync, statSync } from 'node:fs'
import { dirname, isAbsolute, join } from 'node:path'
import { sha256 } from '../../base/data/digest.ts'
import { added, cleanText, fields, flag, list, number, type Shaped, text } from '../../base/data/shape.ts'
import { statStamp } from '../../base/files/file-stamp.ts'
import { fileView } from '../../base/files/file-view.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { PRELOAD_VARIABLE, VOLATILE_VARIABLES } from '../../base/launcher/launcher-constants.ts'
import { meshKeyFile } from '../../node/settings/key-location.ts'
import { nodeCommand } from '../nodes/detach.ts'
import { AUTOMATIC_NODE_FLAGS } from '../nodes/ensure-node.ts'
import { configFile } from '../nodes/state-directory.ts'
import { packageFolder } from '../package-folder.ts'
import { namedCompilers, type RoutedBuild } from '../wrappers/build-environment.ts'
import { buildTools, SHELL, shellLoader } from '../wrappers/build-tools.ts'
import { isOtherTree } from '../wrappers/cmake-launcher.ts'
import { isOneCompile, isWrappedName } from '../wrappers/compiler-commands.ts'
import { compilersInPath, locateProgram } from '../wrappers/programs-in-path.ts'
import { parseHgbuild } from './hgbuild-options.ts'

const ITEMS_MAX = 10_000

/** The parts of an `hgbuild` invocation that affect how the build is started. */
const isBuildCall = fields({
  /** The path of the `hgbuild` script. */
  program: text,
  /** The `routingArguments` of its command line. */
  routing: text,
  cwd: text,
  /** A digest of the environment, which may contain secrets. */
  env: text,
  fileView: text,
})

/** A record of how a build was started and what that depended on, so that the node can start it again. */
export const isKnownBuild = fields({
  call: isBuildCall,
  /** Changes to the caller's environment: `NAME=value` sets a variable, `NAME` unsets it. */
  changes: list(cleanText, ITEMS_MAX),
  /** The files and directories that the record depends on; `stamp` is a digest of their metadata. */
  files: list(cleanText, ITEMS_MAX),
  stamp: text,
  at: number,
  /** Set if the build has no preload library. Its environment then depends on the CMake trees that its command names. */
  isOtherTree: added(flag),
  /** The directories of its wrappers, which are removed unless their times show that they are in use. */
  inUse: list(cleanText, ITEMS_MAX),
  nodeCommand: list(cleanText, ITEMS_MAX),
})
export type KnownBuild = Shaped<typeof isKnownBuild>

/** How `hgbuild` was called. It is never stored, because the environment may contain secrets. */
export const isTypedBuild = fields({
  args: list(cleanText, ITEMS_MAX),
  cwd: cleanText,
  env: list(cleanText, ITEMS_MAX),
  /** The command that was started, which may have got a `-j`. */
  started: list(cleanText, ITEMS_MAX),
})
export type TypedBuild = Shaped<typeof isTypedBuild>

/** Sorts an environment given as `NAME=value` strings, and leaves out volatile variables. */
export function stableVariables(env: readonly string[]): readonly string[] {
  return env.filter((variable) => !VOLATILE_VARIABLES.includes(variable.slice(0, variable.indexOf('=')))).sort()
}

export function environmentDigest(env: readonly string[]): string {
  return sha256(stableVariables(env).join('\0'))
}

/** `NAME=value` for each variable that is set, and `NAME` for the others. */
export function assignments(env: NodeJS.ProcessEnv): readonly string[] {
  return Object.entries(env).map(([name, value]) => (value === undefined ? name : `${name}=${value}`))
}

/** The command that follows `hgbuild`'s own options; empty if they are invalid. */
export function commandOf(argv: readonly string[], cwd: string): readonly string[] {
  const call = ifThere(() => parseHgbuild(argv, cwd))
  return call?.kind === 'run' ? call.command : []
}

/** What a build's start depends on in its command line. It is the same for `make -j4` and `make install`. */
export function routingArguments(argv: readonly string[], words: readonly string[]): string {
  const optionsAndProgram = argv.slice(0, argv.length - words.length + 1)
  const compilers = [namedCompilers({ words, env: {} }), compilerPaths(words)]
  return sha256(JSON.stringify([optionsAndProgram, compilers, isOneCompile(words)]))
}

function compilerPaths(texts: readonly (string | undefined)[]): readonly string[] {
  return texts.flatMap((each) => each?.split(/[\s=]+/) ?? []).filter((word) => isAbsolute(word) && isWrappedName(word))
}

export interface StartedBuild {
  readonly argv: readonly string[]
  readonly cwd: string
  /** The environment that `hgbuild` was called with. */
  readonly env: NodeJS.ProcessEnv
  readonly routed: RoutedBuild
  readonly stateDirectory: string
  /** In milliseconds since 1970. */
  readonly startedAt: number
}

/** Records how a build was started. Undefined if the record could go stale without any of its files changing. */
export function describeBuild(started: StartedBuild): KnownBuild | undefined {
  const { argv, cwd, env, routed, startedAt, stateDirectory } = started
  const path = env['PATH'] ?? ''
  const folders = path.split(':')
  // On Linux, a build may have no preload library for a reason that passes.
  if (!(routed.catchesPaths || process.platform === 'darwin') || !folders.every(isAbsolute)) return undefined
  if (commandOf(argv, cwd).join('\0') !== routed.words.join('\0')) return undefined
  const found = locateProgram(routed.words[0] ?? '', { path, cwd })
  if (found === undefined || !existsSync(found)) return undefined
  const compilers = [...compilersInPath(path).values()].flat()
  const loaded = routed.env[PRELOAD_VARIABLE]
  const named = compilerPaths([...routed.words, ...Object.values(env)])
  // These were just created for this build and are never modified, so they are exempt from the age check.
  const ours = [...(loaded === undefined ? [] : [loaded]), routed.hgbuild]
  const others = [
    ...['dist/hgbuild.js', 'dist/launcher', 'dist/preload.so'].map((file) => join(packageFolder, file)),
    found,
    ...folders,
    ...buildTools(path),
    shellLoader() ?? SHELL,
    ...compilers,
    ...named,
  ]
  if (stampFiles(others).changedAt > startedAt - SETTLED_MS) return undefined
  const settings = [configFile(stateDirectory), meshKeyFile(stateDirectory)] // They may bring a key that the node lacks.
  const files = [...new Set([...ours, ...others, ...settings])]
  return {
    call: {
      program: programFile,
      routing: routingArguments(argv, routed.words),
      cwd,
      env: environmentDigest(assignments(env)),
      fileView: fileView(),
    },
    changes: changesOf(env, routed.env),
    files,
    stamp: stampFiles(files).stamp,
    at: startedAt,
    ...(!routed.catchesPaths && { isOtherTree: isOtherTree(routed.words, cwd) }),
    inUse: ours.map((file) => dirname(file)),
    nodeCommand: nodeCommand(AUTOMATIC_NODE_FLAGS),
  }
}

/** The program name that the native launcher sends when it acts as `hgbuild`. */
const programFile = join(packageFolder, 'dist/hgbuild.js')

/** A file modified this recently could change again without getting a new timestamp. */
const SETTLED_MS = 1_000

function changesOf(before: NodeJS.ProcessEnv, after: NodeJS.ProcessEnv): readonly string[] {
  const changed = Object.keys({ ...before, ...after }).filter(
    (name) => after[name] !== before[name] && name !== 'HG_BUILD',
  )
  return assignments(Object.fromEntries(changed.map((name) => [name, after[name]])))
}

const MAY_BE_ABSENT = { throwIfNoEntry: false } as const

/** `stamp` is a digest of the files' metadata, and `changedAt` the time of their latest change. */
export function stampFiles(files: readonly string[]) {
  const stats = files.map((file) => ifThere(() => statSync(file, MAY_BE_ABSENT) ?? lstatSync(file, MAY_BE_ABSENT)))
  const stamps = stats.map((stat) => stat && statStamp(stat))
  const changes = stats.map((stat) => Math.max(stat?.mtimeMs ?? 0, stat?.ctimeMs ?? 0))
  return { stamp: sha256(stamps.join('\n')), stats, changedAt: Math.max(0, ...changes) }
}
