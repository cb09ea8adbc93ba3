import { inFolder } from '../../base/paths/file-name.ts'
import { isBelow } from '../../base/paths/is-below.ts'
import { unnoted } from '../../inputs/dependencies.ts'
import { instructions } from './build-script.ts'
import type { RustcComponents } from './components.ts'
import type { Crate } from './crate.ts'
import { containsName } from './crate-files.ts'
import type { DepInfo } from './dep-info.ts'
import { isHarmless, packageTexts, publicFacts } from './harmless-values.ts'
import { isPublic } from './variables.ts'

/** What build scripts pass to C compilers, also for one target, as in `HOST_CC` and `CFLAGS_x86_64_apple_darwin`. Peers see those command lines. */
const OF_C_COMPILERS =
  /^(?:HOST_|TARGET_)?(?:CC|CXX|AR|RANLIB|NVCC|CXXSTDLIB|(?:C|CXX|CPP|LD|AR|RANLIB)FLAGS)(?:_[a-z][\w.-]*)?$/
/** Shorter text occurs in any file by chance. */
const TEXT_MIN = 4

/** Finds a variable that a crate's build script has named, and whose value is in a source, in another generated file that rustc has opened, or in a linker argument. */
export function generatedSecret(
  components: RustcComponents,
  crate: Crate,
  sources: readonly string[],
  opened: readonly string[] = [],
): string | undefined {
  const outDir = crate.call.env.get('OUT_DIR')
  if (outDir === undefined) return undefined
  const files = [crate.command.source, ...sources, ...opened.filter((path) => isBelow(path, outDir))]
  return findSecret(components, crate, outDir, files)
}

/** The same for a dependency, which may have been compiled without this node. */
export function generatedSecretOf(components: RustcComponents, crate: Crate, info: DepInfo): string | undefined {
  const outDir = info.variables.get('OUT_DIR')
  return outDir === undefined ? undefined : findSecret(components, crate, outDir, info.sources)
}

/** The first of `files` is the root source of the package whose script writes to `outDir`. */
function findSecret(
  { table }: RustcComponents,
  crate: Crate,
  outDir: string,
  files: readonly string[],
): string | undefined {
  // A result is stored only if it has no secret, so repeating it need not depend on these variables.
  return unnoted(() => {
    const ofScript = (name: string) => instructions(table, new Map([['OUT_DIR', outDir]]), name)
    const facts = publicFacts(crate, files[0])
    const [, script = ''] = packageTexts(table, facts.source)
    const linkerArgs = ofScript('rustc-(?:cdylib-)?link-arg[\\w-]*').join('\n')
    const isWritten = (text: string) =>
      linkerArgs.includes(text) || files.some((path) => containsName(table, inFolder(crate.cwd, path), text))
    const named = new Set([...ofScript('rerun-if-env-changed'), ...(script.match(/(?<=")\w+(?=")/g) ?? [])])
    return [...named].find((name) => {
      const value = crate.call.env.get(name)
      if (!value || isPublic(name) || OF_C_COMPILERS.test(name) || isHarmless(table, value, facts)) return false
      // A string literal escapes these characters, so only the text between them is sure to appear.
      const parts = value.split(/[\p{C}"'\\]/u).map((part) => part.trim())
      const asBytes = Buffer.from(value).join(', ')
      return [...parts.filter((part) => part.length >= TEXT_MIN), ...(value.length < TEXT_MIN ? [] : [asBytes])].some(
        isWritten,
      )
    })
  })
}
