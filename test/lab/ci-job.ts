import { createHash } from 'node:crypto'

/** What tells a CI job in a new container from the ones before it. */
export interface CiJob {
  readonly hostName: string
  readonly variables: Readonly<Record<string, string>>
}

export function ciJob(number: number): CiJob {
  const commit = createHash('sha1').update(`${number}`).digest('hex')
  const hostName = `runner-${commit.slice(0, 12)}`
  const numbered = ['GITHUB_RUN_ID', 'GITHUB_RUN_NUMBER', 'CI_JOB_ID', 'BUILD_NUMBER', 'BUILD_ID']
  return {
    hostName,
    variables: {
      ...Object.fromEntries(numbered.map((name) => [name, `${1000 + number}`])),
      GITHUB_SHA: commit,
      RUNNER_NAME: hostName,
      HOSTNAME: hostName,
    },
  }
}
