import { realpath } from 'node:fs/promises'
import { resolve } from 'node:path'
import { prerequisites } from '../../src/action/make-rule.ts'
import type { CompileInvocation } from '../../src/tools/cc/calls/invocation.ts'
import { runCommand } from '../lab/command.ts'

/** Longest any compiler may think about one file's headers. */
const QUESTION_MAX_MS = 60_000

/** The files that `-M` says a compile reads, links followed; undefined where the compiler refuses the source. */
export async function listedFiles(
  compiler: string,
  { options, source, language }: Pick<CompileInvocation, 'options' | 'source' | 'language'>,
  cwd: string,
): Promise<readonly string[] | undefined> {
  const args = options.flatMap((option) => option.args)
  const argv = [compiler, ...args, '-w', '-M', '-x', language, source]
  const result = await runCommand(argv, { cwd, timeoutMs: QUESTION_MAX_MS })
  if (result.exitCode !== 0) return undefined
  return Promise.all(prerequisites(result.stdout).map((path) => realpath(resolve(cwd, path))))
}
