/** Variables that preload libraries, which may fake the files or the time that a compiler sees. */
export const PRELOADS = ['LD_PRELOAD', 'LD_AUDIT', 'DYLD_INSERT_LIBRARIES'] as const

const WITH_LIBRARY = new RegExp(`^(${PRELOADS.join('|')}) \\((.*)\\)$`, 's')

/** In JSON, `cause` has always been the variable's name alone, so a preloaded library has a field of its own. */
export interface CauseFields {
  readonly cause?: string | undefined
  readonly library?: string | undefined
}

/** The cause as it is recorded and shown: `LD_PRELOAD (libsandbox.so)`. */
export function causeText({ cause, library }: CauseFields): string | undefined {
  return library === undefined ? cause : `${cause} (${library})`
}

/** The reverse of `causeText`. */
export function causeFields(text: string): { readonly cause: string; readonly library?: string } {
  const [, cause, library] = WITH_LIBRARY.exec(text) ?? []
  return cause === undefined || library === undefined ? { cause: text } : { cause, library }
}
