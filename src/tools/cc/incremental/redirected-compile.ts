import { readFileSync, rmSync } from 'node:fs'
import type { DiagnosticsFormat } from '../../../action/diagnostic-format.ts'
import { ifThere } from '../../../base/files/if-there.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import { TIME_ERROR } from '../calls/time-macros.ts'
import { redirected } from '../plans/comparison.ts'

/** A compile that writes to temporary files, so that nothing reaches the build before it has been checked. */
export interface RedirectedCompile {
  readonly argv: readonly string[]
  readonly cwd: string
  readonly source: string
  /** How the paths of its files begin. */
  readonly prefix: string
}

export interface CompileRun {
  readonly exitCode: number
  readonly stderr: Buffer
  readonly cpuMs: number
  readonly object: Buffer | undefined
  /** The dependency file, which is written even if the call asks for none. */
  readonly rule: Buffer | undefined
}

export interface RedirectedCall {
  readonly compiler: string
  readonly cwd: string
  readonly invocation: CompileInvocation
  readonly format: DiagnosticsFormat
}

/** It fails if it expands a time macro, and a crash leaves no report behind. */
export function redirectedCompile(
  { compiler, cwd, invocation, format }: RedirectedCall,
  prefix: string,
): RedirectedCompile {
  const inputList = invocation.dependency === undefined ? `${prefix}.d` : undefined
  const { args } = redirected(invocation, prefix, inputList, { args: [TIME_ERROR], variables: [] })
  const argv = [compiler, ...format.args, ...args, '-fno-crash-diagnostics']
  return { argv, cwd, source: invocation.source, prefix }
}

/** Reads and removes what a run has written. */
export function takeOutputs({ prefix }: RedirectedCompile): Pick<CompileRun, 'object' | 'rule'> {
  const take = (path: string) => {
    const bytes = ifThere(() => readFileSync(path))
    ifThere(() => rmSync(path))
    return bytes
  }
  return { object: take(`${prefix}.o`), rule: take(`${prefix}.d`) }
}

/** Whether a run has ended with an object or with errors in the source, and not by a crash or for lack of memory or space. */
export function isComplete({ exitCode, stderr, object, rule }: CompileRun, { prefix }: RedirectedCompile): boolean {
  if (rule === undefined || stderr.includes(prefix)) return false
  return exitCode === 0 ? object !== undefined : exitCode === 1 && ERROR_COUNT.test(stderr.toString('latin1'))
}

const ERROR_COUNT = /\d+ errors? generated\.\n$/
