import { readFile } from 'node:fs/promises'
import { hostname } from 'node:os'
import { basename } from 'node:path'
import { systemClock } from '../../base/clock.ts'
import { errnoOf } from '../../base/errors.ts'
import { machineCpu } from '../../node/machine/machine-cpu.ts'
import { memoryBytes } from '../../node/machine/machine-memory.ts'
import { meshKeyFile } from '../../node/settings/key-location.ts'
import { brokenLink, isPresent, misnamedFile, refuseMisnamed } from '../../node/settings/misnamed-file.ts'
import type { Setting } from '../../node/settings/setting.ts'
import { resolveSettings, type SettingsSources } from '../../node/settings/settings.ts'
import { SettingsError } from '../../node/settings/settings-error.ts'
import { defaultOf, SETTINGS, type Settings } from '../../node/settings/settings-table.ts'
import { decodeTextFile } from '../../node/settings/text-file.ts'
import type { CommandCall, Context, Flag } from '../command.ts'
import { DOCTOR_ADVICE } from '../doctor/doctor-advice.ts'
import { firstSentence } from '../help.ts'
import { counted, type Notice } from '../terminal/wording.ts'
import { configFile, isInTmp } from './state-directory.ts'

/** The flags of `hg node start`, derived from the settings table. */
export const SETTING_FLAGS: readonly Flag[] = Object.values(SETTINGS).map((setting: Setting<unknown>) => ({
  name: setting.flag,
  shape: setting.shape,
  usage: setting.usage,
  help:
    firstSentence(setting.help) +
    (setting.shape === 'switch' ? '' : ` (default: ${defaultOf(setting).replaceAll('`', '')})`),
  ...(setting.hidden ? { hidden: setting.hidden } : {}),
}))

export type SettingsPlace = Pick<Context, 'stateDirectory' | 'env' | 'cwd'>

/** Resolves a node's settings from flags, the environment and config.toml, and finds the mesh key if the user has supplied one. */
export async function nodeSettings(flags: CommandCall['flags'], place: SettingsPlace): Promise<Settings> {
  const settings = resolveSettings(await settingsSources(flags, place))
  if (settings.meshKey !== undefined) return settings
  const ownKey = meshKeyFile(place.stateDirectory)
  if (isPresent(ownKey)) return { ...settings, meshKey: ownKey }
  refuseMisnamed(ownKey)
  return settings
}

/** Reads everything that a node's settings depend on. */
export async function settingsSources(flags: CommandCall['flags'], place: SettingsPlace): Promise<SettingsSources> {
  const { stateDirectory, env, cwd } = place
  const { cores } = machineCpu(systemClock)
  const machine = { hostname: hostname(), cores, memoryBytes: memoryBytes(), stateInTmp: isInTmp(stateDirectory) }
  return { flags, env, file: await readConfig(configFile(stateDirectory)), machine, cwd }
}

/** Less space holds only a handful of object files, and no compiler. */
const USEFUL_BYTES = 2 ** 20

/** Warnings about settings that are valid but probably unintended. */
export function settingsWarnings({ cacheSize, toolchainSize }: Settings, stateDirectory: string): readonly Notice[] {
  const tiny = Object.entries({ 'cache-size': cacheSize, 'toolchain-size': toolchainSize })
    .filter(([, bytes]) => bytes > 0 && bytes < USEFUL_BYTES)
    .map(([name, bytes]) => ({
      problem: `${name} is ${counted(bytes, 'byte')}, too small to hold anything`,
      hint: DOCTOR_ADVICE['size-unit'],
    }))
  const ignored = [configFile(stateDirectory), meshKeyFile(stateDirectory)].flatMap((path) => {
    const found = misnamedFile(path)
    return found === undefined
      ? []
      : { problem: `${found} is ignored`, hint: DOCTOR_ADVICE['rename-file'](basename(path)) }
  })
  return [...tiny, ...ignored]
}

async function readConfig(path: string): Promise<{ readonly path: string; readonly text: string } | undefined> {
  const bytes = await readFile(path).catch((error: unknown) => {
    const code = errnoOf(error)
    if (code === 'ENOENT' || code === 'ENOTDIR') return undefined
    throw new SettingsError('SETTINGS_FILE_BAD', `${path} cannot be read: ${code}`, 'make it readable, or remove it')
  })
  if (bytes !== undefined) return { path, text: decodeTextFile(path, bytes) }
  // The settings may name a mesh key, and a linked directory may hold one: going on would put the node into another mesh.
  const link = brokenLink(path)
  if (link !== undefined) {
    const problem = `the settings cannot be read: ${link} is a broken link`
    throw new SettingsError('SETTINGS_FILE_BAD', problem, 'mount or restore what it points to, or remove it')
  }
  refuseMisnamed(path)
  return undefined
}
