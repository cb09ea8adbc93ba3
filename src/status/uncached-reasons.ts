import { FIXED_TIME, type ReasonText, withCause } from '../action/local-reason.ts'
import type { ToolName } from '../base/programs/tool-names.ts'
import type { ReasonWithCause, UncachedReason } from '../cache/uncached.ts'
import { TOOL_REASONS } from '../tools/reasons.ts'

export type Explained = Pick<ReasonText, 'why' | 'remedy'>

const NEXT_TIME = 'No action needed, unless that happens in every build.'

/** Each `why` is followed by its cause. */
export const UNCACHED: Readonly<Record<UncachedReason, Explained>> = {
  untouched: { why: 'it runs exactly as typed, without the cache', remedy: '' },
  'other-command': {
    why: 'it is cached as one of the build’s other commands instead, so this may have been a hit',
    remedy: 'No action needed: `hg why` without a file lists the commands that were not cached.',
  },
  'cache-off': { why: 'the build bypassed the cache', remedy: 'Build without `--no-cache` and `--recache`.' },
  'tells-time': { why: 'it uses the time of day', remedy: FIXED_TIME },
  'tells-timestamp': { why: 'it uses `__TIMESTAMP__`', remedy: 'Keep `__TIMESTAMP__` in one small source.' },
  'inputs-unknown': { why: 'the files that it reads cannot be listed', remedy: '' },
  'unreadable-input': {
    why: 'an input is unreadable, too large or not a regular file',
    remedy: 'Read it from a regular file.',
  },
  'assembler-input': {
    why: 'it is unclear which file the assembler reads for `.incbin` or `.include`',
    remedy: 'Name the file in a plain string, relative to the working directory or to an `-I` directory.',
  },
  'option-pragma': {
    why: 'the preprocessor alone cannot tell what it reads after `#pragma GCC target` or `optimize`',
    remedy: 'Give these options on the command line, or as attributes of functions.',
  },
  'unicode-space': {
    why: 'it has a no-break space or another Unicode space, which clang’s preprocessor alone reads differently',
    remedy: 'Replace it with a plain space.',
  },
  modules: {
    why: 'it uses C++ modules whose files cannot be listed',
    remedy: 'See docs/compiler-support.md for the ways of building modules that are cached.',
  },
  'precompiled-header': {
    why: 'only the preprocessor could tell what it depends on, and that does not show what its precompiled header holds',
    remedy: 'Compile this source without the precompiled header.',
  },
  'preprocess-failed': { why: 'its preprocessor failed, so the files that it reads are not known', remedy: '' },
  'input-too-large': { why: 'one of its files, or its preprocessed text, is too large', remedy: 'Split the source.' },

  failed: { why: 'it failed', remedy: 'The next build will run it again.' },
  'prints-much': { why: 'it printed too much', remedy: 'Fix its warnings, or turn them off.' },
  'date-changed': { why: 'it uses the date, which changed while it ran', remedy: 'No action needed.' },
  changed: { why: 'an input changed while it ran, or too shortly before', remedy: NEXT_TIME },
  'events-lost': { why: 'so many files changed while it ran that the system lost track of them', remedy: NEXT_TIME },
  'clock-set': { why: 'the machine’s clock was set while it ran', remedy: NEXT_TIME },
  'unlisted-input': {
    why: 'the compiler read a file that was not expected',
    remedy: 'Such a source is looked up by its preprocessed text. Please report it if it still misses the cache.',
  },
  'also-links': {
    why: 'it compiles and links in one call, which leaves no object',
    remedy: 'Compile with `-c`, and link in a separate call.',
  },
  'failed-on-peer': {
    why: 'it failed on another machine, so it may depend on more than its key covers',
    remedy: '`hg doctor` shows the other machine’s error.',
  },
  inexact: {
    why: 'it was sent as preprocessed source, whose object may differ from a local one',
    remedy: 'Objects from workers that accept source files are stored; `hg doctor` on a worker shows whether it does.',
  },
  terminal: {
    why: 'only the compiler itself can print its messages at this terminal',
    remedy: 'Send the build’s messages through a pipe, as with `2>&1 | cat`.',
  },
  'outputs-unclear': {
    why: 'its outputs are too large, or another program may have written them',
    remedy: 'Check that no two recipes write the same file.',
  },
  'messages-unrepeatable': {
    why: 'it printed messages that the cache could not repeat faithfully',
    remedy: 'Fix its warnings, or turn them off.',
  },
  'side-effect': {
    why: 'an option or a plugin made it do more than read its inputs and write its usual outputs',
    remedy: 'Use that option only in the builds that need its effect.',
  },
  unobserved: {
    why: 'it runs code whose inputs cannot all be observed',
    remedy: 'See “Options that are not listed” in docs/compiler-support.md.',
  },
  'tracing-refused': {
    why: 'it would have to be observed, and tracing is not possible here',
    remedy: '`hg doctor` checks the observer.',
  },
  'reports-times': { why: 'it reports how long it took', remedy: 'Ask for that report only when you need it.' },
  'no-room': {
    why: 'the cache has no room for it, or could not be written',
    remedy: 'Check the disk’s free space and the cache’s permissions, or increase `--cache-size`.',
  },
  unproven: { why: 'it was not certain that the result depends only on the inputs that are known', remedy: NEXT_TIME },
}

/** Why a job was not looked up, or its result not stored. Undefined for a newer version's code. */
export function describeUncached({ reason, cause }: ReasonWithCause): Explained | undefined {
  if (!Object.hasOwn(UNCACHED, reason)) return undefined
  const { why, remedy } = UNCACHED[reason as UncachedReason]
  return { why: withCause(why, cause), remedy }
}

/** Why a job has no input tree. Undefined for a newer version's code. */
export function describeNoTree({ reason, cause }: ReasonWithCause, tool: ToolName): string | undefined {
  const { noTree = {} } = TOOL_REASONS[tool]
  const why = Object.hasOwn(noTree, reason) ? noTree[reason] : undefined
  return why && withCause(why, cause)
}
