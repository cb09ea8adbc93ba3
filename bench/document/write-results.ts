import { mkdir, readFile, rename, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { packageVersion } from '../../src/cli/package-folder.ts'
import { isSuiteResult, type SuiteResult } from '../results.ts'
import { benchDocument, type SuiteDescription } from './bench-document.ts'
import { CHART_FILE, headlineChart } from './chart.ts'
import { currentResults } from './current-results.ts'
import { headlinesOf, withHeadline } from './headline.ts'
import { updateVersions } from './versions.ts'

/** Where the document and what belongs to it are kept. */
export interface DocumentLocation {
  /** `docs`. */
  readonly folder: string
  /** The document's name in it. */
  readonly file: string
  /** The folder in it for the figures as JSON, from which the document can be written again. */
  readonly data: string
  /** The README, whose table and chart are written along with the document. Both then show only current results. */
  readonly readme?: string
}

/** Keeps what a suite found, in place of what it found last time. */
export async function keepResult({ folder, data }: DocumentLocation, result: SuiteResult): Promise<void> {
  await mkdir(join(folder, data), { recursive: true })
  const path = join(folder, data, `${result.suite}.json`)
  await writeFile(`${path}.new`, `${JSON.stringify(result, undefined, 1)}\n`)
  await rename(`${path}.new`, path) // An interrupted write must not destroy earlier results.
}

/** Writes the document from what is kept. */
export async function writeDocument(place: DocumentLocation, suites: readonly SuiteDescription[]): Promise<string> {
  const { folder, file, data, readme } = place
  const kept = await keptResults(place, suites)
  const path = join(folder, file)
  const versions = await updateVersions(join(folder, data), kept)
  const results = readme === undefined ? kept : currentResults(kept, versions, packageVersion)
  await writeFile(path, benchDocument(suites, results, { folder: data, versions }))
  if (readme !== undefined) {
    await writeFile(readme, withHeadline(await readFile(readme, 'utf8'), results))
    await writeFile(join(folder, CHART_FILE), headlineChart(headlinesOf(results)))
  }
  return path
}

/** The stored results of those suites that have any. */
export async function keptResults(
  { folder, data }: DocumentLocation,
  suites: readonly { readonly name: string }[],
): Promise<readonly SuiteResult[]> {
  const read = suites.map(async ({ name }) => {
    const text = await readFile(join(folder, data, `${name}.json`), 'utf8').catch(() => undefined)
    if (text === undefined) return [] // Not measured yet.
    const value: unknown = JSON.parse(text)
    if (!isSuiteResult(value)) throw new Error(`${data}/${name}.json has another shape; measure ${name} again`)
    return [value]
  })
  return (await Promise.all(read)).flat()
}
