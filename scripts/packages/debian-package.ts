import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { APPARMOR_PROFILE, apparmorProfile } from '../../src/cli/doctor/sandbox-hint.ts'
import { tarEntries, tarGzipped } from './tar.ts'

export interface DebianPackage {
  readonly version: string
  readonly architecture: string
  /** Holds `usr/`, as it is to be on the machine; more is put into it. */
  readonly root: string
  readonly file: string
}

const SHIPPED_PROFILE = '/usr/share/hybridgrid/apparmor-profile'
const INSTALLED_PROFILE = `/etc/apparmor.d/${APPARMOR_PROFILE}`

/**
 * The package does not own /usr/bin/hg, because dpkg would then refuse to install it together with Mercurial. The link is made only if the
 * name is free, and dpkg replaces it when Mercurial is installed later.
 */
const HG_LINK = '"$DPKG_ROOT/usr/bin/hg"'
const HG_TARGET = '../lib/hybridgrid/bin/hg'

/** AppArmor 3, as in Debian 12 and Ubuntu 22.04, cannot parse the profile and does not need it: there it is not installed. */
const POSTINST = `#!/bin/sh
set -e
if [ "$1" = configure ]; then
  if [ ! -e ${HG_LINK} ] && [ ! -L ${HG_LINK} ]; then
    ln -s ${HG_TARGET} ${HG_LINK}
  elif [ "$(readlink ${HG_LINK})" != ${HG_TARGET} ]; then
    echo 'hybridgrid: /usr/bin/hg is another program, so type hybridgrid wherever the manual says hg'
  fi
fi
if [ "$1" = configure ] && [ -d "$DPKG_ROOT/etc/apparmor.d" ] &&
  apparmor_parser --skip-kernel-load --skip-cache "$DPKG_ROOT${SHIPPED_PROFILE}" >/dev/null 2>&1; then
  cp "$DPKG_ROOT${SHIPPED_PROFILE}" "$DPKG_ROOT${INSTALLED_PROFILE}"
  # Fails in containers, and where AppArmor is switched off.
  apparmor_parser --replace "$DPKG_ROOT${INSTALLED_PROFILE}" >/dev/null 2>&1 || true
fi
`

const POSTRM = `#!/bin/sh
set -e
if [ "$1" = remove ] && [ "$(readlink ${HG_LINK})" = ${HG_TARGET} ]; then
  rm ${HG_LINK}
fi
if [ "$1" = remove ] && [ -e "$DPKG_ROOT${INSTALLED_PROFILE}" ]; then
  apparmor_parser --remove "$DPKG_ROOT${INSTALLED_PROFILE}" >/dev/null 2>&1 || true
  rm "$DPKG_ROOT${INSTALLED_PROFILE}"
fi
`

/** A package for dpkg, made without its tools. Source: deb(5). */
export async function makeDebianPackage({ version, architecture, root, file }: DebianPackage): Promise<void> {
  mkdirSync(join(root, SHIPPED_PROFILE, '..'), { recursive: true })
  writeFileSync(join(root, SHIPPED_PROFILE), `${apparmorProfile('/usr/lib/hybridgrid/dist/sandbox')}\n`)
  const data = tarEntries(root, './usr')
  const kib = data.reduce((sum, { bytes }) => sum + Math.ceil((bytes?.length ?? 1) / 1024), 0)
  const control = `Package: hybridgrid
Version: ${version}
Architecture: ${architecture}
Maintainer: hybridgrid <hybridgrid@localhost>
Installed-Size: ${kib}
Depends: libc6 (>= 2.28), libatomic1, libstdc++6
Recommends: gcc | clang
Section: devel
Priority: optional
Description: compiles C and C++ on all machines of a network at once
 Put hgbuild in front of a build command. Machines find each other,
 compile for each other and share a cache.
`
  const controlFiles = [
    { name: './control', mode: 0o644, bytes: Buffer.from(control) },
    { name: './postinst', mode: 0o755, bytes: Buffer.from(POSTINST) },
    { name: './postrm', mode: 0o755, bytes: Buffer.from(POSTRM) },
  ]
  const members = [
    { name: 'debian-binary', bytes: Buffer.from('2.0\n') },
    { name: 'control.tar.gz', bytes: await tarGzipped(controlFiles) },
    { name: 'data.tar.gz', bytes: await tarGzipped(data) },
  ]
  writeFileSync(file, archived(members))
}

/** The oldest of archives. Source: ar(5). */
function archived(members: readonly { readonly name: string; readonly bytes: Uint8Array }[]): Uint8Array {
  const parts = members.flatMap(({ name, bytes }) => {
    const fields = [name.padEnd(16), '0'.padEnd(12), '0'.padEnd(6), '0'.padEnd(6), '100644'.padEnd(8)]
    const head = `${fields.join('')}${String(bytes.length).padEnd(10)}\`\n`
    return [Buffer.from(head), bytes, Buffer.from(bytes.length % 2 === 0 ? '' : '\n')]
  })
  return Buffer.concat([Buffer.from('!<arch>\n'), ...parts])
}

/** Puts `hybridgrid` and `hgbuild` into PATH, with their man pages. `hgbuild` is the launcher itself, which starts sooner than a script. */
export function linkPrograms(root: string, packageFolder: string): void {
  const bin = join(root, 'usr/bin')
  mkdirSync(bin, { recursive: true })
  symlinkSync(`../${packageFolder}/bin/hybridgrid`, join(bin, 'hybridgrid'))
  symlinkSync(`../${packageFolder}/dist/launcher`, join(bin, 'hgbuild'))
  const man = join(root, 'usr/share/man/man1')
  mkdirSync(man, { recursive: true })
  for (const page of ['hybridgrid.1', 'hgbuild.1'])
    symlinkSync(`../../../${packageFolder}/share/man/man1/${page}`, join(man, page))
}
