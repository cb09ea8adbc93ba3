import { isBelow } from '../../base/paths/is-below.ts'
import type { Reads } from '../../inputs/reads.ts'
import { namesMatching } from '../../inputs/variables.ts'
import { targetFolderOf } from './crate-folders.ts'
import type { RustcCommand } from './rustc-command.ts'

type Variables = ReadonlyMap<string, string>

/** What rustc itself reads. */
const OF_RUSTC = /^(?:RUSTC_BOOTSTRAP|RUST_MIN_STACK|CARGO_CRATE_NAME|SDKROOT|\w+_DEPLOYMENT_TARGET)$/
/** What C compilers and linkers read during a link. */
const OF_LINKERS =
  /^(?:(?:LD|LLD|MOLD|GCC|COLLECT|CCC|CLANG|DEB_BUILD)_\w+|LIBRARY_PATH|LPATH|COMPILER_PATH|LDEMULATION|GNUTARGET|ELF_PACKAGE_METADATA|CCACHE_(?:CC|COMPILER|PATH|DIR|CONFIGPATH))$/
/** Linkers record it in other formats than ELF. */
const BUILD_DATE = 'SOURCE_DATE_EPOCH'
/** The library of `mold -run` only starts another linker, which the observer sees. */
const OF_MOLD = /^LD_PRELOAD=\/[^\s:]*\/mold-wrapper\.so$/
/** These load other code into rustc, or switch on its debugging aids. */
const REFUSED =
  /^(?:LD_PRELOAD|LD_AUDIT|DYLD_INSERT_LIBRARIES|RUST_TARGET_PATH|RUSTC_(?:LOG|ICE|FORCE|OVERRIDE|RETRY|BREAK)\w*)$/
/** What cargo tells a crate about itself. */
const OF_CARGO = /^(?:OUT_DIR|CARGO(?:_(?:PKG|MANIFEST|BIN|CRATE)_[\w-]+|_PRIMARY_PACKAGE|_TARGET_TMPDIR)?)$/
/** These belong to the sandbox, or steer the C library and the allocator. */
const OF_WORKER = /^(?:(?:LD|GLIBC|GCONV|MALLOC|_RJEM)_\w+|PATH|TMPDIR|LOCPATH|NLSPATH|(?:CARGO_)?M(?:AKE)?FLAGS)$/
const MAY_BE_KEYED = new RegExp([OF_RUSTC.source, OF_LINKERS.source, BUILD_DATE, 'CCACHE_PREFIX'].join('|'))
const HASHED_LIBRARY = `*-${'[0-9a-f]'.repeat(16)}.so`

export function refusedVariable(env: Variables): string | undefined {
  return namesMatching(env, REFUSED).find((name) => env.get(name) && !OF_MOLD.test(`${name}=${env.get(name)}`))
}

/** The variables that affect a compile whatever its source says, as `NAME=value`. */
export function keyedVariables(env: Variables, { links, options }: RustcCommand): readonly string[] {
  const isUsualLink = !options.some(({ name }) => /^(?:--target|-Clinker|-Clink-args?)$/.test(name))
  const isOfLinker = (name: string) =>
    OF_LINKERS.test(name) || (name === BUILD_DATE && !isUsualLink) || (name === 'CCACHE_PREFIX' && !hasOwnPrefix(env))
  return namesMatching(env, MAY_BE_KEYED)
    .filter((name) => OF_RUSTC.test(name) || (links && isOfLinker(name)))
    .map((name) => `${name}=${env.get(name)}`)
}

/**
 * cargo adds the output directories of other crates to LD_LIBRARY_PATH, and not the same ones in every run. These are the ones
 * in which no program could find a library, because their names have hashes, and which the linker is not told to search.
 */
export function unusedLibraryFolders(files: Reads, env: Variables, command: RustcCommand): ReadonlySet<string> {
  const target = command.links ? targetFolderOf(command) : undefined
  if (target === undefined) return new Set()
  const isUnused = (folder: string) =>
    isBelow(folder, target) &&
    !command.options.some(({ name, value }) => name.startsWith('-Clink') && value.includes(folder)) &&
    !command.nativeFolders.some((native) => isBelow(native, folder)) &&
    !files
      .namesLike(folder, '*.so*', HASHED_LIBRARY)
      .some((name) => /(?<!-[\da-f]{16})\.so\b/.test(name) && !command.outputs.includes(name))
  return new Set(env.get('LD_LIBRARY_PATH')?.split(':').filter(isUnused))
}

/** Whether ccache's prefix is the one that hgbuild sets. */
export function hasOwnPrefix(env: Variables): boolean {
  return /^(?:\S*\/)?hgbuild$/.test(env.get('CCACHE_PREFIX') ?? '')
}

export function mayGoToWorker(variable: string): boolean {
  const [name] = /^[\w-]+(?==)/.exec(variable) ?? []
  return name !== undefined && !REFUSED.test(name) && !OF_WORKER.test(name)
}

/** Whether cargo sets a variable for every crate, or the toolchain itself reads it. */
export function isPublic(name: string): boolean {
  return OF_CARGO.test(name) || OF_RUSTC.test(name) || name === BUILD_DATE
}
