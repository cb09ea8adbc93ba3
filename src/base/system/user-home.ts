import { userInfo } from 'node:os'
import { isAbsolute } from 'node:path'
import { ifThere } from '../files/if-there.ts'

/** The home directory from the user database. Undefined for a user without an entry, as is common in containers. */
export function databaseHome(): string | undefined {
  return ifThere(() => userInfo().homedir)
}

/** The user's home directory according to both the environment and the user database. */
export function allHomes(): readonly string[] {
  return [process.env['HOME'] ?? '', databaseHome() ?? ''].filter(isAbsolute)
}
