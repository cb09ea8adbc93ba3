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

/** The parts of an identity that do not depend on the platform that the compiler runs on. */
interface ReadIdentity {
  readonly family: string
  readonly language: string
  readonly target: string
  /** Includes the package revision, which gcc writes into objects and which may indicate a bug fix. */
  readonly version: string
  readonly probe: string
}

/** Parses an identity. Undefined if it does not hash to `id` or is malformed. */
function readIdentity(id: ToolchainId, identity: string): ReadIdentity | undefined {
  if (sha256(identity) !== id) return undefined
  const lines = identity.split('\n')
  const [family = '', language = '', target = ''] = lines
  const version = lines.find((line) => VERSION.test(line))
  const probe = lines.at(-1)?.replace(/^probe /, '')
  return version === undefined || probe === undefined ? undefined : { family, language, target, version, probe }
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
  const remote = readIdentity(id, description.identity)
  if (remote === undefined || remote.family !== own.family || remote.version !== ownVersion) return undefined
  if (remote.language !== ((own.cxx ?? isCxxDriver(own.driver)) ? 'c++' : 'c') || !TARGET.test(remote.target))
    return undefined
  if (!FAMILIES[own.family].driver.isCrossCompiler && remote.target !== own.target) return undefined
  const args = own.target === remote.target ? [] : [`--target=${remote.target}`]
  // The probe's digest is part of the ID, so a peer cannot forge it, unlike the behaviour fingerprint.
  if ((await compileProbe({ ...components, pathFolders: programFolders(own) }, own.driver, args)) !== remote.probe)
    return undefined
  const behaviour = await behaviourOf(components, { ...own, args })
  return behaviour === description.behaviour ? args : undefined
}

/** A target may be a single word, such as `avr`. */
const TARGET = /^[\w.]+(?:-[\w.]+){0,4}$/

/** The line of an identity that gives the compiler's version, including the package revision. */
export function versionLine(identity: string): string | undefined {
  return identity.split('\n').find((line) => VERSION.test(line))
}
