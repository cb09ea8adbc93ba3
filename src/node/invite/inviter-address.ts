/** The mesh port of a node that may be inviting machines. */
export interface InviterAddress {
  readonly host: string
  readonly port: number
}
