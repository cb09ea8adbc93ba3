import assert from 'node:assert'
import { hash } from 'node:crypto'
import type { TreeFile } from '../action/input-tree.ts'
import { ByteReader } from '../base/data/byte-reader.ts'
import { SHA256_BYTES, type Sha256Hex, sha256 } from '../base/data/digest.ts'
import { lowerHalf, upperHalf } from '../base/files/inodes.ts'
import { isLargeSettled, isSettled } from '../base/files/settled.ts'
import type { FileStat } from '../base/files/sync-files.ts'
import { PATH_CHECKS, PATH_TYPES } from '../base/launcher/record-constants.ts'
import type {
  Dependencies,
  NotedFile,
  NotedFolder,
  NotedPaths,
  NotedReads,
  Observation,
} from '../inputs/dependencies.ts'
import type { ToolchainId } from '../toolchain/toolchain.ts'
import type { RecordWriter } from './record-writer.ts'

// The paths of a call record are a sequence of checks, which src/launcher/records/recorded-paths.c carries out. A name is
// relative to the last directory. A link is the target of a symlink, or empty. A stamp has a flag that tells whether it proves
// anything, and the device, inode, size, mtime and ctime.
//
//   folder       path, link, stamp, and the names that are absent as long as the stamp is unchanged
//   file         name, link, stamp, a flag, and with that flag a digest that will do in place of the stamp
//   absent       a name that is absent as long as its directory's stamp is unchanged
//   type         name, and what it leads to
//   noFolder     path
//   realPath     path, and where it leads
//   replaceable  path
//   noName       path of a directory, a shell pattern for names that it lacks, and one for exceptions
//   firstInPath  path of a program, whose name no earlier directory of the launcher's PATH has
//   allInPath    name of a program, and all the paths at which the launcher's PATH has it
//   installation a digest; the files that follow may be on any device that the node has marked for it
//   answer       the digest of a driver's answer, in place of the unknown paths that the driver has probed

/** `unsettled`: a later attempt may succeed. */
export type PathsObstacle = 'unsettled' | 'unprovable'

/** A file that a record knows by its digest. */
type RecordedFile = Pick<TreeFile, 'path' | 'digest' | 'bytes'>

/** Why a launcher could not check these paths, if so. `began` is a wall time from before they were read. */
export function pathsObstacle(dependencies: Dependencies, began: number): PathsObstacle | undefined {
  const { files, folders, observations, readsTimes } = dependencies
  if (folders.some(({ state }) => state === 'blocked')) return 'unprovable'
  // A launcher would start from another directory than the node.
  if (observations.some(({ path }) => !path.startsWith('/'))) return 'unprovable'
  const byStamp = observations.flatMap((each) => (each.kind === 'stat' ? each.stat : []))
  for (const { state, stat, content, version, recordedVersion } of files) {
    if (recordedVersion === version && !readsTimes) continue // It was found fit for an earlier record.
    if (state === 'blocked' || stat?.period !== undefined) return 'unprovable'
    if (stat !== undefined && (content === undefined || readsTimes)) byStamp.push(stat)
  }
  if (byStamp.some(({ period }) => period !== undefined)) return 'unprovable'
  return byStamp.every((stat) => isSettled(stat, began) || isLargeSettled(stat, began)) ? undefined : 'unsettled'
}

/** Writes the checks for paths without an obstacle. Returns the files that `recordedFiles` will find. */
export function writePaths(writer: RecordWriter, reads: NotedReads, installation?: string): readonly NotedFile[] {
  for (const digest of reads.answers) writer.u8(PATH_CHECKS.answer).text(digest)
  if (installation !== undefined) writer.u8(PATH_CHECKS.installation).text(installation)
  for (const [name, paths] of reads.programs) writer.u8(PATH_CHECKS.allInPath).text(name).texts(paths)
  const written = new Set<string>()
  for (const each of reads.observations)
    if (written.size < written.add(`${each.kind}${each.path}${resultOf(each)}`).size) writeObservation(writer, each)

  const digested: NotedFile[] = []
  for (const [{ path, state }, { unlisted, known, others }] of groupByFolder(reads)) {
    const isThere = typeof state === 'object'
    if (isThere) writeFolder(writer, path, state, unlisted)
    else if (state === 'absent') writer.u8(PATH_CHECKS.noFolder).text(path)
    writer.binary(known.map(({ recorded }) => recorded).join(''))
    for (const file of known) digested.push(file)
    for (const file of others) {
      const { stat, content } = file
      const name = isThere && file.name !== '' ? file.name : file.path
      if (stat === undefined) writer.u8(PATH_CHECKS.type).text(name).u8(PATH_TYPES[file.state])
      else if (content === undefined || reads.readsTimes) writeFile(writer, name, stat)
      else {
        writeDigestedFile(writer, file, name)
        digested.push(file)
      }
    }
  }
  return digested
}

/** The noted files of one directory. */
interface Group {
  /** The names that its listing lacks. */
  readonly unlisted: string[]
  /** The files whose checks an earlier record has left in `recorded`. */
  readonly known: NotedFile[]
  readonly others: NotedFile[]
}

const newGroup = (): Group => ({ unlisted: [], known: [], others: [] })

