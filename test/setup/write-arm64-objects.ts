import { spawnSync } from 'node:child_process'
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  askVersions,
  bringLua,
  COMPILERS,
  type Compiler,
  makeLua,
  type NativeObjects,
  objectsMade,
  RECORD,
} from '../lan/builds/lua-on-arm64.ts'
import { installDebianMachines, onDebian } from './debian-machines.ts'

// Builds lua on an emulated arm64 machine by its own compilers, and records what they make: tests hold against it what a mesh makes.

if (!installDebianMachines()) process.exit(1)
const record: Partial<Record<Compiler, NativeObjects>> = {}
for (const compiler of COMPILERS) record[compiler] = await built(compiler)
writeFileSync(RECORD, `${JSON.stringify(record, undefined, 2)}\n`)

async function built(compiler: Compiler): Promise<NativeObjects> {
  const home = realpathSync(mkdtempSync(join(tmpdir(), 'hg-arm64-')))
  try {
    await bringLua(home)
    const versions = said(home, askVersions(compiler)).trim().split('\n')
    said(home, makeLua(compiler))
    return { versions, digests: objectsMade(home) }
  } finally {
    rmSync(home, { recursive: true, force: true })
  }
}

function said(home: string, line: string): string {
  const [program = '', ...args] = onDebian('arm64', ['sh', '-c', line], { home, program: home })
  const { status, stdout } = spawnSync(program, args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] })
  if (status !== 0) throw new Error(`this failed on the arm64 machine: ${line}`)
  return stdout
}
