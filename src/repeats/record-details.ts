import type { TreeFile } from '../action/input-tree.ts'
import { factsOf } from '../action/tree-files.ts'
import { unlessMalformed } from '../base/data/bytes.ts'
import { isSha256, type Sha256Hex } from '../base/data/digest.ts'
import { parseJson } from '../base/data/json.ts'
import { added, count, fields, flag, inJson, number, text } from '../base/data/shape.ts'
import type { CallRecords } from '../cache/call-records.ts'
import type { ActionFacts } from '../cache/miss-reason.ts'
import type { NotedFile } from '../inputs/dependencies.ts'
import { COMMAND_FACTS, detailsOf, many, pathsOf, type RecordVersion, versionsIn } from './record-format.ts'
import { recordedFiles } from './recorded-paths.ts'

const isWholeFile = inJson(
  fields({ path: text, digest: isSha256, bytes: count, mtimeSeconds: number, madeBy: added(isSha256) }),
)
/** Most files are among the record's paths, and are named by their position there. Some have another real path. */
const isRenamed = fields({ at: count, path: text })

const isDetails = inJson(
  fields({
    /** A digest of all that the launcher writes and prints. */
    answer: text,
    facts: fields({ ...COMMAND_FACTS, pathStates: added(text), hasNoHeaders: added(flag), usesTimestamp: added(flag) }),
    files: many((value) => count(value) || isWholeFile(value) || isRenamed(value)),
    links: many(fields({ path: text, target: text })),
    folders: many(text),
  }),
)

/** What the node seldom needs of a recorded call: its inputs, to explain a later miss and to compile on save. */
export function encodeDetails(answer: string, description: ActionFacts, digested: readonly NotedFile[]): string {
  const { toolchain, compiler, cwd, args, env, pathStates, hasNoHeaders, usesTimestamp, tree } = description
  // A compile's files are the path table's own objects, which are found without reading their digests and paths.
  const others = new Map<object | string | undefined, number>()
  digested.forEach(({ described, route, content }, at) => {
    if (described !== undefined) factsOf(described).position = at
    else others.set(route?.file ?? content?.digest, at)
  })
  const files = tree.files.map((file) => {
    const { position } = factsOf(file)
    if (digested[position]?.described === file) return position
    const { path, digest, madeBy } = file
    const at = madeBy === undefined ? (others.get(file) ?? others.get(digest)) : undefined
    if (at === undefined || digested[at]?.content?.digest !== digest)
      return { path, digest, bytes: file.bytes, mtimeSeconds: file.mtimeSeconds, madeBy }
    return digested[at]?.path === path ? at : { at, path }
  })
  const facts = { toolchain, compiler, cwd, args, env, pathStates, hasNoHeaders, usesTimestamp }
  return JSON.stringify({ answer, facts, files, links: tree.links, folders: tree.folders })
}

/** Undefined if they are damaged. */
export function decodeDetails(
  version: RecordVersion,
): { readonly answer: string; readonly facts: ActionFacts } | undefined {
  const details = parseJson(detailsOf(version))
  const recorded = unlessMalformed(() => recordedFiles(pathsOf(version)))
  if (!isDetails(details) || recorded === undefined) return undefined
  const files = details.files.flatMap((each): TreeFile | [] => {
    if (isWholeFile(each)) return each
    const file = recorded[typeof each === 'number' ? each : each.at]
    return file ? { ...file, path: typeof each === 'number' ? file.path : each.path, mtimeSeconds: 0 } : []
  })
  const { answer, facts, links, folders } = details
  return { answer, facts: { ...facts, tree: { files, links, folders } } }
}

/** The details of the version with this checksum, if the record still has it. */
export function detailsOfVersion(records: Pick<CallRecords, 'read'>, name: Sha256Hex, crc: number) {
  const version = versionsIn(name, records.read(name)).find((each) => each.crc === crc)
  return version && decodeDetails(version)
}
