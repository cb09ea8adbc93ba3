import type { CompileInvocation } from '../calls/invocation.ts'
import type { DriverCall, Drivers } from '../toolchain/drivers.ts'
import { compileOptions } from './options.ts'

/** What the client's driver decides for a compile, in a form that other vendors' builds of it understand. */
export interface DriverDefaults {
  /** The target, with its deployment version. */
  readonly triple: string
  /** Driver options that reproduce the decisions. The user's own options follow them. */
  readonly args: readonly string[]
}

interface DriverQuery extends DriverCall {
  readonly invocation: Pick<CompileInvocation, 'options' | 'language' | 'environment' | 'confirmedBy'>
}

/** Options that vary from file to file, and change no default. */
const IRRELEVANT = /^-(?:W|f[\w-]+-prefix-map=|f[\w-]+-compilation-dir|frandom-seed=)/

export interface DriverQueries {
  /** Undefined if the driver does not answer, or compatible compilers cannot serve its target. */
  defaults(query: DriverQuery): Promise<DriverDefaults | undefined>
}

/** Asks the client's driver what it decides for a compile, once per set of options. */
export function driverQueries(drivers: Drivers): DriverQueries {
  return {
    defaults(query) {
      const { language, environment, confirmedBy } = query.invocation
      const options = compileOptions(query.invocation).filter(([name = '']) => !IRRELEVANT.test(name))
      const endingIn = (...last: string[]) => [...options.flat(), '-x', language, '-', ...last]
      const [args, variables] = [endingIn('-###', '-c'), environment?.variables]
      const question = { kind: 'defaults', dependsOn: 'installation', args, variables } as const
      return drivers.ask({ ...query, confirmedBy }, question, async ({ exitCode, commands }, runAgain) => {
        const [cc1, other] = commands.filter((command) => command.includes('-cc1'))
        if (exitCode !== 0 || cc1 === undefined || other !== undefined) return undefined
        const macros = await runAgain(endingIn('-dM', '-E'))
        return macros?.exitCode === 0 ? driverDefaults(cc1, macros.stdout) : undefined
      })
    },
  }
}

/**
 * Translates the client's `-cc1` command and predefined macros (`-dM`) into driver options. Those are the same for all
 * vendors, unlike `-cc1` options and feature names. Undefined for a target whose defaults are not all known.
 */
