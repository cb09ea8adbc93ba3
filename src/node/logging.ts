import { appendFileSync, renameSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import { pino } from 'pino'
import { makeFolder } from '../base/files/make-folder.ts'
import type { Logger } from '../base/log.ts'

/** The log is rotated at this size, so that both files together stay below 20 MiB. */
const LOG_FILE_MAX_BYTES = 10 * 1024 * 1024

/**
 * Opens the node's log: one JSON object per line in `path`, rotated to `path.1`. Writes are synchronous, because there
 * are few lines and the last ones before a crash matter most.
 */
export function openLog(path: string, level: 'debug' | 'info' | 'warn'): Logger {
  makeFolder(dirname(path), 0o700)
  const logger = pino({ level, base: null }, boundedFile(path, LOG_FILE_MAX_BYTES))
  const at = (name: 'debug' | 'info' | 'warn'): Logger['info'] => {
    return (message, fields) => logger[name](fields ?? {}, message)
  }
  return { debug: at('debug'), info: at('info'), warn: at('warn') }
}

/** Appends to a file that is renamed to `path.1` before it exceeds `maxBytes`. On a full disk, lines are dropped. */
export function boundedFile(path: string, maxBytes: number): { write(line: string): void } {
  let bytes = statSync(path, { throwIfNoEntry: false })?.size ?? 0
  return {
    write: (line) => {
      const lineBytes = Buffer.byteLength(line)
      try {
        if (bytes > 0 && bytes + lineBytes > maxBytes) {
          renameSync(path, `${path}.1`)
          bytes = 0
        }
        appendFileSync(path, line, { mode: 0o600 })
        bytes += lineBytes
      } catch {
        // There is nowhere to report a failure to log.
      }
    },
  }
}
