import { existsSync, readFileSync, statSync } from 'node:fs'
import { basename, dirname, isAbsolute, join } from 'node:path'
import { fields, text } from '../../../base/data/shape.ts'
import { shellLine } from '../../../base/data/shell-line.ts'
import { ifThere, namesIn } from '../../../base/files/if-there.ts'
import { isBelow } from '../../../base/paths/is-below.ts'
import { projectRoot, systemMarkerFiles } from '../../../execution/privacy/marker.ts'
import type { SharingRequest, SharingSetup } from '../../definition.ts'

/** The prefix maps with which all checkouts of the project at `cwd` give equal objects. */
export function sharingSetup({ cwd, home, dependencies }: SharingRequest): SharingSetup | undefined {
  const root = projectRoot(systemMarkerFiles, cwd)
  const configured = configuredIn(cwd) ?? configuredBelow(cwd) ?? configuredBelow(root)
  const source = configured?.source ?? [root, cwd].find(systemOf) ?? root
  const system = configured?.system ?? systemOf(source)
  if (system === undefined) return undefined
  const files = system.files.map((name) => join(source, name))
  const file = [configured?.included ?? [], files].flat().find(hasMaps) ?? files.find(existsSync) ?? source
  // Everybody must use the name that the first member has committed.
  const name = MAPPED_NAME.exec(textOf(file))?.[1] ?? mappedName(source)
  // The names nest as the directories usually do, because lldb resolves `../a.c` before it maps the path.
  const own = [
    { directory: source, name },
    ...(system === MAKE ? [] : [{ directory: configured?.build ?? join(source, 'build'), name: `${name}/_build` }]),
    ...(configured?.prefixes ?? []).map((directory, at) => ({ directory, name: `${name}/_prefix/${at + 1}` })),
  ].filter(({ directory }) => isAbsolute(directory))
  const others = dependencies
    .filter((path) => !own.some(({ directory }) => isBelow(path, directory)))
    .map((directory, at) => ({ directory, name: `${name}/_dependency/${at + 1}` }))
  // The last match wins, so `deps` must come before `deps2`.
  const sorted = others.toSorted((one, other) => (one.directory < other.directory ? -1 : 1))
  const mapped = [...own, ...others]
  const neighbours = renamedNeighbours(
    source,
    mapped.map(({ directory }) => directory),
  ).map((path) => path.slice(source.length))
  const options = [
    ...sorted.map(({ directory, name }) =>
      home && isBelow(directory, home)
        ? system.option(system.home, `${directory.slice(home.length)}=${name}`)
        : system.option('', `${directory}=${name}`),
    ),
    ...neighbours.map((path) => system.option(system.source, `${path}=${name}${path}`)),
  ]
  const flags = [...own, ...sorted, ...neighbours.map((path) => ({ directory: source + path, name: name + path }))]
    .map(({ directory, name }) => `${directory}=${name}`)
    .flatMap((map) => [`-fdebug-prefix-map=${map}`, `-fmacro-prefix-map=${map}`])
  const lines = system.lines(name, options)
  const isDone = lines.every((line) => textOf(file).includes(line.trim()))
  return {
    where: isDone ? file : `${file}, ${system.where}`,
    lines: isDone ? [] : lines,
    mapped,
    notes: [
      ...(isDone ? [] : [`To leave the project unchanged, ${system.withoutEdit(shellLine(flags, source))}`]),
      ...notesFor(configured?.build ?? source, others.length),
      ...(system === MAKE ? [] : [REAL_PATHS]),
    ],
  }
}

const MAPPED_NAME = /=(\/mapped\/[\w.-]+)/
const hasMaps = (file: string) => MAPPED_NAME.test(textOf(file))

/** The checkout's name in objects. It must not end with the real path, as `/mapped/src` would, or no result could move. */
export function mappedName(source: string): string {
  // A worktree takes the name of its main checkout.
  const main = /^gitdir: .*?([^/]+)\/\.git\/worktrees\//.exec(textOf(join(source, '.git')))?.[1]
  const project = (main ?? basename(source)).replace(/[^\w.-]/g, '_')
  return `/mapped/${project}`.endsWith(source) ? `/mapped/project-${project}` : `/mapped/${project}`
}

/** The generated build files spell paths as they were typed, and a result whose inputs lie behind a link does not move. */
const REAL_PATHS = 'If a symbolic link leads to your checkout, enter it with `cd -P` before you configure and build.'

