import { release } from 'node:os'
import { outputOf } from '../../base/system/child-processes.ts'

/** Whether this Linux runs under WSL 2, by the name of its kernel: `6.6.87.2-microsoft-standard-WSL2`. */
export function isWsl2(kernelRelease: string = release()): boolean {
  return /microsoft-standard/i.test(kernelRelease)
}

/** `nat`, `mirrored` or another mode; undefined outside WSL 2, in a container, and before WSL 2.0, which has no `wslinfo`. */
export function wslNetworkingMode(kernelRelease: string = release(), program = 'wslinfo'): Promise<string | undefined> {
  if (!isWsl2(kernelRelease)) return Promise.resolve(undefined)
  return outputOf([program, '--networking-mode'], { timeout: WSLINFO_MAX_MS }).then((mode) => mode?.trim())
}

/** `wslinfo` answers in milliseconds, and it delays the node's start. */
const WSLINFO_MAX_MS = 2_000
