import { open, realpath } from 'node:fs/promises'
import { dirname } from 'node:path'
import { loaderOf } from './program-loader.ts'
import type { ProbeComponents } from './toolchain-probe.ts'
import { askToIdentify, broken } from './toolchain-process.ts'

export type LoaderComponents = Omit<ProbeComponents, 'pathFolders'>

export interface LoadedLibraries {
  /** Undefined for a static program, and for a file that is not an ELF program. */
  readonly loader: string | undefined
  /** Absolute paths as the loader spells them, in the order of loading. */
  readonly libraries: readonly string[]
}

/** The ELF header and the loader's path are at the start of a program, unless patchelf has moved the path. */
const HEAD_BYTES = 64 * 1024

/** Asks a Linux program's own loader for its shared libraries, without running the program. glibc and musl both can. */
export async function loadedLibraries(
  { processes, temporaryFolder }: LoaderComponents,
  program: string,
): Promise<LoadedLibraries> {
  const loader = await loaderOfFile(program)
  if (loader === undefined) return { loader, libraries: [] }
  const where = { cwd: temporaryFolder, env: {} }
  const { exitCode, stdout, stderr } = await askToIdentify(processes, [loader, '--list', program], where)
  if (exitCode !== 0) throw broken(`the libraries of ${program} cannot be listed`, stderr)
  const lines = stdout.matchAll(/^\s*(?:\S+ => )?(\/.+) \(0x[\da-f]+\)$/gm)
  return { loader, libraries: [...lines].flatMap(([, file]) => (file === undefined || file === loader ? [] : file)) }
}

/**
 * The directories in which the programs among `files` find libraries through `$ORIGIN`. The loader expands that by
 * reading /proc, which sandboxes lack, and would then load the system's libraries of the same names.
 */
export async function originFolders(
  components: LoaderComponents,
  files: readonly string[],
): Promise<readonly string[]> {
  const folders = new Set<string>()
  for (const program of new Set(await Promise.all(files.map((file) => realpath(file))))) {
    const { libraries } = await loadedLibraries(components, program)
    for (const library of libraries)
      if (library.startsWith(`${dirname(program)}/`)) folders.add(await realpath(dirname(library)))
  }
  return [...folders].filter((folder) => !/[:;$]/.test(folder)) // LD_LIBRARY_PATH cannot name these.
}

async function loaderOfFile(program: string): Promise<string | undefined> {
  await using file = await open(program)
  const { buffer, bytesRead } = await file.read(Buffer.alloc(HEAD_BYTES), 0, HEAD_BYTES, 0)
  const loader = loaderOf(buffer.subarray(0, bytesRead))
  return loader === '' ? loaderOf(await file.readFile()) : loader
}
