import { isInstalled } from '../../action/shown-paths.ts'
import { inFolder } from '../../base/paths/file-name.ts'
import { isBelow } from '../../base/paths/is-below.ts'
import type { Call } from '../../execution/calls/call.ts'
import { unnoted } from '../../inputs/dependencies.ts'
import type { PathTable } from '../../inputs/path-table.ts'
import type { ReadsSecret } from '../definition.ts'
import { instructions } from './build-script.ts'
import type { RustcComponents } from './components.ts'
import type { Crate } from './crate.ts'
import { containsName } from './crate-files.ts'
import type { DepInfo } from './dep-info.ts'
import { isHarmless, type PublicFacts, packageTexts, publicFacts } from './harmless-values.ts'
import { isPublic } from './variables.ts'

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
export function generatedSecretOf({ table }: RustcComponents, crate: Crate, info: DepInfo): string | undefined {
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
