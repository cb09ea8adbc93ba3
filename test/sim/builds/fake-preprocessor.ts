import type { RunInNode } from '../../../src/execution/serving/run-in-node.ts'

/** The text that it makes of a source. */
export const textOf = (source: string) => Buffer.from(`# 1 "${source}"\n`)

export interface FakePreprocessorInit {
  /** Takes the time of starting a process, or of one source. */
  readonly work: (source: string | undefined, signal: AbortSignal) => Promise<number>
  /** What a source gets in a group. */
  readonly inGroup?: (source: string) => { readonly text?: Buffer; readonly diagnostics?: string }
}

/** Imitates `clang -E` for one source, its `-###`, and its frontend for several sources. */
export function fakePreprocessor({ work, inGroup }: FakePreprocessorInit): RunInNode {
  return async (argv, { onOutput }, signal) => {
    const silent = { exitCode: 0, signal: undefined, stdout: Buffer.of(), stderr: Buffer.of(), overflowed: false }
    const [last = '', target] = [argv.at(-1), argv[argv.indexOf('-MT') + 1]]
    let cpuMs = await work(undefined, signal)
    if (argv.includes('-###'))
      return { ...silent, cpuMs, stderr: Buffer.from(` "clang" "-cc1" "-E" "-MT" "${target}" "${last}"\n`) }
    if (onOutput === undefined) return { ...silent, cpuMs: cpuMs + (await work(last, signal)), stdout: textOf(last) }
    for (const [at, source] of argv.slice(argv.indexOf('/dev/stderr') + 1).entries()) {
      if (signal.aborted) return undefined
      cpuMs += await work(source, signal)
      const { text = textOf(source), diagnostics = '' } = inGroup?.(source) ?? {}
      onOutput('stdout', Buffer.from(text + `${target}: ${source}\n`.repeat(at + 1)))
      onOutput('stderr', Buffer.from(`${diagnostics}digraph "dependencies" {\n}\n`))
    }
    return { ...silent, cpuMs }
  }
}
