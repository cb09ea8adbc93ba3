import { basename, dirname, isAbsolute, join, resolve } from 'node:path'
import { isInstalled } from '../../action/shown-paths.ts'
import { inFolder } from '../../base/paths/file-name.ts'
import { isBelow } from '../../base/paths/is-below.ts'
import type { Call } from '../../execution/calls/call.ts'
import { withAncestors } from '../../execution/privacy/marker.ts'
import { unnoted } from '../../inputs/dependencies.ts'
import type { PathTable } from '../../inputs/path-table.ts'
import type { Reads } from '../../inputs/reads.ts'
import type { ReadsSecret } from '../definition.ts'
import { type ListedInput, namesAmong } from '../shared/input-lists.ts'
import { instructions, textOf } from './build-script.ts'
import type { RustcComponents } from './components.ts'
import { type Crate, outputPaths } from './crate.ts'
import { containsName, type DepInfo, depInfoAt, hashedFile, suffixesAt } from './crate-files.ts'
import { stemOf } from './dependencies.ts'
import type { Obstacle } from './rustc-command.ts'
import { isPublic } from './variables.ts'

// A variable that a crate reads may be compiled into it, and from there into every crate that depends on it.

/** The first of the inputs that is a variable with a possible secret. */
export function secretAmong(
  components: RustcComponents,
  crate: Crate,
  inputs: readonly ListedInput[],
): string | undefined {
  const { env } = crate.call
  const ofScript = instructions(components.table, env, 'rustc-env')
  return namesAmong(inputs, 'variable').find((name) => {
    const value = env.get(name)
    if (!value) return false
    return ofScript.includes(`${name}=${value}`) ? mayBeSecret(components, crate, value) : !isPublic(name)
  })
}

/** Whether a build script has put a possible secret into the command line. No output has it, unless a source spells it too. */
export function hasSecretCfg(components: RustcComponents, crate: Crate): boolean {
  return instructions(components.table, crate.call.env, 'rustc-cfg').some(
    (cfg) => cfg.includes('=') && mayBeSecret(components, crate, cfg.slice(cfg.indexOf('='))),
  )
}

/** Finds a variable with a possible secret that a dependency has read. */
export function inheritedSecret(components: RustcComponents, crate: Crate): Obstacle | undefined {
  const { table, secrets } = components
  for (const path of crate.dependencies.depFiles) {
    const info = depInfoAt(table, path)
    const isSecret = ([name, value]: readonly [string, string | undefined]) =>
      value &&
      !isPublic(name) &&
      (secretAmong(components, crate, [`variable:${name}`]) || mayBeSecret(components, crate, value, info?.sources[0]))
    const cause =
      secrets.get(path) ??
      [...(info?.variables ?? [])].find(isSecret)?.[0] ??
      (info && generatedSecretOf(components, crate, info))
    if (cause !== undefined) return { reason: 'private-variable', cause }
  }
  return undefined
}

/** Judges a value from the build script of the package that `source` belongs to. */
function mayBeSecret({ table }: RustcComponents, crate: Crate, value: string, source?: string): boolean {
  return !isHarmless(table, value, publicFacts(crate, source))
}

/** Finds a dependency whose macros nobody has observed, for example because plain cargo compiled it. */
export function unobservedDependency(
  { table, compiling, cleared, cache }: RustcComponents,
  { dependencies: { macros }, files }: Crate,
): Obstacle | undefined {
  const isOfMacro = (suffix: string) => macros.some((macro) => stemOf(macro).endsWith(suffix))
  for (const { path, digest } of macros.length === 0 ? [] : files.slice(1)) {
    if (cleared.get(digest) || cache.hasOutput(digest) || compiling.get(path)?.()) continue
    if (macros.includes(path) || suffixesAt(table, path)?.some(isOfMacro) !== false)
      return { reason: 'unobserved', cause: `the dependency ${basename(path)}` }
  }
  return undefined
}

/** Records that a compile's outputs hold no secret. */
export async function clearOutputs({ table, cleared }: RustcComponents, { command }: Crate): Promise<void> {
  for (const path of outputPaths(command).filter((each) => /\.(?:rmeta|rlib|so)$/.test(each))) {
    const file = await hashedFile(table, path)
    if (file !== undefined) cleared.set(file.digest, true)
  }
}

/** What scripts pass to C compilers, whose command lines peers see. `CFLAGS_x86_64_apple_darwin` is for one target. */
const OF_C_COMPILERS =
  /^(?:HOST_|TARGET_)?(?:CC|CXX|AR|RANLIB|NVCC|CXXSTDLIB|(?:C|CXX|CPP|LD|AR|RANLIB)FLAGS)(?:_[a-z][\w.-]*)?$/
/** What cargo tells a script about the target. */
const OF_TARGET = /^(?:TARGET|HOST|CARGO_CFG_\w+)$/
/** Shorter text occurs in any file by chance. */
const TEXT_MIN = 4

/** Where the values that a build script has read may have gone. */
interface Written extends PublicFacts {
  readonly outDir: string
  /** Absolute paths. */
  readonly files: () => readonly string[]
  readonly args?: readonly string[]
}

