import { statSync } from 'node:fs'
import { ifThere } from '../../base/files/if-there.ts'
import { isUnchangedSince } from '../../base/files/settled.ts'
import { inFolder } from '../../base/paths/file-name.ts'
import type { CalledWith, JobRecord } from '../../execution/calls/job-log.ts'
import { namedPaths } from '../../tools/registry.ts'

/** The node cannot see the outputs of these calls, or not yet. */
const UNSEEN = new Set(['other-files', 'traced', 'node-silent'])

/** Whether a compile or link whose exit code is unknown, because its launcher became the compiler, has written nothing. */
export function leftNoOutput(job: JobRecord, { cwd, command, output }: CalledWith): boolean {
  if (job.exitCode !== undefined || job.place.at !== 'local' || UNSEEN.has(job.place.reason)) return false
  const outputs = job.link ? [job.subject] : !job.compile ? [] : output ? [output] : mainOutputs(command)
  const isNew = (name: string) => {
    const stat = ifThere(() => statSync(inFolder(cwd, name)))
    return stat !== undefined && !(stat.isFile() && isUnchangedSince(stat, job.startedAt))
  }
  return outputs.length > 0 && !outputs.some(isNew)
}

/** The output that a command line names, or else the files that it may write by default. */
export function mainOutputs([program = '', ...args]: readonly string[]): readonly string[] {
  const { output, outputs, areOutputsKnown } = namedPaths(program, args)
  return output !== undefined ? [output] : areOutputsKnown ? outputs : []
}
