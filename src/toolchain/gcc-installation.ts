/** A gcc installation directory for one target and version, such as `/usr/lib/gcc/aarch64-linux-gnu/12`. */
const INSTALLATION = /^(\/usr\/(?:local\/)?lib(?:64)?\/gcc\/[^/]+)\/\d[\d.]*$/

/** The per-target directory that contains a gcc installation. */
export function gccTarget(folder: string): string | undefined {
  return INSTALLATION.exec(folder)?.[1]
}

/** The corresponding directory of a Debian cross compiler, which clang searches too. */
export function crossInstallation(folder: string): string | undefined {
  return INSTALLATION.test(folder) ? folder.replace('/gcc/', '/gcc-cross/') : undefined
}
