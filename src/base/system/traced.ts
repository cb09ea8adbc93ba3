import { readFileSync } from 'node:fs'
import { isOff } from '../data/switches.ts'
import { ifThere } from '../files/if-there.ts'
import { IGNORE_TRACER_VARIABLE, OWN_TRACER_NAME } from '../launcher/launcher-constants.ts'

/** Whether a program other than our observer traces this process, unless the user has us ignore that. Mirrors traced.c. */
export function isTraced(env: Readonly<Record<string, string | undefined>>): boolean {
  const ignores = env[IGNORE_TRACER_VARIABLE]
  if (process.platform !== 'linux' || (ignores && !isOff(ignores))) return false
  const [, tracer] = /^TracerPid:\s*([1-9]\d*)$/m.exec(textOf('/proc/self/status')) ?? []
  return tracer !== undefined && textOf(`/proc/${tracer}/comm`) !== `${OWN_TRACER_NAME}\n`
}

function textOf(path: string): string {
  return ifThere(() => readFileSync(path, 'latin1')) ?? '' // /proc may not be mounted.
}
