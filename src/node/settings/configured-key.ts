import { readFileSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import { parse } from 'smol-toml'
import { statStamp } from '../../base/file-stamp.ts'
import { ifThere } from '../../base/if-there.ts'
import { SETTINGS } from './settings-table.ts'
import { decodeTextFile } from './text-file.ts'

/** Returns a function for the key file that a settings file names now. It is cheap enough for every call. */
export function watchConfiguredKey(config: string): () => string | undefined {
  let last: { readonly stamp: string; readonly keyFile: string | undefined } | undefined
  return () => {
    const stat = ifThere(() => statSync(config, { throwIfNoEntry: false }))
    if (!stat?.isFile()) return undefined
    if (statStamp(stat) !== last?.stamp) last = { stamp: statStamp(stat), keyFile: configuredKey(config) }
    return last.keyFile
  }
}

/** A faulty file that may name a key stands for that key, which no node has. */
function configuredKey(config: string): string | undefined {
  const { key, kind } = SETTINGS.meshKey
  const text = ifThere(() => decodeTextFile(config, readFileSync(config)))
  if (text !== undefined && !/^[^#\n]*mesh.?key/im.test(text)) return undefined
  return ifThere(() => kind.parse(parse(text ?? '')[key], { folder: dirname(config) })) ?? config
}
