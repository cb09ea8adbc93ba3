/** Something that tests need and that the test runner installs. */
export interface Requirement {
  readonly name: string
  /** The levels that need it. */
  readonly levels: readonly string[]
  /** Set if it is installed from these Debian packages. */
  readonly packages?: string
  /** Installs it unless it is there. Returns whether it is there now. */
  readonly install: () => boolean
  /** Why it cannot be installed on this system; undefined if it can. Asked only after `install` has returned false. */
  readonly obstacle: () => string | undefined
}

/** A requirement that the tests have to do without. Without an obstacle, its installation failed. */
export interface Unmet {
  readonly name: string
  readonly obstacle: string | undefined
}

/** What a run says before it changes the machine. */
export function describeInstallation(requirements: readonly Requirement[]): string {
  const tools = requirements.flatMap(({ name, packages }) => (packages === undefined ? `  ${name}` : []))
  return [
    'These tests install what this machine lacks of the following, which can take several GB.',
    'From Debian with apt-get, which needs root and may upgrade system libraries:',
    `  ${requirements.flatMap(({ packages }) => packages ?? []).join(' ')}`,
    'From Debian, conda-forge and npm, mostly into ~/.cache/hybridgrid-tests and ~/.cache/hybridgrid-packages:',
    ...tools,
  ].join('\n')
}

/** Installs the requirements in order. A failed installation is tried once more, since most failures are downloads. */
export function installRequirements(requirements: readonly Requirement[]): readonly Unmet[] {
  return requirements.flatMap((requirement) => {
    if (requirement.install()) return []
    const obstacle = requirement.obstacle()
    return obstacle === undefined && requirement.install() ? [] : [{ name: requirement.name, obstacle }]
  })
}

/** The lines for the end of a run. */
export function describeUnmet(unmet: readonly Unmet[]): readonly string[] {
  return unmet.map(({ name, obstacle }) =>
    obstacle === undefined
      ? `✖ tests ran without ${name}: the installation failed; its output is at the start of this log`
      : `- tests ran without ${name}: ${obstacle}`,
  )
}

/** A failed installation fails a run in CI, where nobody would notice the skipped tests. */
export function failsRun(unmet: readonly Unmet[], env: NodeJS.ProcessEnv): boolean {
  return Boolean(env['CI']) && unmet.some(({ obstacle }) => obstacle === undefined)
}
