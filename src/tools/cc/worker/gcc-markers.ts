import type { RunnableToolchain, WorkerRules } from '../../../contract/worker-rules.ts'
import { gccTarget } from '../../../toolchain/gcc-installation.ts'

/** To accept a gcc installation that this machine lacks, clang needs only one file of it to exist. This adds those files. */
export function withGccMarkers(run: WorkerRules['run']): WorkerRules['run'] {
  return (request, runnable, placed, signal) => {
    const markers = gccMarkers(runnable, placed.tree?.folders).map((path) => ({ path, bytes: new Uint8Array() }))
    return run(request, runnable, { ...placed, files: [...placed.files, ...markers] }, signal)
  }
}

export function gccMarkers({ inventory }: RunnableToolchain, folders: readonly string[] = []): readonly string[] {
  return folders.flatMap((folder) => (inventory ? undefined : gccMarkerFile(folder)) ?? anyGccMarkerFiles(folder))
}

/** The file by which clang recognizes a gcc installation, whose C++ headers it then uses. */
const MARK = 'crtbegin.o'

/**
 * The marker file that a worker creates, empty, so that clang finds the same gcc installation as on the client.
 * Undefined if `folder` is not a gcc installation. If the worker has a newer cross compiler for the target, clang would
 * prefer that one, so such a tree is refused.
 */
export function gccMarkerFile(folder: string): string | undefined {
  return gccTarget(folder) ? `${folder}/${MARK}` : undefined
}

/** A gcc installation below any prefix, such as conda's or a cross compiler's. The group is its target. */
const ANY_INSTALLATION = /\/lib(?:32|64)?\/gcc(?:-cross)?\/([^/]+)\/\d[\w.-]*$/

/**
 * Like `gccMarkerFile` for a root that has no gcc at all. For `-m32` and `-mx32`, clang also wants the marker of that
 * variant. The tree would not name the installation if the client lacked it. Fast math looks for crtfastmath.o.
 */
export function anyGccMarkerFiles(folder: string): readonly string[] {
  const target = ANY_INSTALLATION.exec(folder)?.[1]
  if (target === undefined) return []
  const variants = target.startsWith('x86_64-') && !target.endsWith('x32') ? ['', '32/', 'x32/'] : ['']
  return variants.flatMap((variant) => [MARK, 'crtfastmath.o'].map((name) => `${folder}/${variant}${name}`))
}
