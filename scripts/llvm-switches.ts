import { spawnSync } from 'node:child_process'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseLog } from '../src/observer/observer-log.ts'
import { llvmHelp } from './compiler-options.ts'

/** A switch of LLVM, such as `enable-ipra`, or an enumeration with one of its values, such as `regalloc=fast`. */
export interface LlvmSwitch {
  readonly name: string
  /** Whether its name or its help suggests that it does more than choose how code is generated. */
  readonly isSuspect: boolean
}

/** The switches and enumerations that clang takes after `-mllvm`. */
export function llvmSwitches(clang: string): readonly LlvmSwitch[] {
  const entries = llvmHelp(clang).matchAll(/^ +--([\w-]+)(=<value>)? +- (.*(?:\n {8,}.*)*)((?:\n {4}=.*)*)/gm)
  return [...entries].flatMap(([, option = '', hasValue, says = '', listed = '']) => {
    const values = [...listed.matchAll(/^ +(=[\w-]+) (.*)/gm)].map(([, value = '', means = '']) => ({ value, means }))
    return (hasValue ? values : [{ value: '', means: '' }]).map(({ value, means }) => ({
      name: option + value,
      isSuspect: SUSPECT.test(`${option}${value} ${says} ${means}`),
    }))
  })
}

/** One observed compile cannot reach every pass, so these words exclude a switch whatever that compile shows. */
const SUSPECT = new RegExp(
  `print dump debug dbg \\bdot\\b view trac(?:e|ing) remark bisect verif \\blog \\bstats?\\b statistic \\bfiles?\\b filename
  timer timing \\btime- report display show help ^version json yaml import export random seed shuffle crash abort \\btest
  stress profil pgo memprof graph interactive \\bpaths?\\b director \\bwrite\\b \\bsave\\b output std(?:out|err) colou?r\\b
  \\bthreads\\b summary replay advisor \\bml- ir2vec codegen-data symboliz track-memory verbose \\bhost\\b native plugin`
    .split(/\s+/)
    .join('|'),
  'i',
)

/** Returns a test for whether a compile with a switch succeeds silently, and asks nothing new of the system. Linux only. */
export function switchObserver(clang: string, directory: string): (name: string) => boolean {
  const log = join(directory, 'log')
  writeFileSync(join(directory, 'a.c'), SOURCE)
  const observe = (target: string, options: readonly string[]) => {
    for (const file of [log, join(directory, 'a.o')]) rmSync(file, { force: true })
    const compile = [clang, `--target=${target}`, ...COMPILE, ...options]
    const { status, stdout, stderr } = spawnSync(OBSERVER, [log, '', ...compile], { cwd: directory, timeout: 60_000 })
    if (status !== 0 || stdout.length + stderr.length > 0) return undefined
    const { accesses, isComplete } = parseLog(readFileSync(log), directory)
    return isComplete ? accesses.map(({ kind, path }) => `${kind} ${path}`) : undefined
  }
  const usual = new Map<string, ReadonlySet<string>>()
  return (name) => {
    const [, target = 'x86_64-linux-gnu'] = Object.entries(TARGETS).find(([word]) => name.includes(`${word}-`)) ?? []
    const known = usual.get(target) ?? new Set(observe(target, []))
    usual.set(target, known)
    return observe(target, ['-mllvm', `-${name}`])?.every((access) => known.has(access)) === true
  }
}

const OBSERVER = join(import.meta.dirname, '../dist/observe')
const COMPILE = '-O2 -g -fno-temp-file -fno-crash-diagnostics -c a.c'.split(' ')
const SOURCE = `int other(int);
static int pick(int n) { switch (n) { case 1: return 7; case 2: return other(n); default: return n / 3; } }
int sum(int *p, int n) { int s = 0; for (int i = 0; i < n; i++) s += p[i]; return pick(s); }
`

/** The target on which a switch has an effect, by a word in its name. */
const TARGETS: Readonly<Record<string, string>> = {
  aarch64: 'aarch64-linux-gnu',
  arm: 'armv7a-none-eabi',
  bpf: 'bpf',
  hexagon: 'hexagon',
  loongarch: 'loongarch64-linux-gnu',
  mips: 'mips-linux-gnu',
  ppc: 'powerpc64le-linux-gnu',
  riscv: 'riscv64-linux-gnu',
  systemz: 's390x-linux-gnu',
  wasm: 'wasm32',
}
