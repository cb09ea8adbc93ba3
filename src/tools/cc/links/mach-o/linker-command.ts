import { clangCommands } from '../../toolchain/driver-commands.ts'

/** The command with which a driver would start a Mach-O linker. */
export type LinkerCommand = Readonly<Exclude<ReturnType<typeof parseLinkerCommand>, string>>

type Meaning = 'nothing' | 'file' | 'output' | 'root' | 'lto' | 'library' | 'framework' | 'folder' | 'frameworkFolder'

/** Options whose effect on files is known, with the number of their values. Any other may read or write one. */
const ROWS: readonly (readonly [names: string, values: number, means: Meaning])[] = [
  [
    `demangle dynamic dylib bundle execute pie no_pie export_dynamic no_deduplicate dead_strip dead_strip_dylibs
    no_dead_strip_inits_and_terms all_load ObjC search_paths_first headerpad_max_install_names flat_namespace
    twolevel_namespace bind_at_load single_module w x S O0 O1 O2 O3 Os Oz fatal_warnings no_warn_duplicate_libraries
    no_warn_inits no_uuid reproducible adhoc_codesign no_adhoc_codesign fixup_chains no_fixup_chains no_compact_unwind
    no_function_starts no_weak_imports no_implicit_dylibs no_exported_symbols application_extension`,
    0,
    'nothing',
  ],
  [
    `arch macosx_version_min macos_version_min undefined multiply_defined e u U install_name dylib_install_name rpath
    compatibility_version current_version dylib_compatibility_version dylib_current_version headerpad stack_size
    pagezero_size exported_symbol unexported_symbol mllvm mcpu`,
    1,
    'nothing',
  ],
  ['alias', 2, 'nothing'],
  ['platform_version', 3, 'nothing'],
  [
    `force_load bundle_loader weak_library reexport_library needed_library exported_symbols_list
    unexported_symbols_list order_file`,
    1,
    'file',
  ],
  ['o', 1, 'output'],
  ['syslibroot', 1, 'root'],
  ['lto_library', 1, 'lto'],
  ['framework weak_framework needed_framework reexport_framework', 1, 'framework'],
  ['L', 1, 'folder'],
  ['F', 1, 'frameworkFolder'],
]

const OPTIONS = new Map<string, { readonly values: number; readonly means: Meaning }>(
  ROWS.flatMap(([names, values, means]) => names.split(/\s+/).map((name) => [`-${name}`, { values, means }] as const)),
)

const JOINED: readonly (readonly [RegExp, Meaning])[] = [
  [/^-L(.+)$/s, 'folder'],
  [/^-F(.+)$/s, 'frameworkFolder'],
  // Some long options begin with `-l`, and `-lname.o` searches for an object.
  [/^-(?:weak-|needed-|reexport-|hidden-)?l(?!d_|to_|azy[-_]|oad_|inkmap|.*\.o$)([\w.+-]+)$/, 'library'],
  [/^([^-@].*)$/s, 'file'],
]

/** What clang tells LTO. Other options of LLVM may read a profile or write a file. */
const LLVM_OPTION = /^-(?:(?:enable|disable)-[\w-]+|threads)(?:=\w+)?$/

/** Parses what `-###` prints in the C locale. Returns a reason if the link may use files that cannot be tracked. */
export function parseLinkerCommand(printed: string) {
  const [[program, ...args] = [], ...further] = clangCommands(printed)
  if (program === undefined || further.length > 0) return 'the compiler would not run exactly one program'
  const found: { readonly means: Meaning; readonly value: string }[] = []
  for (let at = 0; at < args.length; at += 1) {
    const arg = args[at] ?? ''
    const option = OPTIONS.get(arg)
    const joined = JOINED.find(([pattern]) => pattern.test(arg))
    const values = args.slice(at + 1, at + 1 + (option?.values ?? 0))
    at += values.length
    const means = option?.means ?? joined?.[1]
    const value = (option === undefined ? joined?.[0].exec(arg)?.[1] : values.at(-1)) ?? ''
    const isUnknown =
      values.length !== (option?.values ?? 0) ||
      values.some((each) => /^@(?!(?:rpath|loader_path|executable_path)(?:\/|$))/.test(each)) ||
      (arg === '-mllvm' && !LLVM_OPTION.test(value)) ||
      (means === 'framework' && value.includes(','))
    if (means === undefined || isUnknown) return `the linker option ${[arg, ...values].join(' ')} is not known`
    found.push({ means, value })
  }
  const all = (wanted: Meaning) => [...new Set(found.filter(({ means }) => means === wanted).map(({ value }) => value))]
  const [output, ...overriding] = all('output')
  if (output === undefined || overriding.length > 0) return 'the linker would not write exactly one file'
  const withRoots = (folders: readonly string[]) =>
    folders.flatMap((folder) => [folder, ...(folder.startsWith('/') ? all('root').map((root) => root + folder) : [])])
  const libFolders = withRoots([...all('folder'), '/usr/lib', '/usr/local/lib'])
  const frameworkFolders = withRoots([...all('frameworkFolder'), '/Library/Frameworks', '/System/Library/Frameworks'])
  const within = (folders: readonly string[], names: readonly string[]) =>
    folders.flatMap((folder) => names.map((name) => `${folder}/${name}`))
  const libraries = all('library').flatMap((name) => ['tbd', 'dylib', 'so', 'a'].map((kind) => `lib${name}.${kind}`))
  const frameworks = all('framework').flatMap((name) => ['', '.tbd'].map((kind) => `${name}.framework/${name}${kind}`))
  return {
    program,
    args,
    output,
    /** The objects, libraries and lists that it names by path. */
    files: all('file'),
    /** The directories that it may search. Linkers drop those that are absent, and report no lookup in them. */
    folders: [...libFolders, ...frameworkFolders],
    /** Every path at which its `-l` and `-framework` options may find something. */
    candidates: [...within(libFolders, libraries), ...within(frameworkFolders, frameworks)],
    ltoLibraries: all('lto'),
  }
}
