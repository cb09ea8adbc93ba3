// Loaded first by every Node program of a host with slow cores: shows it a whole machine instead of a CPU quota.
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import os from 'node:os'

const { cores, share, usageFile, clockRate } = JSON.parse(process.env.SIMULATED_CORES)
const { readFileSync } = fs
const core = { ...os.cpus()[0], model: `${share / cores} of a core` }
const TICK_MS = 10
const TIMER_MAX_MS = 2 ** 31 - 1

/** The first line of `/proc/stat`, for a machine that is fully busy when the host uses its whole share. */
function cpuTimes() {
  const busy = Math.round(((Number(readFileSync(usageFile, 'utf8')) / 1e6) * cores) / share / TICK_MS)
  const total = Math.round((os.uptime() * 1000 * cores) / TICK_MS)
  return `cpu  ${busy} 0 0 ${total - busy} 0 0 0 0 0 0\n`
}

os.availableParallelism = () => cores
os.cpus = () => Array.from({ length: cores }, () => core)
fs.readFileSync = (path, ...options) => {
  if (path === '/proc/stat') return cpuTimes()
  return path === '/proc/self/cgroup' ? '' : readFileSync(path, ...options)
}
syncBuiltinESMExports()

// Time passes as slowly as the cores work, so that they seem to have full speed. Dates stay real, as those of files do.
if (clockRate !== undefined) {
  const now = performance.now.bind(performance)
  const { setTimeout } = globalThis
  performance.now = () => now() * clockRate
  globalThis.setTimeout = (callback, ms = 0, ...args) =>
    setTimeout(callback, Math.min(ms / clockRate, TIMER_MAX_MS), ...args)
}
