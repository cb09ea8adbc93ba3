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
    remedy: 'That is quickest while you edit. In CI, set CARGO_INCREMENTAL=0.',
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
    remedy: '`hg doctor` checks the observer. docs/rust.md lists what it cannot see.',
  },
  'side-effect': {
    why: 'it is not cached, because a macro or the linker did more than read files',
    brief: 'side effects',
    counted: 'with side effects',
    remedy: 'Move that work into a build script, which always runs.',
  },
  'unknown-layout': {
    why: 'this cargo arranges its target directory in an unknown way, so other checkouts and machines cannot help',
    brief: 'unknown layout of the target directory',
    counted: 'with an unknown layout of the target directory',
    remedy: 'Update hybridgrid. If that does not help, please report your version of cargo.',
  },
  'private-variable': {
    why: 'it may contain a secret from one of your variables or from a build script',
    brief: 'private variables',
    counted: 'with private variables',
    remedy: 'Unset the variable, or read it when the program runs.',
  },
}

const FOR_WORKERS =
  'A worker needs Linux with the full sandbox, and either room to fetch your rustc or the same one, with rust-src if yours has it. Run `hg doctor` there.'

export const RUSTC_REASONS = {
  own: OWN,
  reworded: {
    'host-specific': {
      why: 'crates are distributed only between Linux machines, and not with `-C target-cpu=native`',
      remedy: 'No action needed: such results can be cached.',
    },
    'unknown-compiler': {
      why: 'rustc could not be identified, or is a wrapper that cannot be followed',
      remedy: 'Put `$(rustc --print sysroot)/bin` first in PATH.',
    },
    'preprocess-failed': { why: 'rustc failed while listing its sources, so it ran locally to report the error' },
    'no-toolchain': { why: 'no other machine can run this rustc', remedy: FOR_WORKERS },
    'peers-unable': { why: 'the other machines declined it', remedy: FOR_WORKERS },
    'other-programs': {
      why: 'rustup had not chosen a toolchain, or the library path replaces rustc’s libraries',
      remedy:
        'Put `$(rustc --print sysroot)/bin` first in PATH, and remove other builds of its libraries from the library path.',
    },
  },
  misses: {},
} satisfies ToolReasons
