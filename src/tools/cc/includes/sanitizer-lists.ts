import type { ClassifiedOption } from '../calls/invocation.ts'

/**
 * Returns the default ignore lists that clang looks for in its resource directory, for the sanitizers that these
 * options may enable. Source: `addDefaultIgnorelists` in clang's SanitizerArgs.cpp.
 */
export function sanitizerLists(options: readonly Pick<ClassifiedOption, 'args'>[]): readonly string[] {
  const enabled = options.flatMap(({ args: [arg = ''] }) =>
    arg.startsWith(ENABLES) ? arg.slice(ENABLES.length).split(',') : [],
  )
  const lists = enabled
    .filter((name) => !WITHOUT_LIST.test(name))
    .map((name) => LISTS.find(([sanitizers]) => sanitizers.test(name))?.[1] ?? 'ubsan')
  // Before version 13 they were called blacklists.
  const kinds = (list: string) => (list === 'dfsan' ? ['abilist'] : ['ignorelist', 'blacklist'])
  return [...new Set(lists)].flatMap((list) => kinds(list).map((kind) => `share/${list}_${kind}.txt`))
}

const ENABLES = '-fsanitize='

const WITHOUT_LIST = /^(?:kcfi|safe-stack|shadow-call-stack|leak|scudo|fuzzer(?:-no-link)?)$/

const LISTS: readonly (readonly [RegExp, string])[] = [
  [/^(?:kernel-)?address$/, 'asan'],
  [/^(?:kernel-)?hwaddress$/, 'hwasan'],
  [/^memtag/, 'memtag'],
  [/^(?:kernel-)?memory$/, 'msan'],
  [/^numerical$/, 'nsan'],
  [/^thread$/, 'tsan'],
  [/^type$/, 'tysan'],
  [/^alloc-token$/, 'alloc_token'],
  [/^dataflow$/, 'dfsan'],
  [/^cfi/, 'cfi'],
]
