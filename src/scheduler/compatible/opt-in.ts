/** What a user accepts with compatible compilers. */
export const COMPATIBLE_TERMS =
  'objects are valid but not byte-equal to local ones, and peers get your preprocessed sources with their system headers'

/** How to allow compatible compilers for good. */
export const OPT_IN = `run \`hg config set compatible true\` if you accept that ${COMPATIBLE_TERMS}`
