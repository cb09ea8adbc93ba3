import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { LLVM_SWITCHES } from '../src/tools/cc/option-allowlist/llvm-switches.ts'
import { llvmSwitches, switchObserver } from './llvm-switches.ts'
import { wrappedNames } from './wrapped-names.ts'

// `node scripts/write-llvm-switches.ts /usr/bin/clang-99 ...` updates the list of what is allowed after `-mllvm`.
// Each new switch is observed once, with the first of these compilers that has it.

const LIST = join(import.meta.dirname, '../src/tools/cc/option-allowlist/llvm-switches.ts')
/** Compiles for GPUs stay local anyway. */
const FOR_GPUS = /amdg|r600|nvptx|nvvm|spi?r?v-|gpr-regalloc|wwm-/

const compilers = process.argv.slice(2).map((clang) => ({ clang, switches: llvmSwitches(clang) }))
const suspects = compilers.flatMap(({ switches }) => switches.filter(({ isSuspect }) => isSuspect))
const verdicts = new Map([...LLVM_SWITCHES].map((name) => [name, true]))
for (const { name } of suspects) verdicts.set(name, false)

const directory = mkdtempSync(join(tmpdir(), 'hg-llvm-'))
for (const { clang, switches } of compilers) {
  const isHarmless = switchObserver(clang, directory)
  assert.ok(isHarmless('vectorize-loops'), `${clang} cannot be observed`)
  for (const { name } of switches) {
    if (verdicts.has(name) || FOR_GPUS.test(name)) continue
    verdicts.set(name, isHarmless(name))
    if (!verdicts.get(name)) console.log(`${name}: fails, prints or has another effect`)
  }
}
rmSync(directory, { recursive: true })

const allowed = [...verdicts.keys()].filter((name) => verdicts.get(name)).sort()
writeFileSync(LIST, readFileSync(LIST, 'utf8').replace(/(?<= `\n)[^`]*/, wrappedNames(allowed)))
