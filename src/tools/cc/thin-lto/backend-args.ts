/** What decides the code that a ThinLTO backend generates, besides its inputs. */
export interface BackendOptions {
  readonly triple: string
  /** Below 2, lld still generates machine code at level 2, which clang cannot be told to do. */
  readonly level: '2' | '3'
  readonly isPic: boolean
  /** Further arguments, from `linkerOption`. */
  readonly passed: readonly string[]
}

/** The files of one backend job. */
export interface BackendFiles {
  readonly module: string
  readonly index: string
  readonly output: string
}

/** The targets for which the backend's objects were compared with lld's own. */
export const TRIPLE = /^(?:x86_64|aarch64)-\w+-linux-(?:gnu|musl)$/

/**
 * The arguments with which clang generates the same object as lld does in its own process. The command that lld proposes
 * does not: it lacks the CPU, and gets the driver's defaults, such as PIE.
 */
export function backendArgs(
  { triple, level, isPic, passed }: BackendOptions,
  { module, index, output }: BackendFiles,
): readonly string[] {
  return [
    ...['-cc1', '-triple', triple, `-O${level}`, '-mrelocation-model', isPic ? 'pic' : 'static', ...passed],
    ...['-emit-obj', '-disable-free', '-discard-value-names', '-ffunction-sections', '-fdata-sections', '-faddrsig'],
    ...['-funroll-loops', '-vectorize-loops', '-vectorize-slp'],
    ...[`-fthinlto-index=${index}`, '-o', output, '-x', 'ir', module],
  ]
}

/** The backend's arguments for a code generation option that clang gives lld. Undefined if it is not known. */
export function linkerOption(option: string): readonly string[] | undefined {
  const [, cpu] = /^mcpu=(\w[\w.-]*)$/.exec(option) ?? []
  return cpu === undefined ? PASSED.get(option) : ['-target-cpu', cpu]
}

const PASSED: ReadonlyMap<string, readonly string[]> = new Map([
  ['-debugger-tune=gdb', ['-debugger-tuning=gdb']],
  ['-enable-tlsdesc', ['-enable-tlsdesc']],
])

/** The names of a job's files on a worker and in its key. They are the same in every link. */
export const REMOTE_FOLDER = '/thin-lto'
export const REMOTE_INDEX = 'index.bc'
export const REMOTE_OUTPUT = 'native.o'

/** Names that sort as their numbers do. */
export function moduleName(rank: number): string {
  return `${String(rank).padStart(7, '0')}.bc`
}

/** Whether a request is meant as a backend job. No other request begins like this. */
export function isBackendCall(args: readonly string[]): boolean {
  return args[0] === '-cc1'
}

/** Validates a client's arguments: they must be just what `backendArgs` makes for the remote names. */
export function areBackendArgs(args: readonly string[]): boolean {
  const [, , triple = '', optimization, , model] = args
  const level = (['2', '3'] as const).find((each) => optimization === `-O${each}`)
  const module = args.at(-1) ?? ''
  if (!TRIPLE.test(triple) || level === undefined || !/^\d{7}\.bc$/.test(module)) return false
  const passed = args.flatMap((arg, at) => {
    if (arg === '-target-cpu') return linkerOption(`mcpu=${args[at + 1]}`) ?? []
    return [...PASSED.values()].find(([each]) => each === arg) ?? []
  })
  const files = { module, index: REMOTE_INDEX, output: REMOTE_OUTPUT }
  const expected = backendArgs({ triple, level, isPic: model === 'pic', passed }, files)
  return expected.length === args.length && expected.every((arg, at) => arg === args[at])
}
