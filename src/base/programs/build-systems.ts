/** These call compilers by the paths that they have recorded, so their wrappers preload our library into them. */
export const WRAPPED_BUILD_SYSTEMS: readonly string[] = ['make', 'gmake', 'ninja', 'meson']
