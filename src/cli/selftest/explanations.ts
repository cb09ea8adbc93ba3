import { DEFAULT_TOOL } from '../../base/programs/tool-names.ts'
import { offeredSlots } from '../../node/machine/load.ts'
import type { JobStatus } from '../../status/job-listing.ts'
import { unavailableLabel } from '../../status/machine-jobs.ts'
import { localReason } from '../../status/reasons.ts'
import type { WorkerStatus } from '../../status/snapshot.ts'
import { readTarget, runsOn } from '../../toolchain/targets.ts'
import { hasClang, unknownVersionHint } from '../cc/compatible-hints.ts'
import { installClang } from '../cc/install-clang.ts'
import { byteSize } from '../terminal/wording.ts'
import { compilerName, installCompiler, type LocalCompiler } from './local-compiler.ts'
import { type Cell, fail, type Problem, platformName, skip } from './report.ts'
import { failureLine, type ProgramResult } from './run-program.ts'

/** The triples for which a peer's compilers build programs that run on that peer. */
export function nativeTargets(peer: WorkerStatus): readonly string[] {
  return [...new Set(peer.toolchains.map(({ target }) => target))].filter((triple) => {
    const target = readTarget(triple)
    return target !== undefined && runsOn(peer, target)
  })
}

/** The cell of a peer that takes no compiles from anyone; undefined if it takes some. */
export function unavailable(worker: WorkerStatus): Cell | undefined {
  const { name, slots, failing, freeMemoryBytes: freeBytes } = worker
  if (failing === true) {
    const reason = `${name} takes no compiles because its compiler or its sandbox does not work`
    return fail({ reason, remedy: `run \`hg doctor\` on ${name}` })
  }
  if (slots > 0) return undefined
  if (worker.unavailable !== undefined) {
    const remedy = worker.unavailable === 'on-battery' ? `plug ${name} in` : `run \`hg resume\` on ${name}`
    return skip({ reason: `${name} offers no slots: it is ${unavailableLabel(worker)}`, remedy })
  }
  if (offeredSlots(1, 0, { totalBytes: Number.POSITIVE_INFINITY, freeBytes }) === 0) {
    const reason = `${name} offers no slots: it has only ${byteSize(freeBytes)} of free memory`
    return fail({ reason, remedy: `close other programs on ${name}; it then offers its slots again` })
  }
  return skip({
    reason: `${name} offers no slots: it runs with \`--slots 0\`, or another user's node offers that machine's cores`,
    remedy: `if it should compile for others, restart its node without \`--slots 0\``,
  })
}

export function noCompiler(peer: WorkerStatus): Problem {
  const { name, os, toolchains } = peer
  const what = toolchains.length === 0 ? 'no C compiler' : `no compiler for its own platform, ${platformName(peer)}`
  return { reason: `${name} has ${what}`, remedy: `on ${name}, ${installCompiler(os)}` }
}

/** A peer's compilers of the same family and version, which may still be other builds or for other targets. */
export function sameVersion({ toolchains }: WorkerStatus, { family, version }: LocalCompiler) {
  return toolchains.filter((toolchain) => toolchain.version === `${family.replace('Apple ', '')} ${version}`)
}

/** Why a peer cannot compile with this machine's compiler, and what would make it. */
export function compilerMismatch(peer: WorkerStatus, self: WorkerStatus, compiler: LocalCompiler): Problem {
  const { name, toolchains } = peer
  if (toolchains.length === 0 && peer.os === self.os) return noCompiler(peer)
  if (peer.os === self.os && sameVersion(peer, compiler).some(({ target }) => target === compiler.target)) {
    return {
      reason: `${name} has a different build of ${compilerName(compiler)}, which may produce different objects`,
      remedy: `update both machines to the same package revision (\`hg doctor --report\` lists it), ${OTHER_COMPILER}`,
    }
  }
  const theirs = [...new Set(toolchains.map(({ version, target }) => `${version} (${target})`))].join(', ') || 'none'
  return {
    reason: `${name} does not have this machine's compiler, ${compilerName(compiler)}; it has ${theirs}`,
    remedy: mismatchRemedy(peer, self, compiler),
  }
}

const OTHER_COMPILER = 'or choose a compiler that both have: `hg selftest --compiler NAME`'

