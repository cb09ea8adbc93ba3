import { DESTINATION_VARIABLES } from '../launcher/build-variables.ts'

/** Mirrored by `is_off` in src/launcher/switches.h. */
const SPELLINGS: ReadonlyMap<string, boolean> = new Map([
  ...['on', 'true', 'yes', '1'].map((word) => [word, true] as const),
  ...['off', 'false', 'no', '0'].map((word) => [word, false] as const),
])

/** Reads an on/off variable or setting. Undefined if it is unset or means neither. */
export function parseSwitch(value: string | undefined): boolean | undefined {
  return value === undefined ? undefined : SPELLINGS.get(value.trim().toLowerCase())
}

/** Whether a value means off. */
export function isOff(value: string | undefined): boolean {
  return parseSwitch(value) === false
}

type Variables = Iterable<readonly [name: string, value: string | undefined]>

/** Whether an environment lets work go to peers. In doubt it does not, because what is sent cannot be recalled. */
export function allowsRemote(env: Variables): boolean {
  for (const [name, value] of env) {
    if (isAboutRemote(name, value) && !(name === DESTINATION_VARIABLES.remote && parseSwitch(value))) return false
  }
  return true
}

/** Describes a variable that may be a mistyped `HG_REMOTE=off`. */
export function unclearRemote(env: Variables): string | undefined {
  for (const [name, value] of env) {
    if (!isAboutRemote(name, value)) continue
    if (name !== DESTINATION_VARIABLES.remote) return `${name} is not a known variable; did you mean HG_REMOTE=off?`
    if (parseSwitch(value) === undefined) return `HG_REMOTE takes on or off, not ${JSON.stringify(value)}`
  }
  return undefined
}

/** An empty variable counts as unset. */
function isAboutRemote(name: string, value: string | undefined): boolean {
  return Boolean(value) && NAMED_LIKE_REMOTE.test(name)
}

export const NAMED_LIKE_REMOTE = /^HG_?(?:NO_?)?REMOTE?S?$/i
