import { fields, number } from '../data/shape.ts'
import { RECORD_FORMAT } from '../launcher/record-constants.ts'

/**
 * The format of everything that is stored in the state directory. Data without a number has format 1. If you change a
 * format so that older versions would misread it, raise its number, and keep reading the older ones.
 */
export const FORMAT_VERSIONS = {
  // Format 1 is unmarked. Later ones have the line `format = 2`: in the file, or in a file named `format` for a directory.
  'state directory': 1,
  cache: 1,
  'settings file': 1,
  'mesh key': 1,
  // Unmarked, so a later format needs another name: shell assignments, and empty files of which only the times count.
  'service.env': 1,
  'auto-mesh.key.shared': 1,
  'cache/imports': 1,
  // Unmarked. Content that a version does not understand is replaced.
  'http.token': 1,
  // Unmarked. Content that a version does not understand is a pause without an end.
  'pause.json': 1,
  // A field named `format`. A file that is a list has it in each entry.
  'cache-rules.cbor': 1,
  'cache-layouts.cbor': 1,
  'compatible.cbor': 2,
  'distrusted-peers.cbor': 1,
  'groups.cbor': 1,
  'incremental.cbor': 1,
  'known-builds.cbor': 1,
  'notices.cbor': 1,
  'peer-names.cbor': 1,
  'first-meetings.cbor': 1,
  'sampling.cbor': 1,
  'scanner-checks.cbor': 1,
  'unobserved-steps.cbor': 1,
  'unsent-uploads.cbor': 1,
  'mesh-news.cbor': 1,
  // Written up to 0.9.0, and read once after the upgrade.
  'networks.json': 1,
  'shipped-toolchains': 2,
  // A field named `version`. Also raise it when the inputs to a toolchain's identity change.
  'toolchains.json': 3,
  // Part of its tag. Each release rebuilds this file, whoever wrote it.
  'files.json': 5,
  // Part of the digest on each line.
  'probed-linkers': 1,
  // SQLite's `user_version`, which is the number of migrations.
  'history.sqlite': 4,
  'includes.sqlite': 1,
  'recipes.sqlite': 2,
  'sources.sqlite': 2,
  'result-folders.sqlite': 1,
  'outputs.sqlite': 1,
  // Part of each record's name. It also covers `agent.state`, `hit-reports` and `file-digests`, which are made anew if they are lost,
  // and the packs in the cache, in archives and in buckets.
  'cache/records': RECORD_FORMAT,
  // Part of each command's name, so no version reads another's records and results.
  'cached commands': 2,
  // Only its time counts.
  'node-silent': 1,
  // Never read.
  'core-dumps': 1,
} as const

export type StoredName = keyof typeof FORMAT_VERSIONS

/** Where a damaged database is set aside. */
export function damagedCopyOf(file: string): string {
  return `${file}.spoilt`
}

export const hasFormat = fields({ format: number })

/** The format of decoded data that has it in a field named `format`. */
export function formatOf(stored: unknown): number {
  const marked: unknown = Array.isArray(stored) ? stored[0] : stored
  return hasFormat(marked) ? marked.format : 1
}

/** Returns a message about `subject` if it has a newer format than this version can read. */
export function ifNewer(what: StoredName, subject: string, format: number): string | undefined {
  if (format <= FORMAT_VERSIONS[what]) return undefined
  return `${subject} has format ${format}, from a newer version of hybridgrid; this version reads format ${FORMAT_VERSIONS[what]}`
}
