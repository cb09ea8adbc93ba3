import { fields, flag, list, type Shaped, text } from '../../base/data/shape.ts'

/** The files in the state directory that say what is private. */
export const RECORD_NAMES = ['outputs.sqlite', 'result-folders.sqlite', 'sources.sqlite'] as const
export type RecordName = (typeof RECORD_NAMES)[number]

/** A record that cannot be read or written. One that has lost changes stays unavailable until the node restarts. */
const isRecordFailure = fields({ file: text, why: text, hasLostChanges: flag })
export type RecordFailure = Shaped<typeof isRecordFailure>
export const isRecordFailureList = list(isRecordFailure, RECORD_NAMES.length)
