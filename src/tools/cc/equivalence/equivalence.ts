import { sha256 } from '../../../base/data/digest.ts'
import { isCxxDriver } from '../../../toolchain/compiler-names.ts'
import { programFolders } from '../../../toolchain/program-folders.ts'
import type { Toolchain, ToolchainId } from '../../../toolchain/toolchain.ts'
import { FAMILIES } from '../families/families.ts'
import { compileProbe } from '../toolchain/probes.ts'
import { type BehaviourComponents, behaviourOf } from './behaviour.ts'

/** A node's description of one of its toolchains, from which peers determine whether they have an equivalent one. */
export interface ToolchainDescription {
  /** The text whose digest is the toolchain's ID. */
  readonly identity: string
  readonly behaviour: string
}

const VERSION = /^(?:gcc version|(?:[\w-]+ )*clang version) /

/**
 * The arguments that make `own` equivalent to the toolchain `id` of another platform. Undefined if the two differ or
 * cannot be shown to be equivalent. Takes a few seconds of CPU.
 */
export async function equivalenceArgsFor(
  components: BehaviourComponents,
  { own, ownVersion }: { readonly own: Toolchain; readonly ownVersion: string },
  id: ToolchainId,
  description: ToolchainDescription,
): Promise<readonly string[] | undefined> {
  const { identity } = description
  if (sha256(identity) !== id || versionLine(identity) !== ownVersion) return undefined
  // These parts of an identity do not depend on the platform that the compiler runs on.
  const lines = identity.split('\n')
  const [family, language, target = ''] = lines
  const probe = lines.at(-1)?.replace(/^probe /, '')
  if (family !== own.family || !TARGET.test(target)) return undefined
  if (language !== ((own.cxx ?? isCxxDriver(own.driver)) ? 'c++' : 'c')) return undefined
  if (!FAMILIES[own.family].driver.isCrossCompiler && target !== own.target) return undefined
  const args = own.target === target ? [] : [`--target=${target}`]
  // The probe's digest is part of the ID, so a peer cannot forge it, unlike the behaviour fingerprint.
  if ((await compileProbe({ ...components, pathFolders: programFolders(own) }, own.driver, args)) !== probe)
    return undefined
  const behaviour = await behaviourOf(components, { ...own, args })
  return behaviour === description.behaviour ? args : undefined
}

/** A target may be a single word, such as `avr`. */
const TARGET = /^[\w.]+(?:-[\w.]+){0,4}$/

/** An identity's line with the version and the package revision, which gcc writes into objects and which may indicate a bug fix. */
export function versionLine(identity: string): string | undefined {
  return identity.split('\n').find((line) => VERSION.test(line))
}
