/** Names the network namespace that the test runner itself is in. */
export const OUTSIDE = 'HG_TEST_OUTER_NETWORK'

/** The same command on the machine's real network. Only for package managers, which download what a test needs. */
export function downloading(command: readonly string[]): readonly string[] {
  const outside = process.env[OUTSIDE]
  return outside === undefined ? command : ['nsenter', `--net=${outside}`, ...command]
}
