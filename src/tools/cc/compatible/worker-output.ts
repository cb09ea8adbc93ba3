import { symbolNames } from '../../../toolchain/formats/object-formats.ts'

/**
 * What a compatible compiler's diagnostics mean for its object. Most `warnings` only arise because macros were expanded or the
 * vendor differs, and leave the object right. It is `doubtful` if the compiler may have ignored part of the source.
 */
export function diagnosticsVerdict(stderr: Uint8Array): 'silent' | 'warnings' | 'doubtful' {
  if (stderr.length === 0) return 'silent'
  const lines = Buffer.from(stderr).toString('latin1').split(/\r?\n/)
  return lines.every(isHarmless) ? 'warnings' : 'doubtful'
}

function isHarmless(line: string): boolean {
  if (line === '' || line.startsWith('In file included from ') || line.includes(' note: ')) return true
  const group = line.includes('warning: ') ? /\[-W([\w+#=-]+)\]$/.exec(line)?.[1] : undefined
  return group !== undefined && !DOUBTFUL.test(group)
}

/** Warnings that something was not understood, and those of the back end, which a syntax check does not repeat. */
const DOUBTFUL =
  /unknown|unsupported|ignored-(?!qualifiers)|-ignored|pragma|attribute|implicit-(?:function|int$)|backend|frame-larger|pass-failed|asm|atomic-alignment/

/**
 * Whether an object calls a builtin that its compiler does not know, such as one that only Apple has. In a system header,
 * clang silently takes that for an ordinary function, and the link would fail.
 */
export function callsUnknownBuiltin(object: Uint8Array): boolean {
  return symbolNames(object).some((names) => names.includes('__builtin_'))
}
