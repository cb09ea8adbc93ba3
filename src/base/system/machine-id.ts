import { sha256 } from '../data/digest.ts'
import { systemText } from '../files/if-there.ts'

/** See machine-id(5). Systems without these files, including most containers, have no ID. */
const FILES = ['/etc/machine-id', '/var/lib/dbus/machine-id']

/** Distinguishes machines that share a disk. It is a hash, because the machine ID itself must stay private. */
export function machineId(files: readonly string[] = FILES): string | undefined {
  const id = files.map(systemText).find((text) => /^[0-9a-f]{32}\n?$/.test(text))
  return id && sha256(`hybridgrid ${id.trim()}`).slice(0, 16)
}
