import { readdirSync } from 'node:fs'
import { ifThere } from './if-there.ts'

/** The names in a directory; none if it cannot be read. */
export function namesIn(folder: string): readonly string[] {
  return ifThere(() => readdirSync(folder)) ?? []
}
