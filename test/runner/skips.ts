/** What a command of the runner printed. */
export interface Output {
  readonly title: string
  readonly said: string
}

export const EXPECTED_SKIPS = 'test/runner/expected-skips.txt'

/** How the spec reporter shows a skipped test or suite. */
const SKIP = /^ *﹣ .*?(?:\([\d.]+ms\))? # (.*)$/gm

/** The skips in these outputs, as lines for the list of expected ones. */
export function skipsIn(outputs: readonly Output[]): readonly string[] {
  return outputs.flatMap(({ title, said }) => Array.from(said.matchAll(SKIP), ([, reason]) => `${title}: ${reason}`))
}

/** The skips that no line of `list` matches, each once. */
export function unexpected(skips: readonly string[], list: string): readonly string[] {
  const patterns = list
    .split(/\r?\n/)
    .filter((line) => !line.startsWith('#'))
    .map((line) => new RegExp(`^${line.replace(/[.+?^${}()|[\]\\]/g, '\\$&').replaceAll('*', '.*')}$`))
  return [...new Set(skips)].filter((skip) => !patterns.some((pattern) => pattern.test(skip))).sort()
}
