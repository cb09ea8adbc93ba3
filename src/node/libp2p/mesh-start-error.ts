import { HybridgridError, messageOf } from '../../base/errors.ts'
import { isPortTaken } from '../../base/system/ports.ts'

export type MeshStartFailure =
  | { readonly code: 'MESH_PORT_TAKEN' }
  | { readonly code: 'MESH_PORT_FORBIDDEN' }
  | { readonly code: 'MESH_HOST_FOREIGN' }
  | { readonly code: 'MESH_TOO_MANY_PEERS' }

/** The node cannot join the mesh; the message includes a hint. */
export class MeshStartError extends HybridgridError<MeshStartFailure> {}

/** Translates a listen error; undefined for other errors. libp2p keeps the system's error code only in its message. */
export function asMeshStartError(error: unknown, host: string, port: number): MeshStartError | undefined {
  const text = messageOf(error)
  const isReserved = text.includes('EACCES') && isPortTaken('EACCES', port)
  const fault = LISTEN_FAULTS.find(({ errno }) => text.includes(errno) || (errno === 'EADDRINUSE' && isReserved))
  if (fault === undefined) return undefined
  const message = `${fault.problem(host, port)}\n  hint: ${fault.hint}`
  return new MeshStartError({ code: fault.code }, message, { cause: error })
}

interface ListenFault {
  readonly errno: string
  readonly code: MeshStartFailure['code']
  readonly problem: (host: string, port: number) => string
  readonly hint: string
}

const LISTEN_FAULTS: readonly ListenFault[] = [
  {
    errno: 'EADDRINUSE',
    code: 'MESH_PORT_TAKEN',
    problem: (_, port) => `port ${port} is taken by another program, or by another node on this machine`,
    hint: 'choose another with --port, or `--port 0` for a free one',
  },
  {
    errno: 'EACCES',
    code: 'MESH_PORT_FORBIDDEN',
    problem: (_, port) => `this user may not listen on port ${port}`,
    hint: 'choose one above 1023 with --port',
  },
  {
    errno: 'EADDRNOTAVAIL',
    code: 'MESH_HOST_FOREIGN',
    problem: (host) => `${host} is not an address of this machine`,
    hint: 'omit the address to listen on all interfaces',
  },
]
