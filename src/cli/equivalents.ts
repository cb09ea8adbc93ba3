/** The first word of each command of `hg`. Importing the commands themselves would slow down `hgbuild`. */
export const HG_COMMANDS: readonly string[] =
  'cache completion config doctor jobs local-only mesh network node pause peer peers resume selftest service stats toolchains top uninstall watch why'.split(
    ' ',
  )
