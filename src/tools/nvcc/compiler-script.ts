import { disk } from '../../inputs/reads.ts'
import { findInPath } from '../../toolchain/toolchain-driver.ts'

// Debian's toolkit puts scripts named gcc and g++ first in nvcc's PATH. They start the newest supported version.

const SCRIPT_MAX_BYTES = 8192
const TEST = String.raw`([\w+.-]+) --version >/dev/null 2>&1; then\n`
const CHOICE = String.raw`prog=([\w+.-]+)\n`
const FAILURE = String.raw`(?:echo "[^"\n]*" >&2\n)*exit 1\n`
const BRANCH = `if ${TEST}(?:${CHOICE}|${FAILURE})`
const SCRIPT = new RegExp(String.raw`^prog=false\n${BRANCH}(?:el${BRANCH})*else\n${FAILURE}fi\nexec \$prog "\$@"$`)

/** The compiler that such a script starts if the program `tested` works. Undefined for any other file. */
export function chosenByScript(
  path: string,
  directories: readonly string[],
): { readonly tested: string; readonly compiler: string } | undefined {
  const text = disk.head(path, SCRIPT_MAX_BYTES).toString('latin1')
  if (!text.startsWith('#!/bin/sh\n') || text.length >= SCRIPT_MAX_BYTES) return undefined
  const lines = text.split('\n').map((line) => line.trim())
  const code = lines.filter((line) => line !== '' && !line.startsWith('#')).join('\n')
  if (!SCRIPT.test(code)) return undefined
  for (const [, name = '', choice] of code.matchAll(new RegExp(BRANCH, 'g'))) {
    const tested = findInPath(name, directories)
    if (tested === undefined) continue
    const compiler = choice && findInPath(choice, directories)
    return compiler ? { tested, compiler } : undefined
  }
  return undefined
}
