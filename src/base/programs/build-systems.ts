/** These call compilers by the paths that they have recorded, so their wrappers preload our library into them. */
export const WRAPPED_BUILD_SYSTEMS: readonly string[] = ['make', 'gmake', 'ninja', 'meson']

/** make, ninja and their other implementations. `--cache-commands` applies to the commands that these start. */
export const COMMAND_STARTERS: readonly string[] = ['make', 'gmake', 'remake', 'ninja', 'ninja-build', 'samu']
