import { isAbsolute } from 'node:path'
import { sha256 } from '../../../base/data/digest.ts'
import { statStamp } from '../../../base/files/file-stamp.ts'
import { isSettled } from '../../../base/files/settled.ts'
import { inFolder } from '../../../base/paths/file-name.ts'
import { disk } from '../../../inputs/reads.ts'
import { driverFolders } from '../../../toolchain/toolchain-driver.ts'

/** The specs files that one run of gcc's driver depended on. */
export interface ReportedSpecs {
  /** The files that it read, in order, including those of `%include`. */
  readonly read: readonly string[]
  /** Where it would have found another file first, one that an `%include_noerr` asked for in vain, or one that a spec tests for. */
  readonly passed: readonly string[]
}

export interface SpecsState extends ReportedSpecs {
  /** Changes with what is at any of the paths. */
  readonly stamp: string
  /** False if a file is so new that it may have changed since the driver read it, or may change unnoticed. */
  readonly isSettled: boolean
}

const READ = /^Reading specs from (.+?)\r?$/gm
const NOT_FOUND = /^could not find specs file (.+?)\r?$/gm

/** Whether the output of `-v` or `-###` in the C locale names a specs file. */
export function mentionsSpecs(printed: string): boolean {
  return printed.search(READ) >= 0 || printed.search(NOT_FOUND) >= 0
}

/**
 * Parses that output. `searched` is the driver's answer to `-print-search-dirs`: it looks for a relative name in its
 * library directories, and then in `cwd`.
 */
export function reportedSpecs(printed: string, searched: string, cwd: string): ReportedSpecs {
  const folders = driverFolders(searched, 'libraries')
  const named = (pattern: RegExp) => [...new Set(Array.from(printed.matchAll(pattern), ([, name = '']) => name))]
  const candidates = (name: string) => (isAbsolute(name) ? [name] : folders.map((folder) => folder + name))
  // The driver prints the path, so any directory that the path begins with may be the one that had the file.
  const before = (path: string) =>
    folders.flatMap((folder, at) => (path.startsWith(folder) ? candidates(path.slice(folder.length)).slice(0, at) : []))
  const passed = [
    ...named(READ).flatMap((path) => (isAbsolute(path) ? before(path) : candidates(path))),
    ...named(NOT_FOUND).flatMap(candidates),
  ]
  const read = named(READ).map((path) => inFolder(cwd, path))
  const others = [...passed, ...read.flatMap(testedPaths)]
    .map((path) => inFolder(cwd, path))
    .filter((path) => !read.includes(path))
  return { read, passed: [...new Set(others)] }
}

/**
 * The paths that a specs file tests with `%:if-exists` and its variants. The driver does not report these, and only
 * takes absolute ones: https://gcc.gnu.org/onlinedocs/gcc/Spec-Files.html
 */
function testedPaths(file: string): readonly string[] {
  const specs = disk.read(file)?.toString() ?? '' // `specsState` notices a file that is gone.
  const tests = specs.matchAll(/%:if-exists[\w-]*\(\s*([^\s%)]+)[\s)]/g)
  return Array.from(tests, ([, path = '']) => path).filter((path) => isAbsolute(path))
}

/** Looks at the files that a driver has reported. It was started at the wall time `begun`. */
export function specsState(specs: ReportedSpecs, begun: number): SpecsState {
  const stamp = stampOf(specs)
  const isNew = (path: string) => {
    const stat = disk.reachable(path)
    return stat === undefined ? specs.read.includes(path) : stat.kind === 'file' && !isSettled(stat, begun)
  }
  return { ...specs, stamp, isSettled: ![...specs.read, ...specs.passed].some(isNew) }
}

/** Whether the driver would surely read the same specs again. */
export function areSpecsUnchanged(state: SpecsState): boolean {
  return state.isSettled && stampOf(state) === state.stamp
}

/** Contents count too, because a `stat` proves nothing on some file systems. */
function stampOf({ read, passed }: ReportedSpecs): string {
  const states = [...read, ...passed].map((path) => {
    const type = disk.typeOf(path)
    const stat = type === 'file' ? disk.reachable(path) : undefined
    return stat === undefined ? [path, type] : [path, statStamp(stat), sha256(disk.read(path) ?? '')]
  })
  return JSON.stringify(states)
}
