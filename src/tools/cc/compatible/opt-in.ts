/** What a user accepts with compatible compilers. */
export const COMPATIBLE_TERMS =
  'objects are valid but not byte-equal to local ones, peers get your preprocessed sources with their system headers, and test programs that they compile run on this machine'

/** How to allow compatible compilers for good. */
export const OPT_IN = `run \`hg config set compatible true\` if you accept that ${COMPATIBLE_TERMS}`
