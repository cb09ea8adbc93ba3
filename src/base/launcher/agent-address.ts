import { join } from 'node:path'
import { disposable } from '../async/disposable.ts'
import { sha256 } from '../data/digest.ts'
import { SOCKET_NAME } from './launcher-constants.ts'

/**
 * The address that the agent listens on: a Unix socket in the state directory, or a named pipe on Windows. A Unix
 * socket path may exceed the 108 bytes of `sun_path`; see `nearAgent`. Mirrored in agent-socket.c.
 */
export function agentAddress(stateDirectory: string, platform: NodeJS.Platform = process.platform): string {
  return platform === 'win32'
    ? `\\\\.\\pipe\\hybridgrid-${sha256(stateDirectory).slice(0, 16)}`
    : join(stateDirectory, SOCKET_NAME)
}

/**
 * Calls `open` with an agent address that fits in `sun_path`. The only way to reach a longer path is to change into its
 * directory, so `open` must bind or connect synchronously.
 */
export function nearAgent<T>(
  stateDirectory: string,
  open: (address: string) => T,
  platform: NodeJS.Platform = process.platform,
): T {
  const address = agentAddress(stateDirectory, platform)
  if (platform === 'win32' || Buffer.byteLength(address) <= ADDRESS_MAX_BYTES) return open(address)
  const cwd = process.cwd()
  process.chdir(stateDirectory)
  using _restored = disposable(() => process.chdir(cwd))
  return open(SOCKET_NAME)
}

/** The longest path that fits in `sun_path` everywhere, leaving room for the NUL: macOS has 104 bytes, Linux 108. */
const ADDRESS_MAX_BYTES = 103
