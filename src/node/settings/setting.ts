import { onOff, type SettingKind } from './setting-kinds.ts'

/** The facts about the machine that defaults depend on. */
export interface Machine {
  readonly hostname: string
  readonly cores: number
  /** Within a container, its limit. */
  readonly memoryBytes?: number
  /** Whether the state directory had to fall back to /tmp. */
  readonly stateInTmp?: boolean
}

/** One option of `hg node start`, which can be set by flag, environment variable or config.toml. */
export interface Setting<T> {
  /** `--flag VALUE`; a switch has no value, and `--no-flag` turns it off. */
  readonly flag: string
  /** The flag as shown in the help. */
  readonly usage: string
  readonly shape: 'value' | 'switch' | 'repeated'
  /** Name in the environment. */
  readonly variable: string
  /** Name in config.toml. */
  readonly key: string
  readonly kind: SettingKind<T>
  readonly fallback: (machine: Machine) => T
  /** Markdown, for the manual and the man page. `--help` shows its first sentence. */
  readonly help: string
  /** Describes a default that is not one fixed value. */
  readonly defaultText?: string
  /** For internal use; left out of the help. */
  readonly hidden?: true
}

type Description<T> = Omit<Setting<T>, 'usage' | 'flag' | Derived> & Partial<Pick<Setting<T>, Derived>>
type Derived = 'shape' | 'key' | 'variable'

/** By default, `--cache-size SIZE` has the key `cache-size` and the variable `HG_CACHE_SIZE`. */
export function setting<T>(usage: string, description: Description<T>): Setting<T> {
  const flag = usage.replace(/^--(?:no-)?|[ =].*/g, '')
  const { key = flag } = description
  return { flag, usage, shape: 'value', key, variable: `HG_${key.toUpperCase().replaceAll('-', '_')}`, ...description }
}

/** A setting that is on or off. Its usage shows the flag that changes the default, such as `--no-mdns`. */
export function toggle(usage: string, description: Omit<Description<boolean>, 'kind' | 'fallback'>): Setting<boolean> {
  return setting(usage, { shape: 'switch', kind: onOff, fallback: () => usage.startsWith('--no-'), ...description })
}
