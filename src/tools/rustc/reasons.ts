import type { ToolReasons } from '../definition.ts'

declare module '../../action/local-reason.ts' {
  interface ReasonCodes {
    rustc: keyof typeof OWN
  }
}

const OWN = {
  incremental: {
    why: 'it is an incremental compile, whose result depends on earlier ones',
    brief: 'incremental',
    remedy: 'No action needed while you edit. In CI, set CARGO_INCREMENTAL=0.',
    isExpected: true,
  },
  links: {
    why: 'it links, which needs the linker and the libraries of this machine',
    brief: 'linked',
    remedy: 'No action needed: such results can be cached.',
    isExpected: true,
  },
  'loads-macro': {
    why: 'it loads a procedural macro, which other machines do not run',
    brief: 'procedural macros',
    counted: 'with procedural macros',
    remedy: 'No action needed: such results can be cached.',
    isExpected: true,
  },
  unobserved: {
    why: 'it is not cached, because it runs code whose inputs cannot all be observed',
    brief: 'unknown inputs',
    counted: 'with unknown inputs',
    remedy: 'See docs/rust.md for what can be observed on each system.',
  },
  'side-effect': {
    why: 'it is not cached, because a macro or the linker did more than read files',
    brief: 'side effects',
    counted: 'with side effects',
    remedy: 'Move that work into a build script, which always runs.',
  },
  'private-variable': {
    why: 'it may contain a secret from one of your variables or from a build script',
    brief: 'private variables',
    counted: 'with private variables',
    remedy: 'Unset the variable, or read it when the program runs.',
  },
}

export const RUSTC_REASONS = {
  own: OWN,
  reworded: {
    'other-programs': {
      why: 'rustc is a script, or the library path replaces its libraries',
      remedy:
        'Put `$(rustc --print sysroot)/bin` first in PATH, and remove other builds of its libraries from the library path.',
    },
  },
  misses: {},
} satisfies ToolReasons
