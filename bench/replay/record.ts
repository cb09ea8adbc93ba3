/** Compiles a sample of LLVM for real, and rewrites llvm-recorded.json. Usage: node bench/replay/record.ts [CPU_SECONDS] */
import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { mustRun } from '../../test/lab/command.ts'
import type { Recorded } from './cost-model.ts'
import { sampledSources } from './sources.ts'

const COMPILE_MAX_MS = 3_600_000

let remainingMs = 1000 * Number(process.argv[2] ?? 360)
const folder = mkdtempSync(join(tmpdir(), 'hg-record-'))
const recorded: Recorded[] = []
for await (const { name, file, flags, sourceBytes, inputBytes } of sampledSources('llvm', Number.POSITIVE_INFINITY)) {
  const [preprocessMs, preprocessedBytes] = await timeAndSize(`g++ ${flags} -E ${file}`)
  const [compileMs, objectBytes] = await timeAndSize(`g++ ${flags} -c ${file}`)
  recorded.push({ name, sourceBytes, inputBytes, compileMs, objectBytes, preprocessMs, preprocessedBytes })
  writeFileSync(join(import.meta.dirname, 'llvm-recorded.json'), `${JSON.stringify(recorded, undefined, 2)}\n`)
  remainingMs -= preprocessMs + compileMs
  if (remainingMs <= 0) break
}
rmSync(folder, { recursive: true })

async function timeAndSize(command: string): Promise<readonly [cpuMs: number, bytes: number]> {
  const script = `LC_ALL=C TIMEFORMAT='%U %S'; { time nice -n 19 ${command} -o output 2>/dev/null; } 2>&1`
  const times = await mustRun(['bash', '-c', script], { cwd: folder, timeoutMs: COMPILE_MAX_MS })
  const [user = 0, system = 0] = times.split(' ').map(Number)
  return [Math.round(1000 * (user + system)), statSync(join(folder, 'output')).size]
}
