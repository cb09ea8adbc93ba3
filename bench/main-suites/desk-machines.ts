import { globSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { LAUNCHER_SILENCE_MS } from '../../src/base/limits/limits.ts'
import type { HostSystem } from '../../test/lab/host.ts'
import { REPOSITORY } from '../../test/lab/package-copy.ts'
import { macCodePath } from '../../test/lab/simulated-mac.ts'
import { pcWithLinuxCompilers, withDebian13 } from '../../test/lab/simulated-pc.ts'
import { slowCoresMissing } from '../../test/lab/slow-cores.ts'
import { WIFI_PACKAGES } from '../../test/lab/wifi.ts'
import { installDebianMachines } from '../../test/setup/debian-machines.ts'
import { openField } from '../field.ts'
import type { Setting } from './main-suite.ts'

/** The share of a real core that one of the Mac's cores gets. All sixteen cores of the desk then fit into two. */
export const DESK_SCALE = 0.17

const MAC = { cores: 4, speed: 1, system: macWithClang }
/** distcc needs no setting for its default target: it adds the client's `-target` to every call of clang. */
const PC = { cores: 8, speed: 0.8, system: pcWithLinuxCompilers }
const PI = { cores: 4, speed: 0.3, system: piWithDebian13 }

/** At full speed. */
const DESK_WIFI = { delayMs: 3, jitterMs: 2, megabits: 200 } as const

/** A Mac on WiFi, a PC and a Raspberry Pi. The network and the nodes' clocks are slowed as much as the processors. */
export const deskMachines: Setting = {
  packages: { 'clang-19': 'clang-19', ...WIFI_PACKAGES },
  open: async ({ machines: count, contender }) => {
    const obstacle = slowCoresMissing() || (!installDebianMachines() && 'the workers need Debian 13')
    if (obstacle) throw new Error(obstacle)
    const machines = [MAC, PC, PI].slice(0, count)
    const checkout = (await contender.checkout?.()) ?? REPOSITORY
    const opened = openField({
      hosts: count,
      quota: machines.map(({ cores, speed }) => cores * speed * DESK_SCALE),
      cores: machines.map(({ cores }) => cores),
      systems: machines.map(
        ({ system }) =>
          (folder: string) =>
            system(folder, checkout),
      ),
      clockRate: DESK_SCALE,
      jobs: machines.slice(1).map(({ cores }) => cores),
      clientJobs: MAC.cores,
    })
    const { delayMs, jitterMs, megabits } = DESK_WIFI
    await opened.field.client.useWifi({
      delayMs: Math.round(delayMs / DESK_SCALE),
      jitterMs: Math.round(jitterMs / DESK_SCALE),
      megabits: Math.round(megabits * DESK_SCALE),
    })
    return opened
  },
}

function piWithDebian13(folder: string, checkout: string): HostSystem {
  const system = withDebian13(folder)
  return {
    ...system,
    env: { ...system.env, PATH: `${checkout}/bin:${dirname(process.execPath)}:/usr/bin:/bin:/usr/sbin:/sbin` },
  }
}

/** Projects make the choices that they make on a Mac: clang, and for redis the system's allocator. */
function macWithClang(folder: string, checkout: string): HostSystem {
  const system = macCodePath(
    folder,
    [`-DLAUNCHER_SILENCE_MS=${Math.round(LAUNCHER_SILENCE_MS / DESK_SCALE)}`],
    checkout,
  )
  acceptSlowClock(system.program)
  return { ...system, env: { ...system.env, CC: 'clang-19', CXX: 'clang++-19', USE_JEMALLOC: 'no' } }
}

/** The two places where the Mac's node compares its slow clock with a real one, and what is put there instead. */
const REAL_TIMES: readonly (readonly [RegExp, string])[] = [
  // It stores no result if its clock and the date have drifted apart.
  [/(?<=CLOCK_DRIFT_MAX_MS=\s*)\w+/, 'Infinity'],
  // It learns a worker's speed from the elapsed time that the worker's sandbox measured.
  [/(?<=relativeSpeeds\.\s*noteAt\(\s*peer,[^,]+,\s*)wallMs/, `wallMs * ${DESK_SCALE}`],
]

function acceptSlowClock(program: string): void {
  const all = globSync(join(program, 'dist/**/*.cjs'))
  for (const [pattern, replacement] of REAL_TIMES) {
    const files = all.filter((file) => pattern.test(readFileSync(file, 'utf8')))
    if (files.length === 0) throw new Error(`the node's code no longer matches ${pattern}`)
    for (const file of files) writeFileSync(file, readFileSync(file, 'utf8').replace(pattern, replacement))
  }
}
