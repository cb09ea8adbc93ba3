import { sha256 } from '../../src/base/data/digest.ts'
import { SimRandom } from '../sim/random.ts'
import { type SmallPackage, smallPackages } from './archive.ts'
import { SUITES, type Suite } from './base-systems.ts'

/** What varies from package to package. */
export interface Conditions {
  readonly suite: Suite
  readonly compiler: 'gcc' | 'clang'
  readonly lto: boolean
  readonly jobs: number
  readonly asUser: boolean
  /** Whether the worker has no compiler, and must fetch the client's. */
  readonly bareWorker: boolean
  /** Whether the worker is restricted as in a container, so that it gets preprocessed source. */
  readonly noNamespaces?: boolean
  /** Whether `make` is typed into a shell with `hg shell-init`, in place of `hgbuild dpkg-buildpackage`. */
  readonly shellInit?: boolean
}

/** A source package, and how it is built. */
export interface Trial extends Conditions {
  readonly name: string
  /** Set if it was drawn. It is passed over if its plain build takes more CPU time. */
  readonly cpuMaxSeconds?: number
  /** It is passed over unless this shell command succeeds in its source. */
  readonly sourceTest?: string
  /** Builds only a part, instead of the binary packages. */
  readonly part?: PartialBuild
}

export type DrawnTrial = Trial & SmallPackage & { readonly cpuMaxSeconds: number }

export interface PartialBuild {
  /** The packages to install, instead of the build dependencies. */
  readonly needs: readonly string[]
  /** The members of the upstream archive to unpack, as patterns for tar, instead of the whole source package. */
  readonly unpack?: readonly string[]
  /** A shell command that root runs once, in the unpacked source. */
  readonly setup?: string
  /** A shell command. `$JOBS` is the number of jobs. */
  readonly command: string
  /** The files that are compared in place of binary packages, as shell patterns. */
  readonly products: string
}

/** All small packages in the order of a seed. A package's place and conditions do not depend on the rest of the archive. */
export async function drawTrials(seed: number, cpuMaxSeconds: number): Promise<readonly DrawnTrial[]> {
  const trials: DrawnTrial[] = []
  for (const suite of SUITES) {
    const all = (await smallPackages(suite)).map((each) => ({ ...each, ...drawTrial(seed, each.name), cpuMaxSeconds }))
    trials.push(...all.filter((trial) => trial.suite === suite))
  }
  const places = new Map(trials.map((trial) => [trial, sha256(Buffer.from(`${seed} ${trial.name}`))]))
  return trials.sort((one, other) => ((places.get(one) ?? '') < (places.get(other) ?? '') ? -1 : 1))
}

export function drawTrial(seed: number, name: string): Trial {
  const random = new SimRandom(seed).fork(name)
  const suite = random.pick(SUITES)
  const compiler = random.float() < 0.3 ? 'clang' : 'gcc'
  return {
    name,
    suite,
    compiler,
    // Debian's LTO options are gcc's.
    lto: random.float() < 0.3 && compiler === 'gcc',
    jobs: random.pick([1, 4]),
    asUser: random.float() < 0.5,
    bareWorker: random.float() < 0.45,
  }
}

/** `trixie, gcc, LTO, -j4, user, bare worker` */
export function describeConditions(conditions: Conditions): string {
  const { suite, compiler, lto, jobs, asUser, bareWorker, noNamespaces, shellInit } = conditions
  const worker = [bareWorker && 'bare worker', noNamespaces && 'no namespaces', shellInit && 'shell-init']
  return [suite, compiler, lto && 'LTO', `-j${jobs}`, asUser ? 'user' : 'root', ...worker].filter(Boolean).join(', ')
}
