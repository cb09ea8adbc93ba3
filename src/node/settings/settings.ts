import { basename, dirname } from 'node:path'
import { parse, TomlError } from 'smol-toml'
import { nearest } from '../../base/data/nearest.ts'
import { BUILD_VARIABLES } from '../../base/launcher/build-variables.ts'
import type { Machine, Setting } from './setting.ts'
import { SettingsError } from './settings-error.ts'
import { NAMED_SETTINGS, type NamedSetting, type Settings } from './settings-table.ts'
import { newerFormat, refuseNewerFormat } from './stored-formats.ts'
import { ENCODING_HINT } from './text-file.ts'

/** The sources of settings, in order of precedence. */
export interface SettingsSources {
  /** Parsed flags by name: a string, a list of strings, or a boolean. The parser has rejected unknown flags. */
  readonly flags: Readonly<Record<string, unknown>>
  readonly env: Readonly<Record<string, string | undefined>>
  /** config.toml, if there is one. */
  readonly file: { readonly path: string; readonly text: string } | undefined
  readonly machine: Machine
  /** Base for relative paths in flags and environment variables. */
  readonly cwd: string
}

/** Resolves every setting from flag, environment, file or default, in that order. Throws `SettingsError`. */
export function resolveSettings({ flags, env, file, machine, cwd }: SettingsSources): Settings {
  refuseMistypedVariables(env)
  const table = file === undefined ? {} : readTable(file)
  const entries = NAMED_SETTINGS.map(([name, setting]) => {
    const given = givenValue(setting, { flags, env, file, table, cwd })
    return [name, given === undefined ? setting.fallback(machine) : parseValue(setting, given)]
  })
  // Each value was parsed by the kind of its own setting, so the cast is safe.
  return Object.fromEntries(entries) as Settings
}

/** The flag, variable or file that gives a setting its value; undefined if it has its default. */
export function sourceOf(setting: Setting<unknown>, sources: Omit<SettingsSources, 'machine'>): string | undefined {
  const { file } = sources
  const override = givenValue(setting, { ...sources, table: {} })
  return override?.source ?? (file && setting.key in readTable(file) ? basename(file.path) : undefined)
}

/** Finds a setting by its name in config.toml. Throws `SettingsError`, which calls it `source`. */
export function settingNamed(key: string, source: string = key): NamedSetting {
  const found = NAMED_SETTINGS.find(([, setting]) => setting.key === key)
  if (found !== undefined) return found
  const keys = NAMED_SETTINGS.flatMap(([, setting]) => (setting.hidden ? [] : setting.key))
  const meant = nearest(key, keys)
  throw new SettingsError(
    'SETTING_UNKNOWN',
    `${source} is not a setting`,
    meant === undefined ? `the settings are ${keys.join(', ')}` : `did you mean ${meant}?`,
  )
}

/** A value together with where it was written. */
interface SourcedValue {
  readonly source: string
  readonly folder: string
  readonly value: unknown
}

function givenValue(
  setting: Setting<unknown>,
  { flags, env, file, table, cwd }: Omit<SettingsSources, 'machine'> & { readonly table: Record<string, unknown> },
): SourcedValue | undefined {
  const inFile = {
    source: file === undefined ? '' : `${basename(file.path)}${lineOf(file.text, setting.key)}: ${setting.key}`,
    folder: file === undefined ? cwd : dirname(file.path),
    value: table[setting.key],
  }
  return [
    { source: `--${setting.flag}`, folder: cwd, value: nonEmpty(flags[setting.flag]) },
    // By shell convention, an empty variable counts as unset.
    { source: setting.variable, folder: cwd, value: env[setting.variable] || undefined },
    inFile,
  ].find(({ value }) => value !== undefined)
}

/** Throws `SettingsError` if the setting does not take this value. */
export function parseValue(setting: Setting<unknown>, { source, folder, value }: SourcedValue): unknown {
  const parsed = setting.kind.parse(value, { folder })
  if (parsed !== undefined) return parsed
  throw new SettingsError(
    'SETTING_BAD',
    value === '' ? `${source} has no value` : `${source} cannot be ${shown(value)}`,
    `it takes ${setting.kind.accepts}`,
  )
}

