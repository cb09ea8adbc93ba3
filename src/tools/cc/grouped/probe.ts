import { mkdtempDisposable, readFile, symlink, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { makeFolder } from '../../../base/files/make-folder.ts'
import { INPUT_MAX_BYTES } from '../../../base/limits/limits.ts'
import type { ToolComponents } from '../../../execution/planning/components.ts'
import { type GroupSource, groupCommand, type SharedCommand } from './group-command.ts'
import { differenceOf, runGroup, type SourceResult } from './run-group.ts'

const NAME = 'const char *name = __FILE__;\n'
const HEADERS: Readonly<Record<string, string>> = {
  'inc/once.h': `#pragma once\n${NAME}`,
  'inc/guarded.h': `#ifndef GUARD\n#define GUARD\n${NAME}#endif\n`,
  'inc/system.h': `#if FIRST\n#pragma GCC system_header\n#endif\n${NAME}`,
  'inc/outer.h': '#include "inner.h"\n',
  'inc/inner.h': NAME,
  'inc/tested.h': `${NAME}#include "beside.h"\n`,
  'inc/beside.h': 'int right;\n',
  'other/beside.h': 'int wrong;\n',
  'inc/a name with $ and # that is long enough to break a line.h': NAME,
}
const LINKS = { link: 'inc', 'other/alias.h': '../inc/tested.h' }

const COMMON = `#include <stddef.h>
#include "inc/once.h"
#include "inc/guarded.h"
#include "inc/system.h"
#include "inc/a name with $ and # that is long enough to break a line.h"
__COUNTER__ __BASE_FILE__ __FILE__ __LINE__ __INCLUDE_LEVEL__
`

/** In the order of the group. The first leaves as much state behind as it can. */
const SOURCES: Readonly<Record<string, string>> = {
  'first.c': `#define FIRST 1
${COMMON}#include "link/once.h"
#include "included.c"
#if __has_include("other/alias.h") && !__has_include("inc/../inc/missing.h")
#pragma push_macro("FIRST")
#pragma GCC poison poisoned
#pragma GCC diagnostic ignored "-Wformat"
#endif
#line 100 "renamed.c"
`,
  'link.c': '#include "link/guarded.h"\n',
  'parent.c': '#include "other/../inc/once.h"\n',
  'search.c': '#include <once.h>\n',
  'included.c': NAME,
  'second.c': `#define FIRST 0\n${COMMON}#include "link/outer.h"\n#include "inc/tested.h"\nFIRST poisoned`,
  'warning.c': '#if UNDEFINED\n#endif\n',
}
/** A group may decline the others. */
const MUST_SHARE = ['first.c', 'second.c']

const DEPENDENCIES = 'dependencies'
const TARGETS = ['-MQ', 'a $target.o', '-MT', 'long-'.repeat(12), '-MT', 'x']

/**
 * Compares a group of corner cases with single commands. `argv` is the compiler with the options of its mode, such as `-E`.
 * Resolves to the reason why it must not be given groups, if any. Rejects if the probe could not run.
 */
export async function probeGroups(
  { runInNode, temporaryFolder }: Pick<ToolComponents, 'runInNode' | 'temporaryFolder'>,
  { argv: mode, env }: Pick<SharedCommand, 'argv' | 'env'>,
  signal: AbortSignal,
): Promise<string | undefined> {
  await using folder = await mkdtempDisposable(join(temporaryFolder, 'hg-groups-'))
  const cwd = folder.path
  for (const [name, text] of Object.entries({ ...HEADERS, ...SOURCES })) {
    makeFolder(dirname(join(cwd, name)))
    await writeFile(join(cwd, name), text)
  }
  for (const [name, target] of Object.entries(LINKS)) await symlink(target, join(cwd, name))
  const argv = [...mode, '-Iinc', '-Wundef', '-x', 'c']
  const dependency = { args: ['-MD', '-MF', DEPENDENCIES, ...TARGETS, '-MP'] }
  const query = { argv, cwd, env, listsSystemHeaders: true, source: 'first.c', target: 'end-of-text' }
  const command = await groupCommand(runInNode, query, signal)
  if (command === undefined) throw new Error('its driver prints no command that sources can share')

  const results = new Map<string, SourceResult>()
  const sources = Object.keys(SOURCES).map((source) => ({ source, dependency }))
  const onResult = ({ source }: GroupSource, result: SourceResult) => results.set(source, result)
  await runGroup(runInNode, { command, sources, onResult }, signal)
  if (results.size === 0) throw new Error('it prints nothing usable for several sources')
  for (const [source, grouped] of results) {
    if (typeof grouped === 'string') continue
    const init = { cwd, env, maxBytes: INPUT_MAX_BYTES }
    const child = await runInNode([...argv, ...dependency.args, source], init, signal)
    if (child?.exitCode !== 0) throw new Error(`it does not preprocess ${source}`)
    const single = { text: child.stdout, dependencies: await readFile(join(cwd, DEPENDENCIES)) }
    const difference = differenceOf(grouped, child.stderr.length === 0 ? single : undefined)
    if (difference !== undefined) return `a group changes the ${difference} of a test source`
  }
  return MUST_SHARE.every((source) => typeof results.get(source) === 'object')
    ? undefined
    : 'it mixes up the file names of different sources'
}
