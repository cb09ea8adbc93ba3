import { parseSwitch } from '../../base/data/switches.ts'
import { resolveUserPath } from '../../base/launcher/user-path.ts'
import { NAME_MAX_LENGTH } from '../../base/limits/limits.ts'
import { isSafeOptions, SAFE_OPTIONS_MAX } from '../../base/programs/safe-options.ts'
import { parseBucketUrl } from '../../cache/remote/bucket.ts'

/** The type of a setting's value, with its parser. */
export interface SettingKind<T> {
  /** Completes "it takes …" in errors and help. */
  readonly accepts: string
  /** Returns undefined if `value` (a string from a flag or variable, or any TOML value) is invalid. */
  parse(value: unknown, from: SettingOrigin): T | undefined
}

export interface SettingOrigin {
  /** Base for relative paths: the working directory, or the directory of the settings file. */
  readonly folder: string
}

export const onOff: SettingKind<boolean> = {
  accepts: 'on or off',
  parse: (value) => (typeof value === 'boolean' ? value : parseSwitch(String(value))),
}

export function wholeNumber(min: number, max: number): SettingKind<number> {
  return {
    accepts: `a whole number from ${min} to ${max}`,
    parse: (value) => {
      const number = /^\d{1,15}$/.test(plain(value)) ? Number(plain(value)) : Number.NaN
      return number >= min && number <= max ? number : undefined
    },
  }
}

/** Bytes, written as `5GiB`, `5G` or, in powers of ten, `5GB`. */
export const size: SettingKind<number> = {
  accepts: 'a size such as 500M or 5G',
  parse: (value) => {
    const [, digits, unit] = /^(\d+(?:\.\d+)?) ?(B|[KMGT](?:i?B)?)?$/i.exec(plain(value)) ?? []
    if (digits === undefined) return undefined
    const bytes = Math.round(Number(digits) * (UNITS.get((unit ?? 'B').toLowerCase()) ?? 1))
    return Number.isSafeInteger(bytes) ? bytes : undefined
  },
}

export function oneOf<const T extends string>(...choices: readonly T[]): SettingKind<T> {
  return {
    accepts: `one of ${choices.join(', ')}`,
    parse: (value) => choices.find((choice) => choice === value),
  }
}

/** A node's display name. It is shown in terminals and web pages, so control characters are rejected. */
export const nodeName: SettingKind<string> = {
  accepts: `a name of 1 to ${NAME_MAX_LENGTH} letters, digits, dots, dashes or underscores`,
  parse: (value) => {
    const name = typeof value === 'string' ? value.normalize() : '' // macOS may use combining accents.
    return name.length <= NAME_MAX_LENGTH && /^[\p{L}\p{N}][\p{L}\p{N}._-]*$/u.test(name) ? name : undefined
  },
}

/** Where to listen: an address of this machine, or `localhost`. */
export const hostName: SettingKind<string> = {
  accepts: 'an address or host name of this machine, such as 127.0.0.1',
  parse: (value) => (typeof value === 'string' && /^[\w.:-]{1,253}$/.test(value) ? value : undefined),
}

export const file: SettingKind<string | undefined> = {
  accepts: 'the path of a file (in config.toml, put a path with backslashes in single quotes)',
  parse: (value, { folder }) =>
    typeof value === 'string' && value !== '' && !/\p{Cc}/u.test(value) ? resolveUserPath(folder, value) : undefined,
}

export const bucketUrl: SettingKind<string | undefined> = {
  accepts: 's3://BUCKET or s3://BUCKET/PREFIX; credentials and the server’s address go into the AWS variables',
  parse: (value) => (typeof value === 'string' && parseBucketUrl(value) !== undefined ? value : undefined),
}

/** Static peer addresses, for networks without multicast. */
export const peerAddresses: SettingKind<readonly string[]> = {
  accepts: 'addresses such as 192.168.1.5:9000 or /ip4/192.168.1.5/tcp/9000, separated by commas',
  parse: (value) => {
    const addresses = Array.isArray(value) ? value : typeof value === 'string' ? value.split(',') : [undefined]
    const trimmed = addresses.map((address) => (typeof address === 'string' ? address.trim() : ''))
    return trimmed.every(isPeerAddress) ? trimmed : undefined
  },
}

/** Options may contain commas and spaces. */
export const compilerOptions: SettingKind<readonly string[]> = {
  accepts: `up to ${SAFE_OPTIONS_MAX} compiler options such as -fnew-thing, separated by semicolons`,
  parse: (value) => {
    const given = [value].flat().flatMap((each) => (typeof each === 'string' ? each.split(';') : [undefined]))
    const options = given.map((option) => option?.trim().replace(/\s+/g, ' ')).filter((option) => option !== '')
    return isSafeOptions(options) ? options : undefined
  },
}

const UNITS: ReadonlyMap<string, number> = new Map([
  ['b', 1],
  ...['k', 'm', 'g', 't'].flatMap((letter, index): [string, number][] => [
    [letter, 1024 ** (index + 1)],
    [`${letter}ib`, 1024 ** (index + 1)],
    [`${letter}b`, 1000 ** (index + 1)],
  ]),
])

export const PORT_MAX = 65_535

/** `HOST:PORT`, `[IPv6]:PORT` or a multiaddr over TCP. */
function isPeerAddress(address: string): boolean {
  if (address.startsWith('/')) return /^\/(ip4|ip6|dns|dns4|dns6|dnsaddr)\/[^/\s]+(\/[^/\s]+)*$/.test(address)
  const port = /^(?:[\w.-]+|\[[\da-f:.%\w]+\]):(\d{1,5})$/i.exec(address)?.[1]
  return port !== undefined && Number(port) >= 1 && Number(port) <= PORT_MAX
}

function plain(value: unknown): string {
  return typeof value === 'string' || typeof value === 'number' || typeof value === 'bigint' ? String(value) : ''
}
