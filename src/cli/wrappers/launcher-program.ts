import { existsSync } from 'node:fs'
import { launcherFile, preloadFile } from '../package-folder.ts'
import { isProgram } from './programs-in-path.ts'

/** The program that builds run instead of the compiler. */
export interface LauncherProgram {
  readonly file: string
  /** The library that redirects build tools to the launcher, if available. */
  readonly preload?: string
}

/** Undefined if the launcher has not been built. */
export function launcherProgram(): LauncherProgram | undefined {
  return isProgram(launcherFile)
    ? { file: launcherFile, ...(existsSync(preloadFile) && { preload: preloadFile }) }
    : undefined
}
