type Variables = ReadonlyMap<string, string>

/** What rustc itself reads. */
const OF_RUSTC = /^(?:RUSTC_BOOTSTRAP|RUST_MIN_STACK|CARGO_CRATE_NAME|SDKROOT|SOURCE_DATE_EPOCH|\w+_DEPLOYMENT_TARGET)$/
/** What C compilers and linkers read during a link. */
const OF_LINKERS =
  /^(?:(?:LD|LLD|MOLD|GCC|COLLECT|CCC|CLANG|DEB_BUILD)_\w+|LIBRARY_PATH|LPATH|COMPILER_PATH|LDEMULATION|GNUTARGET|ELF_PACKAGE_METADATA)$/
/** These load other code into rustc, or switch on its debugging aids. */
const REFUSED =
  /^(?:LD_PRELOAD|LD_AUDIT|DYLD_INSERT_LIBRARIES|RUST_TARGET_PATH|RUSTC_(?:LOG|ICE|FORCE|OVERRIDE|RETRY|BREAK)\w*)$/
/** What cargo tells a crate about itself. */
const OF_CARGO = /^(?:OUT_DIR|CARGO(?:_(?:PKG|MANIFEST|BIN|CRATE)_[\w-]+|_PRIMARY_PACKAGE|_TARGET_TMPDIR)?)$/
/** These belong to the sandbox, or steer the C library and the allocator. */
const OF_WORKER = /^(?:(?:LD|GLIBC|GCONV|MALLOC|_RJEM)_\w+|PATH|TMPDIR|LOCPATH|NLSPATH|(?:CARGO_)?M(?:AKE)?FLAGS)$/

export function refusedVariable(env: Variables): string | undefined {
  return [...env].find(([name, value]) => REFUSED.test(name) && value !== '')?.[0]
}

/** The variables that affect a compile whatever its source says, as `NAME=value`. */
export function keyedVariables(env: Variables, links: boolean): readonly string[] {
  return [...env]
    .filter(([name]) => OF_RUSTC.test(name) || (links && OF_LINKERS.test(name)))
    .map((pair) => pair.join('='))
}

export function mayGoToWorker(variable: string): boolean {
  const [name] = /^[\w-]+(?==)/.exec(variable) ?? []
  return name !== undefined && !REFUSED.test(name) && !OF_WORKER.test(name)
}

/** Whether cargo sets a variable for every crate, or rustc itself reads it. */
export function isPublic(name: string): boolean {
  return OF_CARGO.test(name) || OF_RUSTC.test(name)
}
