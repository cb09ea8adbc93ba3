import { shellWords } from './shell-words.ts'

/** What `nvcc --dryrun` says about a set of options. It only tells what nvcc will read; its commands are never run. */
export interface DryRun {
  /** The variables that nvcc sets for its programs. */
  readonly variables: ReadonlyMap<string, string>
  /** As the shell will look it up. */
  readonly hostCompiler: string
  /** The host compiler's options for each run of the preprocessor: one for the host, and one for each architecture. */
  readonly preprocessing: readonly (readonly string[])[]
  /** Its options for the generated host code. */
  readonly compiling: readonly string[]
  /** The architecture of each image of device code in the object, such as 86. */
  readonly images: readonly number[]
}

/** The names that a dry run is given, so that its answer holds for every source. */
export const PLACEHOLDERS = { source: 'hybridgrid-source.cu', output: 'hybridgrid-output.o' } as const

const STEP_PREFIX = '#$ '
/** The steps that read only the files of earlier steps. Their programs are part of the toolkit's identity. */
const OF_TOOLKIT = /^(?:cudafe\+\+|cicc|"\$CICC_PATH\/cicc"|ptxas|fatbinary|rm) /

/** With `--threads`, nvcc collects the messages of each step in temporary files. */
const REDIRECTION = / > [\w/.+-]+_stdout 2>[\w/.+-]+_stderr$/
/** The variables with which a profile adds options to one of nvcc's programs. */
const OF_PROGRAM = /^(?!NVCC_).*_FLAGS$/
/** An argument of fatbinary, in its newer and its older form. */
const IMAGE = /--image\d*=(?:kind=\w+,sm=|profile=[a-z]+_)(\d+)/g

/** Undefined if any step is not understood, because that might read anything. */
export function parseDryRun(printed: string): DryRun | undefined {
  const variables = new Map<string, string>()
  const compilers = new Set<string>()
  const preprocessing: (readonly string[])[] = []
  const compiling: (readonly string[])[] = []
  const images: number[] = []
  for (const line of printed.split('\n')) {
    if (line === '' || line.startsWith('nvcc warning ')) continue
    if (!line.startsWith(STEP_PREFIX)) return undefined
    const step = line.slice(STEP_PREFIX.length).replace(REDIRECTION, '')
    const [, name, value = ''] = /^(\w+)=(.*)$/s.exec(step) ?? []
    if (name !== undefined) variables.set(name, value)
    if (step.startsWith('fatbinary ')) images.push(...Array.from(step.matchAll(IMAGE), ([, number]) => Number(number)))
    if (name !== undefined || OF_TOOLKIT.test(step)) continue
    const [compiler = '', ...args] = shellWords(step) ?? []
    const [input, flag, output] = args.slice(-3)
    const preprocesses = input === PLACEHOLDERS.source
    const mode = args.indexOf(preprocesses ? '-E' : '-c')
    if (flag !== '-o' || mode < 0 || preprocesses === (output === PLACEHOLDERS.output)) return undefined
    const steps = preprocesses ? preprocessing : compiling
    steps.push(args.slice(0, -3).toSpliced(mode, 1))
    compilers.add(compiler)
  }
  const [hostCompiler] = compilers
  const [last, another] = compiling
  if (hostCompiler === undefined || compilers.size > 1 || preprocessing.length === 0) return undefined
  if ([...variables].some(([name, value]) => OF_PROGRAM.test(name) && value.trim() !== '')) return undefined
  return last && !another ? { variables, hostCompiler, preprocessing, compiling: last, images } : undefined
}
