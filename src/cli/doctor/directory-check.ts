import { readdirSync } from 'node:fs'
import { fields, flag, nullable, text } from '../../base/data/shape.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { seenLocally } from '../../base/files/path-states.ts'
import { AgentError } from '../agent-client.ts'
import { type CheckContext, type Diagnosis, warn } from './diagnosis.ts'
import { DOCTOR_ADVICE } from './doctor-advice.ts'

const isAccess = fields({ refused: nullable(text) })

/** Whether the node can read a directory that this user can. It reads sources itself, and as a service it may have fewer rights. */
export async function checkDirectory(
  { ask }: Pick<CheckContext, 'ask'>,
  directory: string,
): Promise<readonly Diagnosis[]> {
  if (ifThere(() => readdirSync(directory)) === undefined) return []
  const access = await ask('can-read', isAccess, { directory }).catch(unanswered)
  if (access === undefined) return []
  const isDenied = access.refused !== null && access.refused !== 'ENOENT'
  const compared = process.platform !== 'linux' ? [] : isDenied ? ['/usr'] : ['/usr', directory]
  for (const path of compared) {
    const isShared = await ask('sees', flag, { places: [seenLocally(path)] }).catch(unanswered)
    if (isShared === false) return [seenDifferently(path)]
  }
  if (access.refused === null) return []
  const found = `the node cannot read ${directory} (${access.refused}), so builds in it are not cached`
  const restart = DOCTOR_ADVICE['node-in-terminal']
  const allow = DOCTOR_ADVICE['allow-folders']
  return [warn(found, process.platform === 'darwin' ? `${allow}; or ${restart}` : restart)]
}

function seenDifferently(path: string): Diagnosis {
  return warn(
    `the node does not see the same ${path}, because it or this command runs in a container or sandbox; it cannot help with builds here`,
    DOCTOR_ADVICE['second-node'],
  )
}

/** Another check reports a node that does not answer. */
function unanswered(error: unknown): undefined {
  if (error instanceof AgentError) return undefined
  throw error
}
