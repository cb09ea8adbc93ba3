import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { parseJson } from '../../base/data/json.ts'
import { fields, nullable, number, type Shaped } from '../../base/data/shape.ts'
import { systemStateFile } from '../../base/state/saved-state.ts'

/** The user's wish to take no work from others. `until` is in milliseconds since 1970, or null until `hg resume`. */
export const isPause = fields({ until: nullable(number) })
export type Pause = Shaped<typeof isPause>

export type PauseFile = ReturnType<typeof pauseFile>

/** Keeps a pause across restarts. A file that cannot be understood counts as a pause without an end. */
export function pauseFile(stateDirectory: string) {
  const path = join(stateDirectory, 'pause.json')
  const file = systemStateFile(path)
  return {
    read(): Pause | null {
      const bytes = file.read()
      if (bytes === undefined) return null
      const stored = parseJson(Buffer.from(bytes).toString())
      return { until: isPause(stored) ? stored.until : null }
    },
    write: async (pause: Pause | null) =>
      pause === null ? rmSync(path, { force: true }) : file.write(Buffer.from(JSON.stringify(pause))),
  }
}
