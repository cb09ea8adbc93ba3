import { disk } from '../inputs/reads.ts'
import { isCxxDriver } from './compiler-names.ts'
import { findDriver } from './toolchain-driver.ts'

/**
 * The compiler that a trivial forwarding script runs, such as `exec /usr/bin/gcc "$@"` in `~/bin`. Undefined for any
 * other file, because the content of a more complex script does not determine what it does.
 */
export function startedByScript(path: string): string | undefined {
  const [, program] = FORWARDS.exec(beginningOf(path)) ?? []
  if (program === undefined || isCxxDriver(program) !== isCxxDriver(path)) return undefined
  return findDriver(program, []) === undefined ? undefined : program
}

/** Names a file that bash executes before any script. */
export const SHELL_START_VARIABLE = 'BASH_ENV'

/** A shebang without options, any comments, and a single command that passes all arguments on unchanged. */
const FORWARDS =
  /^#! ?(?:\/usr)?\/bin\/(?:env )?(?:ba|da)?sh\n(?:[ \t]*(?:#.*)?\n)*[ \t]*(?:exec[ \t]+)?(\/[\w./+-]+)[ \t]+(?:"\$@"|\$\{1\+"\$@"\})[ \t]*(?:\n[ \t]*(?:#.*)?)*$/

/** A longer script is assumed to do more than forward. */
const SCRIPT_MAX_BYTES = 4096

function beginningOf(path: string): string {
  const head = disk.head(path, SCRIPT_MAX_BYTES)
  return head.length < SCRIPT_MAX_BYTES ? head.toString('latin1') : ''
}
