import { existsSync, readlinkSync } from 'node:fs'
import { networkInterfaces } from 'node:os'
import { ifThere } from '../files/if-there.ts'

/** `PROC_PID_INIT_INO` in the kernel's proc_ns.h. */
const FIRST_PID_NAMESPACE = 'pid:[4026531836]'

/** Whether this process is in a PID namespace of its own, whose processes are all killed when its first one ends. */
export function isInContainer(): boolean {
  return (ifThere(() => readlinkSync('/proc/self/ns/pid')) ?? FIRST_PID_NAMESPACE) !== FIRST_PID_NAMESPACE
}

/** Whether this process is in a container that does not share its host's network. */
export function hasContainerNetwork(): boolean {
  const isMarked =
    ['/.dockerenv', '/run/.containerenv'].some(existsSync) || process.env.KUBERNETES_SERVICE_HOST !== undefined
  return isMarked && !Object.keys(networkInterfaces()).some((name) => existsSync(`/sys/class/net/${name}/device`))
}
