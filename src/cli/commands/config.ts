import { existsSync, lstatSync, mkdirSync, rmSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { dirname } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import type { Clock } from '../../base/clock.ts'
import { errnoOf } from '../../base/errors.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { makeFolder } from '../../base/files/make-folder.ts'
import { replaceFile } from '../../base/files/replace-file.ts'
import { withKey } from '../../node/settings/edit-toml.ts'
import { readMeshKey } from '../../node/settings/mesh-key.ts'
import type { Setting } from '../../node/settings/setting.ts'
import { size } from '../../node/settings/setting-kinds.ts'
import { parseValue, resolveSettings, settingNamed, sourceOf } from '../../node/settings/settings.ts'
import { SettingsError } from '../../node/settings/settings-error.ts'
import { NAMED_SETTINGS, SETTINGS } from '../../node/settings/settings-table.ts'
import { ENCODING_HINT } from '../../node/settings/text-file.ts'
import { OPTED_IN } from '../cc/compatible-hints.ts'
import { type Command, type Context, JSON_FLAG, printResult } from '../command.ts'
import { usageError } from '../exit-codes.ts'
import { asDirectoryOwner } from '../nodes/directory-owner.ts'
import { nodeSettings, settingsSources, settingsWarnings } from '../nodes/node-settings.ts'
import { isRunningSettings } from '../nodes/settings-answers.ts'
import { configFile } from '../nodes/state-directory.ts'
import { textTable } from '../terminal/text-table.ts'
import { byteSize } from '../terminal/wording.ts'

export const configSet: Command = {
  words: ['config', 'set'],
  summary: 'save a setting in config.toml',
  notes: '`hg config list` shows the names, and `hg node start --help` explains them.\nSeparate peers with commas.',
  argument: 'NAME VALUE',
  joinsWords: true,
  takesOptions: true,
  flags: [],
  run: async ({ argument }, context) => {
    const [, key, typed = ''] = /^([^ =]+) ?=? ?(.*)$/s.exec(argument ?? '') ?? []
    const [, setting] = settingNamed(required(key, 'set compatible true'))
    const value = parseValue(setting, { source: setting.key, folder: context.cwd, value: typed })
    if (setting === SETTINGS.meshKey) await readMeshKey(String(value)) // Otherwise the next start would fail.
    const { isValid } = await edit(context, setting.key, setting.kind === size ? typed : value)
    context.terminal.out(`set ${setting.key} to ${shown(setting, value)} in ${configFile(context.stateDirectory)}\n`)
    if (setting === SETTINGS.compatible && value === true) context.terminal.err(OPTED_IN)
    if (isValid) await apply(context, setting.key)
  },
}

export const configUnset: Command = {
  words: ['config', 'unset'],
  summary: 'remove a setting from config.toml',
  argument: 'NAME',
  flags: [],
  run: async ({ argument }, context) => {
    const key = required(argument, 'unset compatible')
    const path = configFile(context.stateDirectory)
    // A mistyped name can be removed too.
    const { isChanged, isValid } = await edit(context, key, undefined)
    if (isChanged) context.terminal.out(`removed ${key} from ${path}\n`)
    else context.terminal.out(`${settingNamed(key)[1].key} is not set in ${path}\n`)
    if (isValid && NAMED_SETTINGS.some(([, setting]) => setting.key === key)) await apply(context, key)
  },
}

export const configGet: Command = {
  words: ['config', 'get'],
  summary: 'print the value of a setting',
  notes: 'This is the value that a node would get if you started it from this shell. Sizes are in bytes.',
  argument: 'NAME',
  verbatim: true,
  flags: [],
  run: async ({ argument }, context) => {
    const [name] = settingNamed(required(argument, 'get compatible'))
    context.terminal.out(`${(await nodeSettings({}, context))[name] ?? ''}\n`)
  },
}

export const configList: Command = {
  words: ['config', 'list'],
  summary: 'list the settings, and where each value comes from',
  verbatim: true,
  flags: [JSON_FLAG],
  run: async ({ flags }, context) => {
    const { ask, stateDirectory } = context
    const sources = await settingsSources({}, context)
    const values = await nodeSettings({}, context)
    const node = await ask('settings', isRunningSettings).catch(() => undefined) // The files can be listed without it.
    const settings = NAMED_SETTINGS.flatMap(([name, setting]) => {
      const source = sourceOf(setting, sources)
      if (setting.hidden && source === undefined) return []
      const found = node?.find((each) => each.name === setting.key)
      const running = found === undefined ? null : { value: found.value, override: found.override }
      return { name: setting.key, value: values[name] ?? null, source: source ?? 'default', running }
    })
    const rows = settings.map(({ name, value, source, running }) => {
      const [, setting] = settingNamed(name)
      if (running === null || isDeepStrictEqual(running.value, value)) return [name, shown(setting, value), source]
      const why = running.override === null ? 'until it restarts' : `from ${running.override}`
      return [name, shown(setting, value), `${source}; the running node has ${shown(setting, running.value)} ${why}`]
    })
    const file = configFile(stateDirectory)
    const table = () => `${textTable([['NAME', 'VALUE', 'FROM'], ...rows])}\nThe settings file is ${file}\n`
    printResult(context, flags, { file, settings }, table)
  },
}

function required(key: string | undefined, example: string): string {
  if (key) return key
  throw usageError('no setting was named', `name one, as in \`hg config ${example}\``)
}

/** A file with errors takes only changes to the lines that it has, so that they can be corrected one by one. */
function edit(context: Context, key: string, value: unknown): Promise<{ isChanged: boolean; isValid: boolean }> {
  const { clock, stateDirectory, terminal } = context
  const path = configFile(stateDirectory)
  const warn = (problem: string, hint: string) => terminal.err(`warning: ${problem}\n  hint: ${hint}\n`)
  return withConfigLock(clock, path, async () => {
    const sources = await settingsSources({}, { ...context, env: {} })
    const before = sources.file?.text ?? ''
    const differs = (edited: string) => edited.trimEnd() !== before.trimEnd()
    const text = withKey(before, key, value)
    let isValid = true
    try {
      const settings = resolveSettings({ ...sources, file: { path, text } })
      for (const { problem, hint } of settingsWarnings(settings, stateDirectory)) warn(problem, hint)
    } catch (error) {
      if (!(error instanceof SettingsError && differs(withKey(before, key, undefined)))) throw error
      warn(`another error remains: ${error.message}`, error.hint)
      isValid = false
    }
    if (differs(text)) await writeConfig(path, text)
    return { isChanged: differs(text), isValid }
  })
}

/** Has the running node take over a saved setting, or says why it does not. */
async function apply(context: Context, key: string): Promise<void> {
  const { ask, env, terminal } = context
  const [name, { variable }] = settingNamed(key)
  if (env[variable]) terminal.err(`warning: ${variable} is set in this shell, and overrides the file\n`)
  const node = await ask('reload-settings', isRunningSettings).catch(() => []) // A node of another release needs a restart.
  if (node === undefined) return
  const running = node.find((each) => each.name === key)
  const saved = (await nodeSettings({}, { ...context, env: {} }))[name] ?? null
  if (isDeepStrictEqual(running?.value, saved)) return terminal.err('the running node uses this now\n')
  if (running?.override === null) return terminal.err('the running node keeps its old value until `hg node restart`\n')
  const without = running ? ` without ${running.override}` : ''
  terminal.err(
    `the running node keeps its old value until you restart it${without}: run \`hg node stop\`, then ` +
      '`hg node start --detach` (for a service, repeat your `hg service install` command)\n',
  )
}

function shown({ kind }: Setting<unknown>, value: unknown): string {
  return kind === size ? byteSize(Number(value)) : String(value ?? '') || 'none'
}

/** An edit takes milliseconds, so an older lock is that of a killed process. */
const LOCK_STALE_MS = 20_000
const LOCK_POLL_MS = 20

/** Runs `edit`, which reads and writes config.toml, as the directory's owner and while no other command does. */
function withConfigLock<T>(clock: Clock, path: string, edit: () => Promise<T>): Promise<T> {
  const lock = `${path}.lock`
  const unlock = () => rmSync(lock, { recursive: true, force: true })
  return asDirectoryOwner(dirname(path), async () => {
    makeFolder(dirname(path), 0o700)
    while (!tryLock(lock)) {
      const stat = ifThere(() => lstatSync(lock))
      if (stat && Math.abs(clock.wallTime() - stat.mtimeMs) > LOCK_STALE_MS) unlock()
      else await clock.sleep(LOCK_POLL_MS)
    }
    return edit().finally(unlock)
  })
}

function tryLock(lock: string): boolean {
  try {
    mkdirSync(lock)
    return true
  } catch (error) {
    return errnoOf(error) !== 'EEXIST' // A read-only directory may still hold a writable file.
  }
}

/** Writes config.toml as UTF-8. An existing file is changed in place, which keeps its owner, permissions, links and mounts. */
async function writeConfig(path: string, text: string): Promise<void> {
  if (text.includes('\ufffd')) {
    const message = `${path} has characters that would be lost`
    throw new SettingsError('SETTINGS_FILE_BAD', message, ENCODING_HINT)
  }
  if (!existsSync(path)) return replaceFile(path, text)
  await using file = await open(path, 'r+')
  const before = await file.readFile()
  const after = Buffer.from(before.includes('\r') ? text.replaceAll('\n', '\r\n') : text)
  // The file is never empty or cut short, which would lose a mesh key: it grows first, and shrinks last.
  const padded = Buffer.alloc(Math.max(before.length, after.length), ' ')
  await file.writeFile(padded.subarray(before.length))
  after.copy(padded)
  await file.write(padded, 0, padded.length, 0)
  await file.truncate(after.length)
  await file.sync()
}