export function groupByFolder({ files, absences, folders, readsTimes }: NotedPaths): ReadonlyMap<NotedFolder, Group> {
  const byFolder = new Map<NotedFolder, Group>()
  const groupOf = (folder: NotedFolder) => byFolder.getOrInsertComputed(folder, newGroup)
  const outdated = absences.flatMap(({ areUnlisted, entries }) => (areUnlisted ? [] : entries))
  for (const file of outdated.length === 0 ? files : files.concat(outdated)) {
    const { folder, state } = file
    const { unlisted, known, others } = groupOf(folder)
    if (state === 'absent' && folder.state === 'absent') continue
    if (state === 'absent' && folder.state !== 'blocked' && file.listedAt === folder.changes) unlisted.push(file.name)
    else if (file.recordedVersion === file.version && !readsTimes && typeof folder.state === 'object') known.push(file)
    else others.push(file)
  }
  for (const { folder, entries, areUnlisted } of absences) {
    const { unlisted } = groupOf(folder)
    if (areUnlisted && folder.state !== 'absent') for (const { name } of entries) unlisted.push(name)
  }
  for (const folder of folders) groupOf(folder)
  return byFolder
}

export function writeFolder(writer: RecordWriter, path: string, stat: FileStat, unlisted: readonly string[]): void {
  writeStamp(writer.u8(PATH_CHECKS.folder).text(path), stat, stat.period === undefined)
  writer.texts(unlisted)
}

/** For a file that has been read. Its check is kept for the next record, if that would be the same. */
export function writeDigestedFile(writer: RecordWriter, file: NotedFile, name = file.name): void {
  const { stat, content, settled } = file
  assert(stat !== undefined && content !== undefined, 'the file has been read')
  const start = writer.length
  writeStamp(writer.u8(PATH_CHECKS.file).text(name), stat, settled)
  writer.u8(1).hex(content.digest)
  if (!settled || name !== file.name) return
  file.recorded = writer.binaryFrom(start)
  file.recordedVersion = file.version
}

function resultOf(observation: Observation): string | number {
  if (observation.kind === 'stat') return observation.stat.ctimeMs
  if (observation.kind === 'no-name') return `/${observation.pattern}/${observation.except}`
  return observation.kind === 'type' ? observation.found : observation.kind === 'real-path' ? observation.real : ''
}

function writeObservation(writer: RecordWriter, observation: Observation): void {
  const { kind, path } = observation
  if (kind === 'stat') writeFile(writer, path, observation.stat)
  else if (kind === 'type') writer.u8(PATH_CHECKS.type).text(path).u8(PATH_TYPES[observation.found])
  else if (kind === 'real-path') writer.u8(PATH_CHECKS.realPath).text(path).text(observation.real)
  else if (kind === 'first-in-path') writer.u8(PATH_CHECKS.firstInPath).text(path)
  else if (kind === 'no-name')
    writer.u8(PATH_CHECKS.noName).text(path).text(observation.pattern).text(observation.except)
  else writer.u8(PATH_CHECKS.replaceable).text(path)
}

function writeFile(writer: RecordWriter, name: string, stat: FileStat): void {
  writeStamp(writer.u8(PATH_CHECKS.file).text(name), stat, true)
  writer.u8(0)
}

function writeStamp(writer: RecordWriter, { link = '', dev, ino, size, mtimeMs, ctimeMs }: FileStat, isProof: boolean) {
  writer.text(link).u8(Number(isProof)).double(dev).u32(lowerHalf(ino)).u32(upperHalf(ino))
  writer.double(size).double(mtimeMs).double(ctimeMs)
}

export const STAMP_BYTES = 1 + 5 * 8
const SIZE_OFFSET = 1 + 2 * 8

/** The files that these checks know by their digests. Throws a `RangeError` if the checks are malformed. */
export function recordedFiles(checks: Buffer): readonly RecordedFile[] {
  const reader = new ByteReader(checks)
  const files: RecordedFile[] = []
  let folder = '/'
  while (reader.bytesLeft > 0) {
    const [check, name] = [reader.u8(), reader.text()]
    if (check === PATH_CHECKS.allInPath) reader.block()
    if (check === PATH_CHECKS.type) reader.u8()
    if (check === PATH_CHECKS.realPath || check === PATH_CHECKS.noName) reader.text()
    if (check === PATH_CHECKS.noName) reader.text()
    if (check !== PATH_CHECKS.folder && check !== PATH_CHECKS.file) continue
    reader.text()
    const bytes = reader.take(STAMP_BYTES).readDoubleLE(SIZE_OFFSET)
    if (check === PATH_CHECKS.folder) {
      folder = name.endsWith('/') ? name : `${name}/`
      reader.block()
    } else if (reader.u8() !== 0) {
      const digest = reader.take(SHA256_BYTES).toString('hex') as Sha256Hex
      files.push({ path: name.startsWith('/') ? name : folder + name, digest, bytes })
    }
  }
  return files
}

/** What lets a record outlast a change of device numbers, as in a new container or after some reboots. */
export interface RecordedDevices {
  /** A digest of the compiler's identity, and of where its driver has looked. */
  readonly installation: string
  /** One for each device that the plan has read from. Mirrored in src/launcher/records/recorded-paths.c. */
  readonly marks: readonly Buffer[]
}

/** For a plan whose stamps all prove something. Undefined if even its sources are known only by their stamps. */
export function recordedDevices(
  toolchain: ToolchainId,
  { files, folders, observations, harmlessEnvironment, readsTimes }: Dependencies,
): RecordedDevices | undefined {
  if (readsTimes) return undefined
  const installation = sha256([toolchain, ...new Set(harmlessEnvironment.queries)].join('\0'))
  const devices = new Set<number>()
  for (const { stat } of files) if (stat !== undefined) devices.add(stat.dev)
  for (const { state } of folders) if (typeof state === 'object' && state.period === undefined) devices.add(state.dev)
  for (const each of observations) if (each.kind === 'stat') devices.add(each.stat.dev)
  const markOf = (device: number) =>
    hash('sha256', Buffer.concat([Buffer.from(installation), Buffer.from(Float64Array.of(device).buffer)]), 'buffer')
  return { installation, marks: Array.from(devices, markOf) }
}
