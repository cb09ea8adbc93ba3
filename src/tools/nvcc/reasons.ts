import { CC_REASONS } from '../cc/reasons.ts'
import type { ToolReasons } from '../definition.ts'

declare module '../../action/local-reason.ts' {
  interface ReasonCodes {
    nvcc: keyof typeof OWN
  }
}

const SEE_MANUAL = 'No action needed: see docs/cuda.md for the calls of nvcc that are cached.'

const OWN = {
  cuda: {
    why: 'nvcc itself always runs locally, and only its slow steps go to other machines',
    brief: 'CUDA compiles',
    one: 'CUDA compile',
    remedy:
      'No action needed: the same call will come from the cache. `hg why` without a file explains any steps that stayed local.',
    isExpected: true,
  },
  'cuda-in-one-piece': {
    why: 'nvcc had to run all its steps on this machine',
    brief: 'CUDA compiles with local steps',
    counted: 'with local CUDA steps',
    remedy: 'The same call will come from the cache. See docs/cuda.md for the steps that go to other machines.',
    isExpected: true,
  },
  'cuda-host-source': {
    why: 'nvcc only passes its source to the host compiler, whose call is a job of its own',
    brief: 'calls of nvcc for C or C++',
    one: 'call of nvcc for C or C++',
    remedy: SEE_MANUAL,
    isExpected: true,
  },
  'cuda-debug-info': {
    why: 'its debug information for the device depends on files of this machine',
    brief: 'CUDA steps with debug information',
    counted: 'with CUDA debug information',
    remedy: 'Steps with `-lineinfo` go to other machines, except ptxas with `-rdc`. Those with `-G` do not.',
  },
  'cuda-module-id': {
    why: 'this run of cicc also makes the module ID, which may depend on its process and on the source file',
    brief: 'CUDA steps that make a module ID',
    counted: 'making a CUDA module ID',
    remedy: 'Use CUDA 12 or later, whose cicc can always go to other machines.',
  },
  'cuda-needs-linux': {
    why: 'nvcc is supported only on Linux',
    brief: 'CUDA outside Linux',
    counted: 'with CUDA outside Linux',
    remedy: SEE_MANUAL,
    isExpected: true,
  },
  'cuda-steps-unknown': {
    why: 'nvcc rejects its options, or would run steps whose inputs are not known',
    brief: 'unknown steps of nvcc',
    counted: 'with unknown steps of nvcc',
    remedy: 'Add `--dryrun` to the call to see its steps. If it works, please report it with the version of nvcc.',
  },
  'cuda-inputs-unknown': {
    why: 'the files that its CUDA source includes could not be listed',
    brief: 'CUDA sources with unknown inputs',
    counted: 'with unknown CUDA inputs',
    remedy: SEE_MANUAL,
  },
}

export const NVCC_REASONS = {
  own: OWN,
  misses: CC_REASONS.misses,
  reworded: {
    'not-a-compile': { why: 'it links, queries nvcc, or only preprocesses' },
    'no-toolchain': {
      why: 'no other machine offered this CUDA toolkit or host compiler',
      remedy:
        'A peer that has the toolkit offers it a few seconds after its first use in the mesh. For other peers, see docs/cuda.md.',
    },
    'unknown-language': { why: 'its source is not CUDA', remedy: SEE_MANUAL },
    'unknown-option': { why: 'it has an option whose inputs and outputs are not known' },
    'host-specific': {
      why: 'what `native` stands for could not be determined, or nvcc rejects its options',
      remedy: 'Name the architecture, as in `-arch=sm_86`.',
    },
    'response-file': {
      why: 'its options file is unreadable, names another, or has quotes or characters that are not understood',
      remedy: SEE_MANUAL,
    },
    'extra-input': { why: 'it reads extra files that are not part of its cache key', remedy: SEE_MANUAL },
    'extra-output': { why: 'it writes extra files that the cache would not return', remedy: SEE_MANUAL },
    'tells-time': { why: 'it may use the time or the age of a file' },
  },
} satisfies ToolReasons
