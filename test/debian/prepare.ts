import { join } from 'node:path'
import { buildSystem } from './base-systems.ts'
import { Machine } from './machine.ts'
import type { Trial } from './trial.ts'

/** The unpacked source on a prepared machine, with the archives that it came from beside it. */
export const SOURCE = '/usr/src/package/source'

/** A package that cannot be tried, through no fault of hybridgrid's. */
export class PassedOver extends Error {}

export const OTHER_KIND = 'it is not of the wanted kind'

/** Leaves out tests and documentation, and what only they need. */
export const PROFILES = ['nocheck', 'nodoc']

/** A drawn package may need this much besides the base system. Installing more takes longer than building it. */
const DEPENDENCIES_MAX_BYTES = 100_000_000
const STEP = { timeoutMs: 900_000, env: { DEBIAN_FRONTEND: 'noninteractive' }, cwd: '/usr/src' }

/** Fetches a package's source and installs what it needs. Returns the layers of a machine that can build it. */
export async function prepare(trial: Trial, folder: string): Promise<readonly string[]> {
  const { name, suite, part, cpuMaxSeconds, sourceTest } = trial
  const base = await buildSystem(suite)
  const machine = await Machine.boot({ folder: join(folder, 'prepared'), layers: [base], network: 'host' })
  const step = (why: string, line: string) =>
    machine.mustRun(line, STEP).catch((cause: unknown) => Promise.reject(new PassedOver(why, { cause })))
  try {
    const install = part
      ? `install ${part.needs.join(' ')}`
      : `build-dep --arch-only --only-source -P ${PROFILES.join(',')} ${name}`
    const patterns = part?.unpack?.map((pattern) => `'${pattern}'`).join(' ')
    const unpack = patterns
      ? `tar -xf *.orig.tar.?z --no-same-owner --strip-components=1 --one-top-level=source --wildcards ${patterns}`
      : 'dpkg-source --no-check -x *.dsc source'
    const download = `apt-get -qq source --only-source --download-only ${patterns ? '--tar-only' : ''} ${name}`
    await step('the mirror lacks its source', `mkdir package; cd package; ${download}; ${unpack}`)
    if (sourceTest !== undefined) await step(OTHER_KIND, `cd ${SOURCE}; ${sourceTest}`)
    if (cpuMaxSeconds !== undefined) {
      const downloads = await step('its build dependencies cannot be installed', `apt-get -qq --print-uris ${install}`)
      const bytes = downloads.split('\n').reduce((sum, line) => sum + (Number(line.split(' ')[2]) || 0), 0)
      if (bytes > DEPENDENCIES_MAX_BYTES) throw new PassedOver('its build dependencies are too large')
    }
    await step('its build dependencies cannot be installed', `apt-get -qq ${install}`)
    if (part?.setup) await machine.mustRun(part.setup, { ...STEP, cwd: SOURCE })
    await machine.mustRun('rm /run/booted')
  } finally {
    await machine.stop()
  }
  return [machine.written, base]
}