function readTable({ path, text }: NonNullable<SettingsSources['file']>): Record<string, unknown> {
  refuseNewerFormat(newerFormat('settings file', path, text))
  let table: Record<string, unknown>
  try {
    table = parse(text)
  } catch (error) {
    if (!(error instanceof TomlError)) throw error
    const source = `${basename(path)} line ${error.line}`
    throw new SettingsError(
      'SETTINGS_FILE_BAD',
      `${source}: ${error.message.split('\n')[0]}`,
      tomlHint(text.split('\n')[error.line - 1] ?? '') ?? `${path} must be TOML: one \`key = value\` per line`,
    )
  }
  for (const [key, value] of Object.entries(table)) {
    const source = `${basename(path)}${lineOf(text, key)}: ${key}`
    if (typeof value === 'string' && value.includes('\ufffd')) {
      throw new SettingsError('SETTINGS_FILE_BAD', `${source} is not UTF-8`, ENCODING_HINT)
    }
    if (new RegExp(`^\\s*\\[+\\s*${RegExp.escape(key)}\\s*[.\\]]`, 'm').test(text)) {
      const hint = 'this file has no sections: remove that line, and keep the settings below it'
      throw new SettingsError('SETTING_UNKNOWN', `${source} is not a setting`, hint)
    }
    if (key !== 'format') settingNamed(key, source)
  }
  return table
}

/** Other programs may use the `HG_` prefix too, so only names one letter away from ours are rejected. */
function refuseMistypedVariables(env: SettingsSources['env']): void {
  const variables = NAMED_SETTINGS.map(([, { variable }]) => variable)
  for (const variable of Object.keys(env)) {
    if (!variable.startsWith('HG_') || variables.includes(variable) || BUILD_VARIABLES.includes(variable)) continue
    const meant = nearest(variable, variables, 1)
    if (meant === undefined) continue
    throw new SettingsError(
      'SETTING_UNKNOWN',
      `${variable} in the environment is not a setting`,
      `did you mean ${meant}?`,
    )
  }
}

/** Returns ` line 3` for a key found at the start of a line, or an empty string. */
function lineOf(text: string, key: string): string {
  const line = text
    .split('\n')
    .findIndex((each) => new RegExp(`^\\s*\\[*["']?${RegExp.escape(key)}["']?\\s*[=.\\]]`).test(each))
  return line < 0 ? '' : ` line ${line + 1}`
}

function nonEmpty(value: unknown): unknown {
  return Array.isArray(value) && value.length === 0 ? undefined : value
}

/** A URL may contain a login or a token, and the message may end up in a log. */
function shown(value: unknown): string {
  if (typeof value === 'string' && /:\/\/.*[@?]/s.test(value)) return 'this URL'
  return typeof value === 'string' ? `'${value}'` : (JSON.stringify(value) ?? String(value))
}

const QUOTES = /^["'\u2018\u2019\u201c-\u201e]|["'\u2018\u2019\u201c-\u201e]$/g

/** Suggests a fix for common TOML mistakes: missing or typographic quotes, backslashes, `:` for `=`. */
function tomlHint(line: string): string | undefined {
  if (line.includes('\ufffd')) return ENCODING_HINT
  const [, key, written] = /^\s*([\w-]+)\s*[=:]\s*(\S.*?)(?:\s+#.*)?\s*$/.exec(line) ?? []
  if (key === undefined || written === undefined || written === '[') return undefined
  const items = /^\[(.*)\]$/.exec(written)?.[1]?.split(',')
  const value = items === undefined ? literal(written) : `[${items.map(literal).join(', ')}]`
  const isPlain = /^[^:]*=/.test(line) && !/[^\S \t]/.test(line) // A line copied from a web page may have no-break spaces.
  if (value === written && isPlain) return undefined // The fault is elsewhere, such as a repeated key.
  return `write it as ${key} = ${value}`
}

function literal(written: string): string {
  const trimmed = written.trim()
  if (/^(?:true|false|0|[1-9]\d*|"[^"\\]*"|'[^']*')$/.test(trimmed)) return trimmed
  const text = trimmed.replace(QUOTES, '')
  // Single quotes keep the backslashes of a Windows path.
  return text.includes('\\') && !text.includes("'") ? `'${text}'` : JSON.stringify(text)
}
