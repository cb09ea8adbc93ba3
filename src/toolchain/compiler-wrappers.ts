/** Third-party compiler wrappers, used either as a prefix (`ccache gcc -c x.c`) or through a symlink named `gcc`. */
export const COMPILER_WRAPPERS = [
  'ccache',
  'sccache',
  'buildcache',
  'distcc',
  'icecc',
  'nocc',
  'gomacc',
  'firebuild',
  'colorgcc',
] as const