/**
 * Finds a variable that a crate's build script has named, and whose value is in a source, in another generated file that
 * rustc has opened, or in a linker argument.
 */
export function generatedSecret(
  { table }: RustcComponents,
  crate: Crate,
  sources: readonly string[],
  opened: readonly string[] = [],
): string | undefined {
  const { call, cwd } = crate
  const outDir = call.env.get('OUT_DIR')
  if (outDir === undefined) return undefined
  const files = () => [...sources.map((path) => inFolder(cwd, path)), ...opened.filter((path) => isBelow(path, outDir))]
  return findSecret(table, call.env, { ...publicFacts(crate), outDir, files })
}

/** The same for a dependency, which may have been compiled without this node. */
function generatedSecretOf({ table }: RustcComponents, crate: Crate, info: DepInfo): string | undefined {
  const outDir = info.variables.get('OUT_DIR')
  if (outDir === undefined) return undefined
  const files = () => info.sources.map((path) => inFolder(crate.cwd, path))
  return findSecret(table, crate.call.env, { ...publicFacts(crate, info.sources[0]), outDir, files })
}

/** The same for a compiler that a build script has started. Only scripts get `NUM_JOBS`. */
export const readsScriptSecret: ReadsSecret = (table, { env, hello }, inputs) => {
  const names = ['NUM_JOBS', 'OUT_DIR', 'CARGO_MANIFEST_DIR', 'TARGET']
  const [jobs, outDir, root, target = ''] = unnoted(() => names.map((name) => env.get(name)))
  if (jobs === undefined || outDir === undefined || root === undefined) return false
  const files = () => inputs().filter((path) => !isInstalled(path) || isBelow(path, outDir) || isBelow(path, root))
  const written = { source: `${root}/Cargo.toml`, known: [target], outDir, files, args: hello.args }
  return findSecret(table, env, written) !== undefined
}

function findSecret(table: PathTable, env: Call['env'], written: Written): string | undefined {
  // A result is shared only if it has no secret, so repeating it need not depend on these variables.
  return unnoted(() => {
    const ofScript = (name: string) => instructions(table, new Map([['OUT_DIR', written.outDir]]), name)
    const [, script = ''] = packageTexts(table, written.source)
    const args = written.args ?? ofScript('rustc-(?:cdylib-)?link-arg[\\w-]*')
    const isWritten = (text: string) =>
      args.some((arg) => arg.includes(text)) || written.files().some((path) => containsName(table, path, text))
    const named = new Set([...ofScript('rerun-if-env-changed'), ...(script.match(/(?<=")\w+(?=")/g) ?? [])])
    return [...named].find((name) => {
      const value = env.get(name) ?? ''
      if (value.length < TEXT_MIN || isPublic(name) || OF_C_COMPILERS.test(name) || OF_TARGET.test(name)) return false
      // A string literal escapes these characters, so only the text between them is sure to appear.
      const parts = value.split(/[\p{C}"'\\]/u).map((part) => part.trim())
      const texts = [...parts.filter((part) => part.length >= TEXT_MIN), Buffer.from(value).join(', ')]
      return !isHarmless(table, value, written) && texts.some(isWritten)
    })
  })
}

/** What cargo tells every build script about the profile and the target, and what answers a question. */
const COMMON = 'true false debug release unix windows macos little big stable beta nightly'

interface PublicFacts {
  /** The absolute path of a source of the package. */
  readonly source: string
  /** Text that peers see anyway, such as the target and the compiler's version. */
  readonly known: readonly string[]
}

/** For the package that `source` belongs to, which is the crate's own or a dependency. */
function publicFacts({ cwd, command, toolchain }: Crate, source = command.source): PublicFacts {
  return { source: inFolder(cwd, source), known: [toolchain.version, toolchain.target, command.target ?? ''] }
}

/**
 * Whether a value from a build script reveals nothing. The script may have read it anywhere, so that has to be shown: it is the
 * path of a file, or it has only words from the script's source, the manifest and `known`, and numbers below 100.
 */
export function isHarmless(
  files: Pick<Reads, 'read' | 'exists'>,
  value: string,
  { source, known }: PublicFacts,
): boolean {
  if (isAbsolute(value) && files.exists(value)) return true
  const allowed = new Set([COMMON, ...known, ...packageTexts(files, source)].flatMap(wordsOf))
  const others = wordsOf(value).filter((word) => !allowed.has(word))
  return others.length <= NUMBERS_MAX && others.every((word) => /^\d\d?$/.test(word))
}

/** As in a version. */
const NUMBERS_MAX = 3

/** The manifest of a source's package, and the main source of its build script. */
function packageTexts(files: Pick<Reads, 'read' | 'exists'>, source: string): readonly string[] {
  for (const folder of withAncestors([dirname(source)])) {
    const manifest = textOf(files, join(folder, 'Cargo.toml'))
    const [, script = 'build.rs'] = /^build\s*=\s*["']([^"']+)/m.exec(manifest) ?? []
    if (manifest !== '') return [manifest, textOf(files, resolve(folder, script))]
  }
  return []
}

function wordsOf(text: string): readonly string[] {
  return text.match(/[\p{L}\p{N}]+/gu) ?? []
}
