import { inFolder, isDevice, NULL_DEVICE } from '../../../base/paths/file-name.ts'
import type { Call } from '../../../execution/calls/call.ts'
import { unnoted } from '../../../inputs/dependencies.ts'
import { disk } from '../../../inputs/reads.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import { compilesCxx } from '../calls/call-target.ts'
import { parseCommandLine } from '../calls/command-line.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import type { FileReader } from '../calls/local-files.ts'
import { parseInvocation } from '../calls/parse-invocation.ts'
import { expandResponseFiles } from '../calls/response-file.ts'
import { unlistedAmong } from '../calls/unlisted-options.ts'
import { type Drivers, dryRunOf } from '../toolchain/drivers.ts'
import { observedLocally } from './observable-options.ts'

/** The words of gcc and of clang. */
const LACKS_VALUE = /error: (?:missing .* (?:to|after) |argument to .* is missing)/

/**
 * Finds the source and the outputs of a compile whose options need not be listed. A mistake costs only the cache, because
 * the observer sees what is really read and written.
 */
export async function parseObserved(
  { files, drivers }: { readonly files: FileReader; readonly drivers: Pick<Drivers, 'run'> },
  { hello, env }: Call,
  toolchain: Toolchain,
): Promise<CompileInvocation | undefined> {
  const call = { ...hello, family: toolchain.family, toolchain, env }
  const args = expandResponseFiles(hello.args, hello.cwd, files)
  // Outputs come and go between builds. A record has its own checks for them, and for the inputs.
  const typeOf = (name: string) => unnoted(() => disk.typeOf(inFolder(hello.cwd, name)))
  // A dry run would take a pipe's contents from the compile.
  const isPipe = (name: string) =>
    /^[^-]/.test(name) && name !== NULL_DEVICE && (isDevice(name) || typeOf(name) === 'other')
  if (typeof args === 'string' || args.some((arg) => !/^-[DI]/.test(arg) && arg.split(/[=,@]/).some(isPipe)))
    return undefined
  let parsed = parseInvocation({ ...call, tolerance: observedLocally() }, files)
  if (parsed.kind === 'local' && parsed.reason === 'several-sources') {
    // What looks like another input may be an option's value. The driver misses it if that option comes last.
    const withValues: string[] = []
    const { options } = parseCommandLine(call.family, args, compilesCxx(call), observedLocally())
    for (const {
      args: [name = '', value],
    } of unlistedAmong(options)) {
      if (value !== undefined || args[args.indexOf(name) + 1]?.startsWith('-') !== false) continue
      const run = await drivers.run(call, { args: [...dryRunOf([], 'c'), name] })
      if (LACKS_VALUE.test(run?.diagnostics ?? '')) withValues.push(name)
    }
    parsed = parseInvocation({ ...call, tolerance: observedLocally(withValues) }, files)
  }
  return parsed.kind === 'compile' && parsed.mode !== 'link' ? parsed : undefined
}
