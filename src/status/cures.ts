import { fields, list, type Shaped, text } from '../base/shape.ts'

/** What keeps other directories from sharing a result, and the options that help. */
export const isCure = fields({ cause: text, options: list(text, Number.POSITIVE_INFINITY) })

export function describeCure({ cause, options }: Shaped<typeof isCure>): {
  readonly why: string
  readonly remedy: string
} {
  const [what, otherwise] =
    cause === 'debug-info'
      ? ['debug information (`-g`)', 'Build without debug information (`-g0`).']
      : ['`assert` or `__FILE__`', 'Name sources and include directories by relative paths.']
  return {
    why: `${what} can put the directory’s path into the object`,
    remedy:
      options.length === 0
        ? `A prefix map is not enough here. ${otherwise}`
        : `Add \`${options.join(' ')}\`, and likewise in each other directory.`,
  }
}
