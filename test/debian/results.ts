import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { DEBIAN_FOLDER } from './base-systems.ts'
import type { Rebuilt } from './rebuild.ts'
import { describeConditions, type Trial } from './trial.ts'

/** How a trial ended, with the revision of hybridgrid that it tried. */
export type Result = { readonly trial: Trial; readonly revision: string } & (
  | { readonly rebuilt: Rebuilt }
  | { readonly passedOver: string }
)

/** The directory with a trial's result and logs. */
export function resultFolder(trial: Trial): string {
  return join(DEBIAN_FOLDER, 'results', folderName(trial))
}

export function folderName(trial: Trial): string {
  return `${trial.name}_${describeConditions(trial).replace(/\W+/g, '-')}`
}

export function storedResult(trial: Trial): Result | undefined {
  return readStored(join(resultFolder(trial), 'result.json'))
}

export function storeResult(result: Result): void {
  store(join(resultFolder(result.trial), 'result.json'), result)
}

export function readStored<T>(path: string): T | undefined {
  return existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as T) : undefined
}

/** Writes a value as JSON. An interrupted run leaves no partial file. */
export function store(path: string, value: unknown): void {
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(`${path}.new`, JSON.stringify(value, undefined, 2))
  renameSync(`${path}.new`, path)
}
