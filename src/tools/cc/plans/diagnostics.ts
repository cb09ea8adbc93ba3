import { plainDiagnostics } from '../../../action/plain-diagnostics.ts'
import { disposable } from '../../../base/async/disposable.ts'
import type { DiagnosticsReader } from '../../../contract/action.ts'
import type { Call } from '../../../execution/calls/call.ts'
import { slotFor } from '../../../execution/calls/suspension.ts'
import { VERBATIM_READER } from '../../../execution/planning/delivery.ts'
import { Variables } from '../../../inputs/variables.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import type { CcComponents } from '../components.ts'
import { diagnosticsFormatFor, WITH_LINKS, withoutRecordedOptions } from '../diagnostics/choose-format.ts'
import { type Ask, knownColours, knownLocale, probeColours, probeLocale } from '../diagnostics/diagnostics-probe.ts'
import { DECIDES_LINKS, showsLinks, withLinks } from '../diagnostics/gcc-links.ts'
import { isEnglishLocale, localeByName, printsAlikeElsewhere } from '../diagnostics/message-locale.ts'
import { FAMILIES } from '../families/families.ts'
import type { QueriedCompile } from './concrete-call.ts'

/** Determines the diagnostics format that a call's terminal and locale require. */
export function readerOf(
  components: CcComponents,
  call: Call,
  toolchain: Toolchain,
  args: readonly string[],
): DiagnosticsReader {
  const { stderrIsTerminal } = call.hello
  const { env } = call
  const { queries } = components
  const messageLocale = knownLocale(queries, toolchain, env)
  const terminal = Variables.forTerminal(env)
  const colours = stderrIsTerminal && knownColours(queries, toolchain, terminal)
  const format = diagnosticsFormatFor({ toolchain, args, env: terminal, stderrIsTerminal, colours }, messageLocale)
  const { sure } = localeByName(env, toolchain)
  // A message catalogue could translate the comments that `-fverbose-asm` writes into the assembly.
  if (format === undefined || (!sure && args.includes('-fverbose-asm'))) return readerWithUnknownFormat(call)
  if (!FAMILIES[toolchain.family].diagnostics.dependsOnLocale) {
    // The format includes the terminal's width, so only the guess about colours is left to check.
    const isRight = async () =>
      (await probeColours(queries, toolchain, env, askLocally(components, call, 'stdout'))) === colours
    const shown = async (stderr: Uint8Array) =>
      stderr.length === 0 || !stderrIsTerminal || (await isRight()) ? stderr : undefined
    return { format, ownFormat: format, isCommon: async () => true, show: shown, showOwn: shown }
  }

  const hear = () => probeLocale(queries, toolchain, env, askLocally(components, call, 'stderr'))
  const isCommon = async (stderr: Uint8Array) =>
    sure ||
    ((isEnglishLocale(env) || !OF_OTHERS.test(Buffer.from(stderr).toString('latin1'))) &&
      (await hear())?.messageLocale === messageLocale)
  const show = async (stderr: Uint8Array) => {
    if (stderr.length === 0 || !stderrIsTerminal) return stderr
    if (columnsNeeded(Buffer.from(stderr).toString()) > (await columnsOf(call))) return undefined
    if (format.args.includes(WITH_LINKS)) return stderr
    if (!showsLinks(toolchain, env) || args.some((option) => DECIDES_LINKS.test(option))) return stderr
    const manual = env.has('GCC_URLS') ? undefined : (await hear())?.manual
    const linked = manual && withLinks(Buffer.from(stderr).toString('latin1'), manual)
    return linked === undefined ? undefined : Buffer.from(linked, 'latin1')
  }
  const ownFormat = withoutRecordedOptions(format, toolchain.family, args)
  const showOwn = ownFormat === format ? show : async (stderr: Uint8Array) => (stderr.length === 0 ? stderr : undefined)
  return { format, ownFormat, isCommon, show, showOwn }
}

/** Whether the options that clang chooses for a call's terminal are certain. If so, `readerOf` has them from now on. */
export async function confirmFormat(components: CcComponents, compile: QueriedCompile): Promise<boolean> {
  const { call, toolchain, invocation } = compile
  if (!call.hello.stderrIsTerminal) return true
  const colours = await probeColours(components.queries, toolchain, call.env, askLocally(components, call, 'stdout'))
  return colours !== undefined && readerOf(components, call, toolchain, invocation.args).format !== undefined
}

/** The fallback when the format cannot be determined: the compiler's diagnostics are passed on unchanged. */
export function readerWithUnknownFormat({ hello: { stderrIsTerminal }, env }: Call): DiagnosticsReader {
  const isCommon = async () => printsAlikeElsewhere({ stderrIsTerminal, env })
  return { ...VERBATIM_READER, format: undefined, ownFormat: undefined, isCommon }
}

/** Messages from the assembler and the C library, which have their own translation catalogues. */
const OF_OTHERS = /Assembler messages:|No such file or directory/

/** Probes the compiler as a child of the call's launcher, so that it sees the call's environment. */
function askLocally({ lightSlots }: CcComponents, { launcher }: Call, answerOn: 'stdout' | 'stderr'): Ask {
  const streams =
    answerOn === 'stdout'
      ? ({ stdout: 'send', stderr: 'inherit' } as const)
      : ({ stdout: 'discard', stderr: 'send' } as const)
  return async (args, env) => {
    if (launcher === undefined) return undefined
    const slot = await slotFor(launcher, lightSlots)
    using _slot = disposable(() => slot.release())
    const argv = [launcher.hello.compiler, ...args]
    const child = await launcher.run({ argv, env, ...streams, maxBytes: ANSWER_MAX_BYTES })
    return child?.exitCode === 0 ? Buffer.from(child[answerOn]).toString() : undefined
  }
}

/** The terminal width that gcc would use. Oddly, gcc measures the terminal on its stdin. */
async function columnsOf({ launcher, env }: Call): Promise<number> {
  const given = Number.parseInt(env.get('COLUMNS') ?? '', 10)
  if (given > 0) return given
  const argv = ['stty', 'size']
  const child = await launcher?.run({ argv, stdout: 'send', stderr: 'discard', maxBytes: ANSWER_MAX_BYTES })
  if (child === undefined) return 0 // The width is unknown.
  const columns = Number(Buffer.from(child.stdout).toString().split(' ')[1])
  return columns > 0 ? columns : Number.POSITIVE_INFINITY
}

/** A probe prints only a few lines. */
const ANSWER_MAX_BYTES = 65_536

/**
 * The minimum terminal width at which gcc prints source lines as it does without a terminal. On a narrower one, gcc
 * cuts off the start of a long line whose caret is near or beyond the right edge.
 */
function columnsNeeded(diagnostics: string): number {
  const lines = plainDiagnostics(diagnostics).split('\n')
  const shown = lines.filter((line) => line.startsWith(' '))
  const longest = Math.max(0, ...shown.map(widthAtMost))
  const caret = Math.max(0, ...shown.map((line) => line.lastIndexOf('^') + 1))
  return caret === 0 ? 0 : Math.min(longest, caret + CARET_MARGIN) + EDGE
}

/** Some characters take two columns. */
function widthAtMost(line: string): number {
  let width = 0
  for (const character of line) width += character < '\x7f' ? 1 : 2
  return width
}

/** The columns that gcc keeps free after the caret. */
const CARET_MARGIN = 10
/** gcc never uses the last column. */
const EDGE = 1
