import { fields, list, nullable, type Shaped, text } from '../../base/data/shape.ts'
import type { Answers } from '../../node/node-basics.ts'
import { resolveSettings, sourceOf } from '../../node/settings/settings.ts'
import { NAMED_SETTINGS, type Settings } from '../../node/settings/settings-table.ts'
import { isAnything } from '../agent-client.ts'
import type { CommandCall, Context } from '../command.ts'
import { settingsSources } from './node-settings.ts'

/** More than there are. */
const SETTINGS_MAX = 1_000

/** The settings that a node runs with. `override` is its flag or variable, if one hides config.toml. */
export const isRunningSettings = list(fields({ name: text, value: isAnything, override: nullable(text) }), SETTINGS_MAX)
export type RunningSettings = Shaped<typeof isRunningSettings>

/** How a running node was started, and its present settings. */
export interface StartedNode extends Pick<Context, 'stateDirectory' | 'env' | 'cwd'> {
  readonly flags: CommandCall['flags']
  readonly settings: () => Settings
}

/** The settings that change without a restart. */
export const LIVE_SETTINGS = ['compatible', 'slots', 'workOnBattery'] as const

/** A running node's handlers for `hg config`. */
export function settingsAnswers(components: StartedNode, update: (settings: Settings) => void): Answers {
  const { flags, settings } = components
  const running = (): RunningSettings =>
    NAMED_SETTINGS.map(([name, setting]) => ({
      name: setting.key,
      value: settings()[name] ?? null,
      override: sourceOf(setting, { ...components, file: undefined }) ?? null,
    }))
  const reload = async (): Promise<RunningSettings> => {
    const saved = resolveSettings(await settingsSources(flags, components))
    update({ ...settings(), ...Object.fromEntries(LIVE_SETTINGS.map((name) => [name, saved[name]])) })
    return running()
  }
  return Object.entries({ settings: running, 'reload-settings': reload })
}
