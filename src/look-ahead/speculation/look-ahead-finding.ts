/** How far looking ahead got in a build. It explains a build that used few guesses, or none. */
export type LookAheadFinding =
  /** A peer could have helped, but the compiles were not predicted. */
  | 'not-listed'
  /** They were predicted with other options. */
  | 'other-options'
  /** The build wrote their inputs just before it asked for them. */
  | 'generated-inputs'
  /** Compiles were predicted, but none was guessed. */
  | 'no-room'
  | 'not-used'
