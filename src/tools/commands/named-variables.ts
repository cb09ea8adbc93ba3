import { createReadStream } from 'node:fs'
import { AgingMap } from '../../base/collections/aging-map.ts'
import { getOrInsert } from '../../base/collections/memoize.ts'
import { namesProcessor } from '../shared/observed/processor.ts'
import { SESSION_VARIABLES, SHELL_VARIABLES } from './command-constants.ts'

// Shells and interpreters copy the whole environment, so nobody can see which variables a command uses. But to use one, it
// has to have the name: in its arguments, in a script, or in a program or library.

const alternatives = (patterns: readonly string[]) =>
  patterns.map((each) => each.replace('*', '[A-Z0-9_]{0,64}')).join('|')
const OF_SESSION = new RegExp(`^(?:${alternatives(SESSION_VARIABLES)})$`)
/** Linkers merge a string with another one's end, and Rust and Go put nothing between theirs. Longer names go first. */
const IN_PROGRAM = new RegExp(alternatives(SESSION_VARIABLES.toSorted((a, b) => b.length - a.length)), 'g')
const IN_TEXT = /\b[A-Z][A-Z0-9_]{2,80}\b|-m(?:arch|cpu|tune)=native\b/g

/** Stands among the names for an option that makes a compiler ask the processor. */
export const NATIVE_PROCESSOR = 'native'

/** Whether a variable counts only for the commands that name it. */
export function isSessionVariable(name: string): boolean {
  return OF_SESSION.test(name)
}

export function isSecretName(name: string): boolean {
  return /TOKEN|SECRET|PASSW|PASSPHRASE|CREDENTIAL|(?:^|_)KEY(?:$|_)/i.test(name)
}

/** The variables of interest that a text names: those that count only then, and secrets. */
export function namedInText(text: string): readonly string[] {
  const words = [...new Set(text.match(IN_TEXT))]
  const names = words.filter((word) => isSessionVariable(word) || SHELL_VARIABLES.includes(word) || isSecretName(word))
  return namesProcessor(words) ? [...names, NATIVE_PROCESSOR] : names
}

const FILES_MAX = 20_000
/** Longer than any name, so that none is lost between two chunks. */
const OVERLAP_BYTES = 128

/** Searches each version of a file once. */
export class NamedVariables {
  readonly #byState = new AgingMap<string, Promise<readonly string[] | undefined>>(FILES_MAX)

  /** `state` identifies the file's contents. Undefined if it cannot be read any longer. */
  async inFile(path: string, state: string): Promise<readonly string[] | undefined> {
    if (state.endsWith('unreadable')) return []
    const names = await getOrInsert(this.#byState, state, () => search(path).catch(() => undefined))
    if (names === undefined) this.#byState.delete(state)
    return names
  }
}

async function search(path: string): Promise<readonly string[]> {
  const names = new Set<string>()
  let isProgram: boolean | undefined
  let end = ''
  for await (const chunk of createReadStream(path, { encoding: 'latin1', highWaterMark: 256 * 1024 })) {
    const text = `${end}${chunk}`
    isProgram ??= text.includes('\0')
    // A match would keep its whole chunk in memory.
    for (const name of isProgram ? (text.match(IN_PROGRAM) ?? []) : namedInText(text))
      names.add(Buffer.from(name).toString())
    end = text.slice(-OVERLAP_BYTES)
  }
  return [...names]
}
