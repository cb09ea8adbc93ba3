import { basename } from 'node:path'
import { type ListedInput, namesAmong } from '../shared/input-lists.ts'
import { instructions } from './build-script.ts'
import type { RustcComponents } from './components.ts'
import type { Crate } from './crate.ts'
import { outputPaths } from './crate.ts'
import { depInfoAt, hashedFile, suffixesAt } from './crate-files.ts'
import { stemOf } from './dependencies.ts'
import { generatedSecretOf } from './generated-secrets.ts'
import { isHarmless, publicFacts } from './harmless-values.ts'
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
