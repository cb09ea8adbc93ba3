/** A gcc installation directory for one target and version, such as `/usr/lib/gcc/aarch64-linux-gnu/12`. */
const INSTALLATION = /^(\/usr\/(?:local\/)?lib(?:64)?\/gcc\/[^/]+)\/\d[\d.]*$/

/** The file by which clang recognizes a gcc installation, whose C++ headers it then uses. */
const MARK = 'crtbegin.o'

/**
 * The marker file that a worker creates, empty, so that clang finds the same gcc installation as on the client.
 * Undefined if `folder` is not a gcc installation. If the worker has a newer cross compiler for the target, clang would
 * prefer that one, so such a tree is refused.
 */
export function gccMarkerFile(folder: string): string | undefined {
  return INSTALLATION.test(folder) ? `${folder}/${MARK}` : undefined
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

/** The per-target directory that contains a gcc installation. */
export function gccTarget(folder: string): string | undefined {
  return INSTALLATION.exec(folder)?.[1]
}

/** The corresponding directory of a Debian cross compiler, which clang searches too. */
export function crossInstallation(folder: string): string | undefined {
  return INSTALLATION.test(folder) ? folder.replace('/gcc/', '/gcc-cross/') : undefined
}
