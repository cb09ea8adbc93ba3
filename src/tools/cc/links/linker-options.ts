/** An option of bfd, gold, lld, mold or `collect2` whose effect on files is known. */
export interface LinkerOption {
  /** A `required` value is joined or is the next argument. An `optional` one must be joined with `=`. */
  readonly value: 'none' | 'required' | 'optional'
  readonly means:
    | 'nothing'
    | ('input' | 'library' | 'script' | 'data')
    | ('plugins' | 'folders' | 'runPaths' | 'outputs' | 'extraOutputs' | 'flavour')
    | ('static' | 'archive' | 'any' | 'push' | 'pop')
  /** The values that are understood, if not all. */
  readonly accepts?: RegExp
  /** For a one-letter option, the arguments with a joined value that cannot be mistaken for a long option. */
  readonly joins?: RegExp
}

/** A leading `=` or `$SYSROOT` stands for the sysroot. */
const FOLDER = /^(?![=$])./
/** With `%` or as a directory, the name is derived from the output's. */
const OUTPUT = /^(?!-$)[^%]*[^%/]$/
/** What the drivers tell their LTO plugins, unless that reads a profile or writes further files. */
const PLUGIN_OPTION = new RegExp(
  `^(?:${[
    '/.*/lto-wrapper',
    '-fresolution=.*',
    '-pass-through=.*',
    'mcpu=[\\w.+-]+',
    'O[0-3]',
    'thinlto',
    'jobs=\\w+',
    '-(?:function-sections|data-sections|emulated-tls|generate-arange-section)(?:=[01])?',
    '-(?:debugger-tune|target-abi)=\\w+',
  ].join('|')})$`,
)

const ROWS: readonly (readonly [names: string, option: LinkerOption])[] = [
  [
    `eh-frame-hdr no-eh-frame-hdr as-needed no-as-needed start-group end-group ( ) start-lib end-lib pie no-pie
    pic-executable shared Bshareable export-dynamic no-export-dynamic E Bsymbolic Bsymbolic-functions Bno-symbolic
    Bsymbolic-non-weak-functions s S x X strip-all strip-debug discard-all discard-locals discard-none gc-sections
    no-gc-sections gc-keep-exported no-undefined allow-shlib-undefined no-allow-shlib-undefined undefined-version
    no-undefined-version allow-multiple-definition fatal-warnings no-fatal-warnings warn-common warn-once
    warn-unresolved-symbols warn-shared-textrel warn-textrel warn-execstack no-warn-execstack warn-rwx-segments
    no-warn-rwx-segments no-dynamic-linker whole-archive no-whole-archive enable-new-dtags disable-new-dtags EL EB relax
    no-relax no-demangle no-copy-dt-needed-entries no-add-needed emit-relocs q gdb-index rosegment no-rosegment
    default-symver no-keep-memory reduce-memory-overheads fix-cortex-a53-843419 fix-cortex-a53-835769
    print-memory-usage print-gc-sections cref dynamic-list-data dynamic-list-cpp-new dynamic-list-cpp-typeinfo
    no-threads fno-lto`,
    { value: 'none', means: 'nothing' },
  ],
  [
    `e entry u undefined require-defined dynamic-linker soname wrap defsym hash-style exclude-libs init fini icf
    sort-section compress-debug-sections unresolved-symbols orphan-handling pack-dyn-relocs section-start image-base
    Ttext Tdata Tbss Ttext-segment export-dynamic-symbol package-metadata thread-count thinlto-jobs`,
    { value: 'required', means: 'nothing' },
  ],
  ['demangle sort-common threads flto flto-partition flto-compression-level', { value: 'optional', means: 'nothing' }],
  ['m', { value: 'required', means: 'nothing', joins: /^-m(?:aarch64|arm|elf)\w*$/ }],
  ['z', { value: 'required', means: 'nothing', joins: /^-z[a-z]/ }],
  ['O', { value: 'required', means: 'nothing', joins: /^-O\d$/ }],
  ['h', { value: 'required', means: 'nothing', joins: /^-hlib/ }],
  // `uuid` differs in every link.
  ['build-id', { value: 'optional', means: 'nothing', accepts: /^(?!uuid)/ }],
  ['sysroot', { value: 'optional', means: 'nothing', accepts: /^\/$/ }],
  ['plugin-opt', { value: 'required', means: 'nothing', accepts: PLUGIN_OPTION }],
  ['plugin', { value: 'required', means: 'plugins', accepts: /\/(?:liblto_plugin|LLVMgold)\.so$/ }],
  ['fuse-ld', { value: 'optional', means: 'flavour', accepts: /^\w+$/ }],

  ['l', { value: 'required', means: 'library', accepts: /^[^/]+$/, joins: /^-l(?!ibrary|to-|d-generated)[^=]+$/ }],
  ['L', { value: 'required', means: 'folders', accepts: FOLDER, joins: /^-L/ }],
  ['rpath rpath-link', { value: 'required', means: 'runPaths', accepts: /^(?!=)/ }],
  ['T script', { value: 'required', means: 'script', accepts: FOLDER, joins: /^-T[^=]*[./][^=]*$/ }],
  [
    'version-script dynamic-list export-dynamic-symbol-list retain-symbols-file symbol-ordering-file',
    { value: 'required', means: 'data', accepts: FOLDER },
  ],
  ['o', { value: 'required', means: 'outputs' }],
  ['dependency-file Map', { value: 'required', means: 'extraOutputs', accepts: OUTPUT }],

  ['static', { value: 'none', means: 'static' }],
  ['Bstatic dn non_shared', { value: 'none', means: 'archive' }],
  ['Bdynamic dy call_shared', { value: 'none', means: 'any' }],
  ['push-state', { value: 'none', means: 'push' }],
  ['pop-state', { value: 'none', means: 'pop' }],
]

/**
 * The known options, by their names without dashes. Any other may name a file. Knowing an option's files does not make it
 * safe on a peer or with distributed ThinLTO, so `link-args.ts` and `lld-command.ts` have allowlists of their own.
 */
export const LINKER_OPTIONS: ReadonlyMap<string, LinkerOption> = new Map(
  ROWS.flatMap(([names, option]) => names.split(/\s+/).map((name) => [name, option] as const)),
)
