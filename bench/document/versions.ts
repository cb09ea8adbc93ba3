import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { packageVersion } from '../../src/cli/package-folder.ts'
import { LAST_RELEASE } from '../../test/integration/versions/released-program.ts'
import type { SuiteResult } from '../results.ts'

/** For each revision that was measured, the first release that contains it. */
export type Versions = Readonly<Record<string, string>>

const FILE = 'versions.json'

export async function keptVersions(folder: string): Promise<Versions> {
  return JSON.parse(await readFile(join(folder, FILE), 'utf8').catch(() => '{}'))
}

/** Updates the versions that are kept beside the results. A new revision belongs to the coming release. */
export async function updateVersions(folder: string, results: readonly SuiteResult[]): Promise<Versions> {
  const kept = await keptVersions(folder)
  const coming = comingVersion(packageVersion, LAST_RELEASE.version)
  const parts = results.flatMap((result) => [
    result,
    ...result.tables.flatMap((table) => [table, ...table.rows.flatMap(({ runs }) => runs)]),
  ])
  const revisions = parts.flatMap(({ revision }) => revision ?? []).sort()
  const versions = Object.fromEntries(revisions.map((revision) => [revision, kept[revision] ?? coming]))
  if (results.length > 0) await writeFile(join(folder, FILE), `${JSON.stringify(versions, undefined, 1)}\n`)
  return versions
}

/** package.json keeps the released number until shortly before the next release. */
export function comingVersion(declared: string, released: string): string {
  const [major, minor] = released.split('.')
  return declared === released ? `${major}.${Number(minor) + 1}.0` : declared
}
