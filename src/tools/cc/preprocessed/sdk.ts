import { sha256 } from '../../../base/data/digest.ts'
import type { SyncFiles } from '../../../base/files/sync-files.ts'
import { SDK_SETTINGS_MAX_BYTES } from '../../../base/limits/limits.ts'
import type { Sdk } from '../../../protocols/compile.ts'
import type { ClassifiedOption } from '../calls/invocation.ts'

/** The path of an SDK's settings file, the only part of the SDK that a compile of preprocessed source reads. */
export function sdkSettings(folder: string): string {
  return `${folder}/SDKSettings.json`
}

/** Identifies the SDK in a local directory; undefined if there is none. */
export function sdkIn(folder: string, files: Pick<SyncFiles, 'read'>): Sdk | undefined {
  const settings = folder.startsWith('/') ? files.read(sdkSettings(folder), SDK_SETTINGS_MAX_BYTES) : undefined
  return settings && { folder, settings: sha256(settings) }
}

/** The directory named by the last `-isysroot` option. */
export function sdkFolder(options: readonly ClassifiedOption[]): string | undefined {
  const option = options.findLast(({ trait }) => trait === 'sdk')
  return option && (option.args[1] ?? option.args[0]?.slice('-isysroot'.length))
}