const OWN_FILE = 'save the lines in a file of your own, and'

function notesFor(build: string, dependencies: number): readonly string[] {
  return [
    '`__FILE__` and `assert` then show the new names, so a program cannot open files by them.',
    'With clang and --coverage, leave the lines out; -fcoverage-mapping works with them.',
    `With -gsplit-dwarf, gdb also needs: set debug-file-directory /usr/lib/debug:${build}`,
    ...(dependencies > 0
      ? ['Whoever has a dependency in another place changes its path, and keeps its new name.']
      : []),
  ]
}

/**
 * Compilers match prefix maps as text, so that of `build` also renames `buildinfo.c`. Returns the sources and directories
 * in a checkout that the maps of `mapped` would rename by accident.
 */
function renamedNeighbours(checkout: string, mapped: readonly string[]): readonly string[] {
  const neighbours = mapped.flatMap((directory) =>
    namesIn(dirname(directory))
      .filter((name) => name.startsWith(basename(directory)))
      .map((name) => join(dirname(directory), name)),
  )
  // A map for a directory that holds a mapped one, or a colleague's build, would override theirs.
  return [...new Set(neighbours)]
    .filter((path) => isBelow(path, checkout) && !mapped.some((directory) => isBelow(directory, path)))
    .filter((path) => (ifThere(() => statSync(path).isDirectory()) ? holdsSources(path, DEPTH_MAX) : SOURCE.test(path)))
    .sort()
}

const SOURCE = /\.(?:[ch](?:c|h|pp|xx|\+\+)?|cppm|cuh?|mm?|s|in[cl]|[it]pp|def)$/i
/** Deep enough for `build-support/include/project/a.h`. */
const DEPTH_MAX = 3

/** Another build directory does not count, although it has generated sources. */
function holdsSources(directory: string, depth: number): boolean {
  if (depth === 0 || ['CMakeCache.txt', 'meson-info'].some((name) => existsSync(join(directory, name)))) return false
  return namesIn(directory).some((name) => SOURCE.test(name) || holdsSources(join(directory, name), depth - 1))
}

interface BuildSystem {
  readonly files: readonly string[]
  readonly where: string
  /** How to get the same maps without an edit of the project. `flags` are their options for this checkout. */
  withoutEdit(flags: string): string
  /** The home directory and the checkout, as expressions inside an option. */
  readonly home: string
  readonly source: string
  /** A prefix map that consists of an expression and literal text. */
  option(expression: string, text: string): string
  /**
   * An outer directory comes before those inside it, because the last matching option wins. `-ffile-prefix-map` would also
   * rename the sources in coverage data, so the lines have the other two options that it stands for.
   */
  lines(name: string, moreOptions: readonly string[]): readonly string[]
}

const CMAKE: BuildSystem = {
  files: ['CMakeLists.txt'],
  where: 'after project()',
  withoutEdit: () => `${OWN_FILE} configure with -DCMAKE_PROJECT_INCLUDE=FILE`,
  home: '$ENV{HOME}',
  source: `\${CMAKE_SOURCE_DIR}`,
  option: (expression, text) => `"${expression}${text.replace(/["\\$;]/g, '\\$&')}"`,
  lines: (name, more) => [
    'if(NOT MSVC AND CMAKE_SOURCE_DIR STREQUAL PROJECT_SOURCE_DIR)',
    `  set(prefix_maps "\${CMAKE_SOURCE_DIR}=${name}" "\${CMAKE_BINARY_DIR}=${name}/_build")`,
    '  set(prefix_count 0)',
    '  foreach(prefix $CACHE{CMAKE_PREFIX_PATH})',
    `    math(EXPR prefix_count "\${prefix_count} + 1")`,
    `    string(REGEX REPLACE "/$" "" prefix "\${prefix}")`,
    `    list(APPEND prefix_maps "\${prefix}=${name}/_prefix/\${prefix_count}")`,
    '  endforeach()',
    ...more.map((option) => `  list(APPEND prefix_maps ${option})`),
    `  foreach(map \${prefix_maps})`,
    // A compiler may see either spelling of a linked directory. CMake drops the second option if both are equal.
    `    string(REGEX MATCH "^(.*)(=[^=]*)$" map "\${map}")`,
    `    get_filename_component(real_path "\${CMAKE_MATCH_1}" REALPATH)`,
    `    foreach(spelling "\${map}" "\${real_path}\${CMAKE_MATCH_2}")`,
    `      add_compile_options("$<$<COMPILE_LANGUAGE:C,CXX>:-fdebug-prefix-map=\${spelling}>")`,
    `      add_compile_options("$<$<COMPILE_LANGUAGE:C,CXX>:-fmacro-prefix-map=\${spelling}>")`,
    '    endforeach()',
    '  endforeach()',
    'endif()',
  ],
}