export function driverDefaults(cc1: readonly string[], macroText: string): DriverDefaults | undefined {
  const macros = new Map([...macroText.matchAll(/^#define (\w+) (.*?)\r?$/gm)].map(([, name, text]) => [name, text]))
  const answer: DriverAnswer = {
    has: (arg) => cc1.includes(arg),
    after: (name) => cc1.findLast((_, at) => cc1[at - 1] === name),
    joined: (name) => cc1.findLast((arg) => arg.startsWith(name))?.slice(name.length),
    macro: (name) => Number.parseInt(macros.get(name) ?? '0', 10),
  }
  const triple = answer.after('-triple') ?? ''
  const cpuOption = CPU_OPTIONS.find(([architecture]) => architecture.test(triple))?.[1]
  const cpu = answer.after('-target-cpu')
  const standard = standardOf(answer)
  if (cpuOption === undefined || cpu === undefined || standard === undefined) return undefined
  const args = [
    // Naming the generic CPU would enable features that it lacks by default.
    ...(cpu === 'generic' ? [] : [`${cpuOption}${cpu}`]),
    `-std=${standard}`,
    ...(triple.includes('-windows') ? [] : [relocationModel(answer)]),
    ...SETTINGS.flatMap((setting) => setting(answer)),
    ...SWITCHES.flatMap(([arg, present, absent]) => (answer.has(arg) ? present : absent) ?? []),
    ...cc1.filter((arg) => SAME_SPELLING.test(arg)),
  ]
  return { triple, args }
}

interface DriverAnswer {
  has(arg: string): boolean
  /** The value that follows an option. */
  after(name: string): string | undefined
  /** The value that is joined to an option. */
  joined(name: string): string | undefined
  /** A predefined macro's number, or 0. */
  macro(name: string): number
}

/** Architectures on which the CPU and the user's options determine all features. arm64e is not one: its ABI is unstable. */
const CPU_OPTIONS: readonly (readonly [architecture: RegExp, option: string])[] = [
  [/^(?:x86_64|i[3-6]86)-/, '-march='],
  [/^(?:aarch64|arm64)-/, '-mcpu='],
]

/** A `-cc1` option, and the driver's options for when it is present and absent. */
const SWITCHES: readonly (readonly [arg: string, present: string | undefined, absent?: string])[] = [
  ['-fno-signed-char', '-funsigned-char', '-fsigned-char'],
  ['-fcommon', '-fcommon', '-fno-common'],
  ['-fblocks', '-fblocks', '-fno-blocks'],
  ['-fmath-errno', '-fmath-errno', '-fno-math-errno'],
  ['-faddrsig', '-faddrsig', '-fno-addrsig'],
  ['-fexceptions', '-fexceptions', '-fno-exceptions'],
  ['-relaxed-aliasing', '-fno-strict-aliasing'],
  ['-no-pointer-tbaa', '-fno-pointer-tbaa'],
  ['-fregister-global-dtors-with-atexit', '-fregister-global-dtors-with-atexit'],
]

/** Options that the driver passes on unchanged. Apple's turns some optimizations and warnings off. */
const SAME_SPELLING =
  /^-(?:W(?:no-|error=)[\w+-]+$|f(?:no-strict-return|no-assume-unique-vtables|wrapv|wrapv-pointer|stack-clash-protection|emulated-tls|ms-extensions|ms-compatibility|delayed-template-parsing|no-rtti|no-use-cxa-atexit|no-use-init-array|no-plt|function-sections|data-sections|visibility-inlines-hidden-static-local-var)$|f(?:cf-protection|max-type-align|ms-compatibility-version|trivial-auto-var-init)=|mbranch-protection=)/

const STACK_PROTECTORS = [
  '-fno-stack-protector',
  '-fstack-protector',
  '-fstack-protector-strong',
  '-fstack-protector-all',
]

const SETTINGS: readonly ((answer: DriverAnswer) => readonly string[])[] = [
  ({ after }) => withValue('-mtune=', after('-tune-cpu')),
  ({ after }) => [STACK_PROTECTORS[Number(after('-stack-protector') ?? 0)] ?? '-fstack-protector-all'],
  ({ after }) => withValue('--param=ssp-buffer-size=', after('-stack-protector-buffer-size')),
  ({ joined }) => withValue('-fdebug-default-version=', joined('-dwarf-version=')),
  ({ joined }) => [`-fgnuc-version=${joined('-fgnuc-version=') ?? 0}`],
  ({ joined }) => [`-ffp-contract=${joined('-ffp-contract=') ?? 'off'}`],
  ({ joined }) => {
    const kept = joined('-mframe-pointer=')
    if (kept === 'none') return ['-fomit-frame-pointer']
    return ['-fno-omit-frame-pointer', kept === 'all' ? '-mno-omit-leaf-frame-pointer' : '-momit-leaf-frame-pointer']
  },
  ({ has, joined }) => {
    const level = has('-munwind-tables') ? '2' : joined('-funwind-tables=')
    if (level === '2') return ['-fasynchronous-unwind-tables']
    return ['-fno-asynchronous-unwind-tables', level === '1' ? '-funwind-tables' : '-fno-unwind-tables']
  },
  // This default depends on the runtime library that is installed.
  ({ has, after }) => {
    if (!after('-triple')?.startsWith('aarch64-')) return []
    return [has('+outline-atomics') ? '-moutline-atomics' : '-mno-outline-atomics']
  },
  ({ macro }) => {
    if (macro('__cplusplus') === 0) return []
    return [macro('__cpp_sized_deallocation') > 0 ? '-fsized-deallocation' : '-fno-sized-deallocation']
  },
]

function withValue(option: string, value: string | undefined): readonly string[] {
  return value === undefined ? [] : [option + value]
}

function relocationModel({ has, after }: DriverAnswer): string {
  const level = after('-pic-level')
  if (level === undefined) return '-fno-pic'
  const option = has('-pic-is-pie') ? 'pie' : 'pic'
  return `-f${level === '2' ? option.toUpperCase() : option}`
}

/** The default standard is not on the command line, and differs: Apple's clang 15 compiles C++98. */
function standardOf({ joined, macro }: DriverAnswer): string | undefined {
  const named = joined('-std=')
  if (named !== undefined) return named
  return macro('__cplusplus') > 0 ? CXX_STANDARDS[macro('__cplusplus')] : C_STANDARDS[macro('__STDC_VERSION__')]
}

const C_STANDARDS: Readonly<Record<number, string>> = {
  199901: 'gnu99',
  201112: 'gnu11',
  201710: 'gnu17',
  202311: 'gnu2x',
}
const CXX_STANDARDS: Readonly<Record<number, string>> = {
  199711: 'gnu++98',
  201103: 'gnu++11',
  201402: 'gnu++14',
  201703: 'gnu++17',
  202002: 'gnu++20',
}
