import { CC_REASONS } from '../cc/reasons.ts'
import type { ToolReasons } from '../definition.ts'

declare module '../../action/local-reason.ts' {
  interface ReasonCodes {
    'clang-tidy': keyof typeof OWN
  }
}

const OWN = {
  'no-database-entry': {
    why: 'the compilation database has no entry for its source, or several',
    brief: 'missing or repeated in the compilation database',
    remedy: 'Give each source exactly one entry in compile_commands.json, or pass its flags after `--`.',
  },
  'no-report': {
    why: 'clang-tidy crashed, printed too much or could not export its fixes, so it ran again as it was called',
    brief: 'clang-tidy ran again',
    remedy: 'See what it printed.',
  },
  'tidy-config': {
    why: 'its clang-tidy configuration is invalid, has a key that is not known to be safe, or names files for the static analyzer',
    brief: 'unsupported clang-tidy configuration',
    counted: 'with an unsupported clang-tidy configuration',
    remedy: '`clang-tidy --dump-config FILE --` shows any errors in it.',
  },
  'no-tidy-peers': {
    why: 'no other machine can run clang-tidy for this one',
    brief: 'no machine for clang-tidy',
    counted: 'with no machine for clang-tidy',
    remedy: 'A worker needs Linux with the full sandbox, which most containers lack. Run `hg doctor` on the worker.',
  },
}

export const TIDY_REASONS = {
  ...CC_REASONS,
  own: OWN,
  reworded: {
    ...CC_REASONS.reworded,
    'unknown-language': { why: CC_REASONS.reworded['unknown-language'].why },
    'no-toolchain': { remedy: OWN['no-tidy-peers'].remedy },
    'unknown-compiler': { why: 'clang-tidy or the compiler in its compilation database could not be identified' },
  },
} satisfies ToolReasons
