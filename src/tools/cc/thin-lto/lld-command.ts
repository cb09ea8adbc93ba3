import { linkerOption } from './backend-args.ts'

/** A command of lld whose result does not depend on who runs its ThinLTO backends. */
export interface LldCommand {
  /** Objects, archives and libraries that are named by their paths. */
  readonly inputs: readonly string[]
  /** The values of `-l` and `-L`. */
  readonly libraries: readonly string[]
  readonly folders: readonly string[]
  /** Code generation options that lld does not tell a distributor, as arguments of the backend. */
  readonly passed: readonly string[]
}

/**
 * Options that neither reach code generation nor show the names of its objects, as maps, traces and the file patterns of
 * linker scripts would. They are listed without dashes, since lld takes one or two.
 */
const FLAGS = names(`
  ( ) allow-multiple-definition allow-shlib-undefined as-needed Bdynamic Bstatic Bsymbolic Bsymbolic-functions build-id
  color-diagnostics disable-new-dtags discard-all discard-locals E eh-frame-hdr EL enable-new-dtags end-group
  export-dynamic fatal-warnings fix-cortex-a53-843419 gc-sections gdb-index no-allow-shlib-undefined no-as-needed
  no-dynamic-linker no-export-dynamic no-fatal-warnings no-gc-sections no-pie no-undefined no-undefined-version
  no-whole-archive O0 O1 O2 O3 pie pop-state push-state S s shared sort-common start-group static strip-all strip-debug
  undefined-version warn-common whole-archive X x`)

/** The same for options with a value, which follows `=` or is the next argument. */
const WITH_VALUE = names(`
  compress-debug-sections defsym dependency-file dynamic-linker dynamic-list e entry exclude-libs export-dynamic-symbol h
  hash-style icf m o pack-dyn-relocs rpath rpath-link soname sysroot u undefined version-script wrap z`)

/** What lld does anyway, or tells the distributor. */
const IMPLIED = /^(?:thinlto|O[23]|-(?:function|data)-sections=1)$/

/** Options that look like `-lNAME`. */
const LONG_OPTION = /^-l(?:to-|ibrary|oad-)/

/** Undefined unless every argument is known to be harmless. */
export function parseLldCommand(args: readonly string[]): LldCommand | undefined {
  const inputs: string[] = []
  const libraries: string[] = []
  const folders: string[] = []
  const passed: string[] = []
  for (let at = 0; at < args.length; at += 1) {
    const arg = args[at] ?? ''
    const [, name = '', value] = /^--?([^=]+)(?:=(.*))?$/s.exec(arg) ?? []
    // lld puts its temporary files beside the output.
    if (arg.startsWith('@') || (arg === '-o' && args[at + 1]?.startsWith('/dev/'))) return undefined
    if (!arg.startsWith('-')) inputs.push(arg)
    else if (WITH_VALUE.has(name)) at += value === undefined ? 1 : 0
    else if (value === undefined ? FLAGS.has(name) : name === 'build-id') continue
    else if (name === 'plugin-opt' && value !== undefined) {
      const option = IMPLIED.test(value) ? [] : linkerOption(value)
      if (option === undefined) return undefined
      passed.push(...option)
    } else if (arg.startsWith('-L')) folders.push(arg.slice(2) || (args[++at] ?? ''))
    else if (arg.startsWith('-l') && !LONG_OPTION.test(arg)) libraries.push(arg.slice(2) || (args[++at] ?? ''))
    else return undefined
  }
  // lld looks for these below the sysroot.
  if ([...inputs, ...folders].some((path) => path.startsWith('='))) return undefined
  return { inputs, libraries, folders, passed }
}

function names(text: string): ReadonlySet<string> {
  return new Set(text.trim().split(/\s+/))
}
