/** The command and environment that a service runs. */
export interface ServiceProgram {
  /** The program by its absolute path, and its arguments. */
  readonly command: readonly string[]
  readonly variables: Readonly<Record<string, string>>
  /** More variables, which go into a file that only its owner can read. */
  readonly secrets?: Readonly<Record<string, string>>
}

/** The service's name on every platform. */
export const SERVICE_NAME = 'hybridgrid'

export const SERVICE_ABOUT = 'Compiles C and C++ for and with the machines of the local network'

/** Escapes text for XML content or attribute values. */
export function xmlText(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;').replaceAll('"', '&quot;')
}
