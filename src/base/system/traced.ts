import { isOff } from '../data/switches.ts'
import { systemText } from '../files/if-there.ts'
import { IGNORE_TRACER_VARIABLE, OWN_TRACER_NAME } from '../launcher/launcher-constants.ts'

/** Whether a program other than our observer traces this process, unless the user has us ignore that. Mirrors traced.c. */
export function isTraced(env: Readonly<Record<string, string | undefined>>): boolean {
  const ignores = env[IGNORE_TRACER_VARIABLE]
  if (process.platform !== 'linux' || (ignores && !isOff(ignores))) return false
  const [, tracer] = /^TracerPid:\s*([1-9]\d*)$/m.exec(systemText('/proc/self/status')) ?? []
  return tracer !== undefined && systemText(`/proc/${tracer}/comm`) !== `${OWN_TRACER_NAME}\n`
}
