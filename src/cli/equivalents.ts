/** The first word of each command of `hg`. Importing the commands themselves would slow down `hgbuild`. */
export const HG_COMMANDS: readonly string[] =
  'builds cache completion config doctor headers jobs local-only mesh network node pause peer peers resume selftest service shell-init stats toolchains top uninstall watch why'.split(
    ' ',
  )
