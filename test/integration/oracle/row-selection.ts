import { spawnSync } from 'node:child_process'
import { IS_SHIPPED } from './oracle-mesh.ts'
import type { OracleRow } from './oracle-table.ts'

/** Major versions of the compilers that are there. */
const versions = new Map(
  ['gcc', 'g++', 'clang', 'clang++'].flatMap((tool) => {
    const { status, stdout } = spawnSync(tool, ['-dumpversion'], { encoding: 'utf8' })
    return status === 0 ? [[tool, Number.parseInt(stdout, 10)] as const] : []
  }),
)

/** The gcc and clang rows of a command line are neighbours, so an odd step takes from both. */
export function sampleOf(rows: readonly OracleRow[], step: number): readonly OracleRow[] {
  return rows.filter(({ after }, index) => after !== undefined || index % step === 0)
}

export function reasonToSkip({ tool, args, before = Number.POSITIVE_INFINITY, after = 0 }: OracleRow): string | false {
  const version = versions.get(tool)
  if (version === undefined) return `${tool} is not installed`
  if (IS_SHIPPED && args.some((arg) => /-charset=(?:latin1|UTF-16)$/.test(arg)))
    return 'iconv modules are not shipped, so this is repeated locally'
  return version < before && version > after ? false : `${tool} ${version} has it otherwise`
}
