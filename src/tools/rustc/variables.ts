import { existsSync, readFileSync } from 'node:fs'
import { isAbsolute, join } from 'node:path'
import { asBuffer } from '../../base/bytes.ts'
import { ifThere } from '../../base/if-there.ts'
import { PRINTED_MAX_BYTES } from '../../base/limits.ts'
import type { SyncFiles } from '../../compiler/includes/sync-files.ts'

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

/**
 * Whether a variable is set, and comes from the user rather than from cargo or the package's build script. `ofCargo`
 * returns the environment that cargo was started with, if that is known.
 */
export function mayBeSecret(
  files: Pick<SyncFiles, 'read'>,
  env: Variables,
  name: string,
  ofCargo: () => Variables | undefined,
): boolean {
  const value = env.get(name)
  if (!value || isPublic(name)) return false
  const outDir = env.get('OUT_DIR')
  const printed = outDir === undefined ? undefined : files.read(join(outDir, '../output'), PRINTED_MAX_BYTES)
  if (printed === undefined || !asBuffer(printed).includes(`:rustc-env=${name}=${value}\n`)) return true
  return containsSecret(name, value, ofCargo)
}

/** Whether a build script may have passed one of the user's variables on in this one. Paths do not count. */
export function containsSecret(name: string, value: string, ofCargo: () => Variables | undefined): boolean {
  if (value.length < SECRET_MIN_LENGTH || isPublic(name)) return false
  const isPart = ([other, text]: readonly [string, string]) =>
    text.length >= SECRET_MIN_LENGTH &&
    value.includes(text) &&
    !isPublic(other) &&
    !(isAbsolute(text) && existsSync(text))
  const ofUser = ofCargo()
  return ofUser === undefined || [...ofUser].some(isPart)
}

/** The environment of the process that started a launcher. Only Linux shows it. */
export function parentVariables(pid: number | undefined): Variables | undefined {
  return ifThere(() => {
    const parent = /^PPid:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]
    const pairs = readFileSync(`/proc/${parent}/environ`, 'utf8').matchAll(/([^=\0]+)=([^\0]*)/g)
    return new Map(Array.from(pairs, ([, name = '', value = '']) => [name, value]))
  })
}

function isPublic(name: string): boolean {
  return OF_CARGO.test(name) || OF_RUSTC.test(name)
}

/** Shorter values, such as `1` and `true`, are equal by chance. */
const SECRET_MIN_LENGTH = 8
