import { INSTALLED_SOURCE, type LocalReason, type ReasonText } from '../../action/local-reason.ts'
import { isSafeOptions } from '../../base/programs/safe-options.ts'

/** Ends the cause of a compile that any peer could take as an input tree: `--coverage needs the original files`. */
export const NEEDS_TREE = ' needs the original files'

/** The cause of `host-specific` if a specs file is unknown, or makes the compiler read further files. */
export const SELECTED_SPECS = 'a specs file that its options select'
/** The same for a call that names its compiler by a relative path. */
export const RELATIVE_COMPILER = 'the compiler’s relative path'

/** Matches the arguments that make a compiler report its times or its use of memory. */
export const REPORTS_COSTS = /(?:^|,)-(?:Q$|-?time\b|-statistics|f[\w-]*(?:time|mem|stat)-(?:report|trace)|fself-test)/

type Advice = Pick<ReasonText, 'remedy'> & Partial<Pick<ReasonText, 'why'>>

/** The words for a reason that fit one of its causes. Undefined if the general ones do. */
export function adviceForCause(reason: LocalReason, cause: string): Advice | undefined {
  if (cause.endsWith(NEEDS_TREE)) return ONLY_PREPROCESSED
  if (cause === INSTALLED_SOURCE) return NOT_INSTALLED
  const isOption = reason === 'extra-output' || reason === 'unknown-option'
  if (isOption && cause.split(' ').some((arg) => REPORTS_COSTS.test(arg))) return COST_REPORT
  const found = Object.values(CAUSE_ADVICE).find(
    ({ reason: own, causes }) => own === reason && (typeof causes === 'string' ? causes === cause : causes.test(cause)),
  )
  if (found !== undefined) return { remedy: found.remedy, ...(found.why && { why: found.why }) }
  const mayBeVouchedFor = reason === 'unknown-option' && isSafeOptions([cause]) && !cause.includes(';')
  return mayBeVouchedFor ? vouchingAdvice(cause) : undefined
}

/** For an option that `safe-options` can name. */
export function vouchingAdvice(option: string): Advice {
  const line = `safe-options = [${JSON.stringify(option)}]`
  return {
    remedy: `Linux machines observe such compiles, and distribute them if they can, except to workers with \`--no-run-unlisted-options\`. Otherwise, if the option reads and writes no further file, add this to config.toml on each machine and restart its node: \`${line}\``,
  }
}

/** For a cause that ends with `NEEDS_TREE`. */
export const ONLY_PREPROCESSED: Advice = {
  why: 'other machines could only take its preprocessed source',
  remedy:
    'Peers need the same compiler and a full sandbox; run `hg doctor` there. The source’s headers must also be known in advance.',
}

/** For `INSTALLED_SOURCE`. */
export const NOT_INSTALLED: Advice = {
  why: 'the other machines declined it',
  remedy: 'A source in a system directory is not sent. Install the same version of its package on the other machines.',
}

/** For an option that matches `REPORTS_COSTS`. */
export const COST_REPORT: Advice = {
  why: 'it reports the time or memory that it takes',
  remedy: 'Ask for that report only when you need it.',
}

interface CauseAdvice extends Advice {
  readonly reason: LocalReason
  /** An option with its value, or the name of a variable. */
  readonly causes: RegExp | string
}

