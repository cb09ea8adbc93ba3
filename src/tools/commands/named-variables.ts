import { createReadStream } from 'node:fs'
import { lruCache } from '../../base/collections/lru-cache.ts'
import { getOrInsert } from '../../base/collections/memoize.ts'
import { namesProcessor } from '../shared/observed/processor.ts'
import { SESSION_VARIABLES, SHELL_VARIABLES } from './command-constants.ts'

// Shells and interpreters copy the whole environment, so nobody can see which variables a command uses. A name in its arguments,
// a script, a program or a library is a sign that it does. Finding none proves nothing; see context.ts.

const alternatives = (patterns: readonly string[]) => patterns.map((each) => each.replace('*', '\\w{0,64}')).join('|')
const OF_SESSION = new RegExp(`^(?:${alternatives(SESSION_VARIABLES)})$`)
/** A name may begin anywhere, because linkers merge a string with another one's end. Longer names go first. */
const IN_PROGRAM = new RegExp(alternatives(SESSION_VARIABLES.toSorted((a, b) => b.length - a.length)), 'g')
const IN_TEXT = /\b[A-Z][A-Z0-9_]\w{1,79}\b|-m(?:arch|cpu|tune)=native\b|\bgmtime\b|\bTZ=["']?[:/]/g

/** Stands among the names for an option that makes a compiler ask the processor. */
export const NATIVE_PROCESSOR = 'native'

/** Stands among them for a use of the calendar that opens no known file: Perl has its own `gmtime`, and TZ may name any. */
export const CALENDAR = 'calendar'

export function isSessionVariable(name: string): boolean {
  return OF_SESSION.test(name)
}

export function isOfContext(name: string): boolean {
  return isSessionVariable(name) || SHELL_VARIABLES.includes(name)
}

export function isSecretName(name: string): boolean {
  return /TOKEN|SECRET|PASSW|PASSPHRASE|CREDENTIAL|(?:^|_)KEY(?:$|_)/i.test(name)
}

/** The variables of interest that a text names: those of the context, and secrets. */
export function namedInText(text: string): readonly string[] {
  const words = [...new Set(text.match(IN_TEXT))]
  const names = words.filter((word) => isOfContext(word) || (isSecretName(word) && !/[a-z]/.test(word)))
  const usesCalendar = words.some((word) => word === 'gmtime' || word.startsWith('TZ='))
  return [...names, ...(namesProcessor(words) ? [NATIVE_PROCESSOR] : []), ...(usesCalendar ? [CALENDAR] : [])]
}

/** Only C ends a string with a NUL. In a program of Go or Rust, or in Python's bytecode, a name may end anywhere. */
export function namedInProgram(text: string): readonly string[] {
  const names: string[] = []
  IN_PROGRAM.lastIndex = 0
  for (let match = IN_PROGRAM.exec(text); match !== null; match = IN_PROGRAM.exec(text)) {
    const [found] = match
    const starts = Array.from(found, (_, at) => found.slice(0, at + 1))
    names.push(...(text[IN_PROGRAM.lastIndex] === '\0' ? [found] : starts.filter(isSessionVariable)))
    IN_PROGRAM.lastIndex = match.index + 1
  }
  return names
}

const FILES_MAX = 20_000
/** Longer than any name, so that none is lost between two chunks. */
const OVERLAP_BYTES = 128

/** Searches each version of a file once. */
export class NamedVariables {
  readonly #byState = lruCache<string, Promise<readonly string[] | undefined>>(FILES_MAX)

  /** `state` identifies the file's contents. Undefined if it cannot be read any longer. */
  async inFile(path: string, state: string): Promise<readonly string[] | undefined> {
    if (state.includes('unreadable')) return []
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
    for (const name of isProgram ? namedInProgram(text) : namedInText(text)) names.add(Buffer.from(name).toString())
    end = text.slice(-OVERLAP_BYTES)
  }
  return [...names]
}
