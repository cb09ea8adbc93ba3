import { readFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { resolve } from 'node:path'
import { allowsRemote, isOff } from '../../base/data/switches.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { programName } from '../../base/programs/program-name.ts'
import type { CommandInFolder } from '../wrappers/build-environment.ts'

/** More slots than any mesh has. */
const JOBS_MAX = 1024

/**
 * The command to run. That is the typed one, unless it leaves the number of jobs to ninja and the mesh has more slots
 * than ninja would use. ninja is parallel by default, so its builds cannot rely on an order, as makefiles can.
 */
export async function withNinjaJobs(
  command: CommandInFolder,
  meshSlots: () => Promise<number | undefined>,
  cores = availableParallelism(),
): Promise<readonly string[]> {
  const { words } = command
  const at = indexForJobs(command)
  if (at === undefined) return words
  const jobs = Math.min((await meshSlots()) ?? 0, JOBS_MAX)
  return jobs > ninjaDefault(cores) ? words.toSpliced(at, 0, `-j${jobs}`) : words
}

/** `GuessParallelism` in ninja.cc. */
function ninjaDefault(cores: number): number {
  return cores <= 2 ? cores + 1 : cores + 2
}

/** The index at which a `-j` may be inserted, if any. */
function indexForJobs({ words, env, cwd }: CommandInFolder): number | undefined {
  if (isOff(env.HG_LEND_JOBS) || !allowsRemote(Object.entries(env)) || /--jobserver-/.test(env.MAKEFLAGS ?? ''))
    return undefined
  const [program = '', ...args] = words
  if (programName(program) === 'ninja') return args.some((arg) => NINJA_JOBS.test(arg)) ? undefined : 1
  const [mode, folder = '-'] = args
  if (programName(program) !== 'cmake' || mode !== '--build' || folder.startsWith('-')) return undefined
  if (env.CMAKE_BUILD_PARALLEL_LEVEL !== undefined || args.some((arg) => CMAKE_JOBS.test(arg))) return undefined
  return isNinjaTree(resolve(cwd, folder)) ? words.length : undefined
}

/** `j` may follow options that take no value, as in `-vj4`. */
const NINJA_JOBS = /^-[nv]*j/
/** A preset may set the number of jobs, and so may the options for ninja after `--`. */
const CMAKE_JOBS = /^(?:-j|--parallel|--preset|--$)/

function isNinjaTree(folder: string): boolean {
  const cache = ifThere(() => readFileSync(resolve(folder, 'CMakeCache.txt'), 'utf8')) // cmake reports a missing one itself.
  return /^CMAKE_GENERATOR:\w+=Ninja/m.test(cache ?? '')
}