/** The first that matches counts. The tests follow each piece by its name. */
export const CAUSE_ADVICE: Readonly<Record<string, CauseAdvice>> = {
  'native-cpu': {
    reason: 'host-specific',
    causes: /^-mcpu=native/,
    remedy: 'Name the processor, as in `-mcpu=cortex-a76`, instead of `native`.',
  },
  'native-tuning': {
    reason: 'host-specific',
    causes: /^-mtune=native/,
    remedy: 'Name the processor, or use `-mtune=generic`, instead of `native`.',
  },
  'native-architecture': {
    reason: 'host-specific',
    causes: /^-march=native/,
    remedy: 'Name the architecture, as in `-march=x86-64-v3`, instead of `native`.',
  },
  'external-assembler': {
    reason: 'host-specific',
    causes: /^-f?no-integrated-/,
    why: 'it runs an assembler that is not part of the compiler',
    remedy: 'Use clang’s integrated assembler if the sources allow it. For Linux, that is `LLVM_IAS=1`.',
  },
  'other-programs': {
    reason: 'host-specific',
    causes: /^-(?:[Bb]|wrapper)/,
    why: 'it may run programs that are not part of the compiler',
    remedy: 'Drop the option from compiles that do not need those programs, or use a compiler that finds them itself.',
  },
  'specs-option': {
    reason: 'host-specific',
    causes: /^--?specs/,
    remedy: 'Write the options that the specs file adds on the command line instead.',
  },
  // `--config=default` marks a call whose default configuration files could not be turned into options.
  'configuration-file': {
    reason: 'host-specific',
    causes: /^--config/,
    remedy: 'Write the options of clang’s configuration files on the command line instead.',
  },
  'selected-specs': {
    reason: 'host-specific',
    causes: SELECTED_SPECS,
    remedy:
      'The compiler’s `-v` shows the file. Move options that read or load further files from there to the command line.',
  },
  'relative-compiler': {
    reason: 'host-specific',
    causes: RELATIVE_COMPILER,
    remedy: 'Call the compiler by its name or its absolute path.',
  },
  'host-option': {
    reason: 'host-specific',
    causes: /^-/,
    remedy: 'Drop the option if you can.',
  },
  'long-variable': {
    reason: 'environment',
    causes: /^(?:CPATH|\w+_INCLUDE_PATH|LANG|LANGUAGE|LC_(?:ALL|CTYPE|MESSAGES)|GCC_COLORS|SOURCE_DATE_EPOCH)$/,
    why: 'an environment variable is too long to send',
    remedy: 'Shorten that variable.',
  },
  'hidden-directory': {
    reason: 'environment',
    causes: /^PWD=/,
    why: 'another machine cannot record this name for the working directory',
    remedy: 'Set PWD to the plain path of that directory, and use `-ffile-prefix-map` to hide it.',
  },
  'dotted-directory': {
    reason: 'environment',
    causes: 'PWD',
    why: 'the name of its working directory contains `.` or `..`',
    remedy: 'Set PWD to the plain path of that directory, or unset it.',
  },
  preload: {
    reason: 'environment',
    causes: /^(?:LD_PRELOAD|LD_AUDIT|DYLD_INSERT_LIBRARIES)\b/,
    why: 'a preloaded library may change what the compiler sees',
    remedy: 'Unset that variable for compiles that do not need the library.',
  },
  'library-path': {
    reason: 'environment',
    causes: 'LIBRARY_PATH',
    why: 'gcc would read a `specs` file from a directory in a variable',
    remedy: 'Remove that directory from LIBRARY_PATH, and give it to links with `-L`.',
  },
  'sdk-root': {
    reason: 'environment',
    causes: 'SDKROOT',
    remedy: 'Set SDKROOT to the absolute path of an SDK, or pass `-isysroot` to clang.',
  },
  'deployment-target': {
    reason: 'environment',
    causes: /_DEPLOYMENT_TARGET$/,
    remedy: 'Unset that variable, and name the version in `--target` instead.',
  },
  'xcode-choice': {
    reason: 'environment',
    causes: /^(?:DEVELOPER_DIR|TOOLCHAINS)$/,
    remedy: 'Unset that variable, and call the compiler by its full path.',
  },
  accelerator: {
    reason: 'several-architectures',
    causes: /^-(?:foffload|fopenmp-targets|Xopenmp-target|Xcuda|-offload|fsycl)/,
    why: 'it may also compile for an accelerator',
    remedy: 'Pass the option only to the sources that need it.',
  },
  'architecture-option': {
    reason: 'several-architectures',
    causes: /^-Xarch_/,
    remedy: 'Name each architecture with `-arch`, or pass the option without `-Xarch_`.',
  },
  // The cause is the error of a gcc or clang. Other compilers have none.
  'failed-identification': {
    reason: 'unknown-compiler',
    causes: /./,
    why: 'its compiler could not be identified',
    remedy: 'No action needed: the node tries again by itself.',
  },
  'dependency-options': {
    reason: 'unknown-option',
    causes: /^-(?:Wp,(?:.*,)?-)?M(?:M?D|[FGPQT])/,
    why: 'its dependency options do not clearly ask for one regular file',
    remedy: 'Ask for the dependency file once, with `-MD -MF FILE`.',
  },
  'response-quoting': {
    reason: 'response-file',
    causes: /^-/,
    why: 'an option may change how its response files are read',
    remedy: 'Write the arguments on the command line, or drop that option.',
  },
}