const MESON: BuildSystem = {
  files: ['meson.build'],
  where: 'after project()',
  withoutEdit: (flags) => `give every clone the same name, and add these to -Dc_args and -Dcpp_args: ${flags}`,
  home: "' + import('fs').expanduser('~') + '",
  source: "' + meson.current_source_dir() + '",
  option: (expression, text) => `'${expression}${text.replace(/['\\]/g, '\\$&')}'`,
  lines: (name, more) => [
    'if not meson.is_subproject()',
    '  foreach map : [',
    `    meson.current_source_dir() + '=${name}',`,
    `    meson.current_build_dir() + '=${name}/_build',`,
    ...more.map((option) => `    ${option},`),
    '  ]',
    "    add_global_arguments('-fdebug-prefix-map=' + map, '-fmacro-prefix-map=' + map, language: ['c', 'cpp'])",
    '  endforeach',
    'endif',
  ],
}

const bothOptions = (map: string) => `'-fdebug-prefix-map=${map}' '-fmacro-prefix-map=${map}'`

const MAKE: BuildSystem = {
  files: ['GNUmakefile', 'makefile', 'Makefile'],
  where: 'at the end',
  withoutEdit: () => `${OWN_FILE} run make with \`-f Makefile -f FILE\``,
  home: '$(HOME)',
  source: '$(CURDIR)',
  option: (expression, text) =>
    bothOptions(`${expression}${text.replaceAll("'", "'\\''").replaceAll('$', '$$$$').replaceAll('#', '\\#')}`),
  // Not every makefile uses CPPFLAGS.
  lines: (name, more) => [
    `PREFIX_MAPS := ${[bothOptions(`$(CURDIR)=${name}`), ...more].join(' ')}`,
    'override CC += $(PREFIX_MAPS)',
    'override CXX += $(PREFIX_MAPS)',
    'export CC CXX',
    // Compilers record PWD if it leads to their directory, while CURDIR has its links resolved.
    'ifeq ($(realpath $(PWD)),$(CURDIR))',
    '  export PWD := $(CURDIR)',
    'endif',
  ],
}

function systemOf(source: string): BuildSystem | undefined {
  return [CMAKE, MESON, MAKE].find(({ files }) => files.some((name) => existsSync(join(source, name))))
}

interface Configured {
  readonly system: BuildSystem
  readonly source: string
  readonly build: string
  readonly prefixes?: readonly string[] | undefined
  /** A file that CMake reads after project(). */
  readonly included?: string | undefined
}

/** The build directory that is, or contains, `folder`. */
function configuredIn(folder: string): Configured | undefined {
  return configuredAt(folder) ?? (dirname(folder) === folder ? undefined : configuredIn(dirname(folder)))
}

/** Of several build directories, the one that changed last. */
function configuredBelow(folder: string): Configured | undefined {
  return namesIn(folder)
    .flatMap((name) => configuredAt(join(folder, name)) ?? [])
    .filter(({ source }) => isBelow(source, folder))
    .sort((one, other) => statSync(other.build).mtimeMs - statSync(one.build).mtimeMs)[0]
}

function configuredAt(build: string): Configured | undefined {
  const cache = textOf(join(build, 'CMakeCache.txt'))
  const entry = (name: string) => new RegExp(`^${name}:\\w+=(.+)$`, 'm').exec(cache)?.[1]
  const source = entry('CMAKE_HOME_DIRECTORY')
  const prefixes = entry('CMAKE_PREFIX_PATH')
    ?.match(/[^;]+/g)
    ?.map((path) => path.replace(/\/$/, ''))
  if (source !== undefined) return { system: CMAKE, source, build, prefixes, included: entry('CMAKE_PROJECT_INCLUDE') }
  const info: unknown = ifThere(() => JSON.parse(textOf(join(build, 'meson-info', 'meson-info.json'))))
  return isMesonInfo(info) ? { system: MESON, source: info.directories.source, build } : undefined
}

const isMesonInfo = fields({ directories: fields({ source: text }) })

function textOf(file: string): string {
  return ifThere(() => readFileSync(file, 'utf8')) ?? ''
}
