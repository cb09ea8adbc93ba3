import { HybridgridError, messageOf } from '../../base/errors.ts'
import { isPortTaken } from '../../base/system/ports.ts'

type MeshStartCode = 'MESH_PORT_TAKEN' | 'MESH_PORT_FORBIDDEN' | 'MESH_HOST_FOREIGN' | 'MESH_TOO_MANY_PEERS'

/** The node cannot join the mesh; the message includes a hint. */
export class MeshStartError extends HybridgridError<{ readonly code: MeshStartCode }> {}

/** Translates a listen error; undefined for other errors. libp2p keeps the system's error code only in its message. */
export function asMeshStartError(error: unknown, host: string, port: number): MeshStartError | undefined {
  const text = messageOf(error)
  const fault = (code: MeshStartCode, problem: string, hint: string) =>
    new MeshStartError({ code }, `${problem}\n  hint: ${hint}`, { cause: error })
  if (text.includes('EADDRINUSE') || (text.includes('EACCES') && isPortTaken('EACCES', port))) {
    const problem = `port ${port} is taken by another program, or by another node on this machine`
    return fault('MESH_PORT_TAKEN', problem, 'choose another with --port, or `--port 0` for a free one')
  }
  if (text.includes('EACCES'))
    return fault('MESH_PORT_FORBIDDEN', `this user may not listen on port ${port}`, 'choose one above 1023 with --port')
  if (!text.includes('EADDRNOTAVAIL')) return undefined
  const hint = 'omit the address to listen on all interfaces'
  return fault('MESH_HOST_FOREIGN', `${host} is not an address of this machine`, hint)
}