function mismatchRemedy(peer: WorkerStatus, self: WorkerStatus, compiler: LocalCompiler): string {
  const { family, version, target, llvmMajor } = compiler
  const { name } = peer
  if (llvmMajor !== undefined && !hasClang(peer, llvmMajor))
    return `run \`${installClang(peer, llvmMajor)}\` on ${name}; it then helps builds with \`hgbuild --compatible\``
  if (peer.os !== self.os && family.endsWith('clang') && llvmMajor === undefined) {
    const { problem, hint } = unknownVersionHint(`${family} ${version}`)
    return `${problem}; ${hint}`
  }
  if (peer.os !== self.os) {
    const [native] = nativeTargets(peer)
    const helper = `only a ${platformName(self)} machine with the same compiler can share this machine's builds, unless both have the same major version of clang (\`hg selftest --compiler clang\`)`
    if (native === undefined) return helper
    return `${helper}. ${name} can build programs for ${platformName(peer)}: \`hgbuild --target=${native} cc hello.c\``
  }
  if (family === 'Apple clang') return `install the same version of Xcode or its command line tools on both Macs`
  if (peer.arch !== self.arch && family === 'gcc') {
    const cross = target.replaceAll('_', '-')
    return `install the cross compilers of gcc ${version} on ${name} (Debian: \`sudo apt install gcc-${cross} g++-${cross}\`), or the same clang on both machines`
  }
  return `install the same package of ${family} ${version} on ${name}, ${OTHER_COMPILER}`
}

/** Why a compile that was meant for a peer did not run there, from the reason code in the job log. */
export function notCompiledThere(name: string, code: string): Problem {
  if (code === 'no-peers') return { reason: `${name} stopped answering`, remedy: `run \`hg doctor\` on both machines` }
  const seeLogs = `see \`hg node logs\` on both machines, and run \`hg doctor\` on ${name}`
  if (code === 'remote-failed') return { reason: `a valid source failed to compile on ${name}`, remedy: seeLogs }
  if (code === 'peers-lost' || code === 'peers-unable')
    return { reason: `${name} refused the compile or dropped the connection`, remedy: seeLogs }
  const { why, remedy } = localReason(code, undefined, DEFAULT_TOOL) ?? { why: code, remedy: 'see `hg node logs`' }
  return { reason: `the compile did not run on ${name}: ${why} (${code})`, remedy }
}

/** Why a `--target` build failed. The peer is not at fault for an error of `hgbuild` that does not name it. */
export function notBuiltThere(name: string, target: string, failed: ProgramResult): Problem {
  const [, error, hint] = /^hgbuild: error: (.*)\r?\n +hint: (.*)/m.exec(failed.output) ?? []
  if (error !== undefined && hint !== undefined && !error.includes(`: ${name} `))
    return { reason: `this machine could not have a program built for ${target}: ${error}`, remedy: hint }
  return {
    reason: `${name} did not build a program for ${target}: ${failureLine(failed)}`,
    remedy: `check that \`cc hello.c\` works on ${name}, and run \`hg doctor\` there`,
  }
}

/** Why the second compile of an unchanged source ran again, from its entry in the job log. */
export function notCached({ name, os }: WorkerStatus, job: Pick<JobStatus, 'way' | 'miss'> | undefined): Problem {
  const reason = 'the second compile of an unchanged source was not a cache hit'
  if (job?.miss === null) {
    return {
      reason: `${reason}: the node on this machine cannot list the headers that it reads, so it does not use the cache`,
      remedy:
        'unset variables that add header directories, such as CPATH; if none is set, please report it with `hg doctor --report`',
    }
  }
  if (job?.way === 'text') {
    return {
      reason: `${reason}: ${name} takes only preprocessed source, and the result of that was not stored`,
      remedy:
        os === 'linux'
          ? `run \`hg doctor\` on ${name}: its sandbox check says how to let it take whole files`
          : 'builds are still correct; see `hg cache stats`, and please report it with `hg doctor --report`',
    }
  }
  return { reason, remedy: 'see `hg cache stats`: the cache needs a `--cache-size` above 0 and free disk space' }
}

export function peerLost(name: string): Problem {
  return {
    reason: `${name} stopped answering during the test`,
    remedy: `check that ${name} is awake and on the network, and see \`hg node status\` and \`hg node logs\` there`,
  }
}

/** Something that hybridgrid promises never happens. */
export function defect(reason: string): Problem {
  return {
    reason,
    remedy: 'this is a bug in hybridgrid: please report it with `hg doctor --report` from both machines',
  }
}
