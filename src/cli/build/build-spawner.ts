import { spawn } from 'node:child_process'
import { ifThere } from '../../base/files/if-there.ts'
import { BUILD_SPAWNER_OPTION } from '../../base/launcher/launcher-constants.ts'

/**
 * Starts the launcher that runs the local programs of a build's guesses, as `start_build_spawner` in spawner.c does. Returns
 * a function that ends it.
 */
export function startBuildSpawner(launcher: string, stateDirectory: string, build: string): () => Promise<unknown> {
  const env = { HG_HOME: stateDirectory, HG_SOCKET_DIR: process.env.HG_SOCKET_DIR, HG_BUILD: build }
  const child = ifThere(() => spawn(launcher, [BUILD_SPAWNER_OPTION], { env, stdio: 'ignore' }))
  const ended = child && new Promise((resolve) => child.once('exit', resolve).on('error', resolve))
  return async () => {
    for (const signal of ['SIGTERM', 'SIGCONT'] as const) child?.kill(signal)
    await ended
  }
}
