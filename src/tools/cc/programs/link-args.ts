import type { ClassifiedOption } from '../calls/invocation.ts'

/**
 * The first link option that is unsafe to run on a peer because it names a file, loads a plugin, selects an arbitrary
 * linker or is unknown. Undefined if all are safe.
 */
export function unsafeLinkOption(options: readonly Pick<ClassifiedOption, 'args' | 'stage'>[]): string | undefined {
  return options.find(({ args, stage }) => stage === 'link' && !isHarmless(args))?.args.join(' ')
}

function isHarmless(args: readonly string[]): boolean {
  const [name = '', value = ''] = args
  if (name === '-Xlinker') return HARMLESS.test(value)
  if (name === '-z') return isPlain(value)
  if (name.startsWith('-Wl,')) return areHarmless(name.slice('-Wl,'.length).split(','))
  if (name.startsWith('-fuse-ld=')) return /^-fuse-ld=(?:bfd|gold|lld|mold)$/.test(name)
  return !name.startsWith('-T')
}

/** Checks arguments that the driver passes straight to the linker. */
function areHarmless(args: readonly string[]): boolean {
  for (let at = 0; at < args.length; at += 1) {
    const arg = args[at] ?? ''
    if (VALUED.has(arg)) {
      at += 1
      if (!isPlain(args[at])) return false
    } else if (!HARMLESS.test(arg)) return false
  }
  return true
}

/** Linker options whose value is the next argument and is not a file to open. */
const VALUED: ReadonlySet<string> = new Set(['-z', '-soname', '-h', '-rpath', '--rpath', '-u', '-e', '-m', '--entry'])

const HARMLESS = new RegExp(
  `^(?:${[
    '--?(?:no-)?(?:as-needed|whole-archive|gc-sections|undefined|allow-shlib-undefined|copy-dt-needed-entries)',
    '--?(?:start-group|end-group|push-state|pop-state|strip-all|strip-debug|export-dynamic|relax|no-relax|eh-frame-hdr)',
    '--?(?:enable-new-dtags|disable-new-dtags|fatal-warnings|no-fatal-warnings|no-warn-mismatch|warn-common)',
    '--?(?:build-id|hash-style|soname|rpath|sort-common|sort-section|icf|defsym|compress-debug-sections)(?:=[\\w.,:$/{}+-]*)?',
    '-z[\\w=-]+',
    '-B(?:static|dynamic|symbolic|symbolic-functions)',
    '-O\\d?',
    '-[sSxXE()]',
    '--?(?:subsystem|stack|large-address-aware|dynamicbase|nxcompat)(?:[=,][\\w.]+)?',
  ].join('|')})$`,
)

function isPlain(value: string | undefined): boolean {
  return value !== undefined && /^[\w.$/{}=+-]+$/.test(value)
}
