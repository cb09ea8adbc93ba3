import { basename } from 'node:path'
import type { RustcComponents } from './components.ts'
import type { Crate } from './crate.ts'
import { outputPaths } from './crate.ts'
import type { CrateInput } from './crate-key.ts'
import { namesOf } from './crate-key.ts'
import { stemOf } from './dependencies.ts'
import type { Obstacle } from './rustc-command.ts'
import { containsSecret, mayBeSecret, parentVariables } from './variables.ts'

// A variable that a crate reads may be compiled into it, and from there into every crate that depends on it.

/** The first of the inputs that is a variable of the user's. */
export function secretAmong(
  { treeFiles }: RustcComponents,
  crate: Crate,
  inputs: readonly CrateInput[],
): string | undefined {
  const { env, launcher } = crate.call
  const ofCargo = () => parentVariables(launcher?.pid)
  return namesOf(crate, inputs, 'variable').find((name) => mayBeSecret(treeFiles, env, name, ofCargo))
}

/** Finds a variable of the user's that a dependency has read. */
export async function inheritedSecret(
  { depInfos, secrets, treeFiles }: RustcComponents,
  { call: { env, launcher }, dependencies }: Crate,
): Promise<Obstacle | undefined> {
  const ofCargo = () => parentVariables(launcher?.pid)
  const isSecret = ([name, value]: readonly [string, string | undefined]) =>
    mayBeSecret(treeFiles, env, name, ofCargo) || containsSecret(name, value ?? '', ofCargo)
  for (const path of dependencies.depFiles) {
    const cause = secrets.get(path) ?? [...((await depInfos.of(path))?.variables ?? [])].find(isSecret)?.[0]
    if (cause !== undefined) return { reason: 'private-variable', cause }
  }
  return undefined
}

/** Finds a dependency whose macros nobody has observed, for example because plain cargo compiled it. */
export async function unobservedDependency(
  { suffixes, compiling, cleared, cache }: RustcComponents,
  { dependencies: { macros }, files }: Crate,
): Promise<Obstacle | undefined> {
  const isOfMacro = (suffix: string) => macros.some((macro) => stemOf(macro).endsWith(suffix))
  for (const { path, digest } of macros.length === 0 ? [] : files.slice(1)) {
    if (cleared.get(digest) || cache.hasOutput(digest) || compiling.get(path)?.()) continue
    if (macros.includes(path) || (await suffixes.of(path))?.some(isOfMacro) !== false)
      return { reason: 'unobserved', cause: `the dependency ${basename(path)}` }
  }
  return undefined
}

/** Records that a compile's outputs hold no secret. */
export async function clearOutputs({ contents, cleared }: RustcComponents, { command }: Crate): Promise<void> {
  for (const path of outputPaths(command).filter((each) => /\.(?:rmeta|rlib|so)$/.test(each))) {
    const file = await contents.of(path)
    if (file !== undefined) cleared.set(file.digest, true)
  }
}
