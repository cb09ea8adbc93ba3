import { join } from 'node:path'
import { decode, encode } from 'cborg'
import type { Logger } from '../log.ts'
import { FORMAT_VERSIONS, formatOf, hasFormat, ifNewer, type StoredName } from './format-versions.ts'
import { type StateFile, systemStateFile } from './saved-state.ts'

export type StateFileName = Extract<StoredName, `${string}.cbor`>

/**
 * A CBOR file in the state directory, which holds a map or a list of maps. It is written with its format. One in a newer
 * format reads as empty, and is never replaced.
 */
export function stateFile(log: Logger, stateDirectory: string, name: StateFileName): StateFile {
  const path = join(stateDirectory, name)
  const file = systemStateFile(path)
  const format = FORMAT_VERSIONS[name]
  let newer: string | undefined
  return {
    read() {
      const bytes = file.read()
      const value = decoded(bytes)
      newer = ifNewer(name, path, formatOf(value))
      if (newer === undefined) return Array.isArray(value) ? encode(value.map(withoutFormat)) : bytes
      log.warn(`${newer}; leaving it unchanged`)
      return new Uint8Array()
    },
    async write(bytes) {
      if (newer !== undefined) throw new Error(newer)
      const value: object = decode(bytes)
      await file.write(
        encode(Array.isArray(value) ? value.map((entry) => ({ ...entry, format })) : { ...value, format }),
      )
    },
  }
}

/** A message for each CBOR file in the state directory that this version cannot use. */
export function newerStateFiles(stateDirectory: string): readonly string[] {
  const names = Object.keys(FORMAT_VERSIONS).filter((name): name is StateFileName => name.endsWith('.cbor'))
  return names.flatMap((name) => {
    const path = join(stateDirectory, name)
    return ifNewer(name, path, formatOf(decoded(systemStateFile(path).read()))) ?? []
  })
}

function withoutFormat(entry: unknown): unknown {
  if (!hasFormat(entry)) return entry
  const { format: _, ...rest } = entry
  return rest
}

function decoded(bytes: Uint8Array | undefined): unknown {
  try {
    return bytes && decode(bytes)
  } catch {
    return undefined // Its owner decides what a damaged file means.
  }
}
