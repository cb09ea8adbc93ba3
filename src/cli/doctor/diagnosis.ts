import type { Settings } from '../../node/settings/settings-table.ts'
import type { Context } from '../command.ts'

/** The result of a check. With `warn`, builds still work but are slower or less secure. */
export interface Diagnosis {
  readonly verdict: 'ok' | 'warn' | 'bad'
  readonly found: string
  /** What to do about it. */
  readonly todo?: string
}

export interface Finding extends Diagnosis {
  readonly check: string
}

export type CheckContext = Pick<Context, 'ask' | 'stateDirectory' | 'env' | 'cwd' | 'clock'> & {
  readonly settings: Settings
}

export interface Check {
  readonly name: string
  /** Returns one diagnosis for each thing that it checks. */
  run(context: CheckContext): Promise<Diagnosis | readonly Diagnosis[]>
}

export function ok(found: string): Diagnosis {
  return { verdict: 'ok', found }
}

export function warn(found: string, todo: string): Diagnosis {
  return { verdict: 'warn', found, todo }
}

export function bad(found: string, todo: string): Diagnosis {
  return { verdict: 'bad', found, todo }
}
