import { spawnSync } from 'node:child_process'
import { globSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fillFolder } from './fill-folder.ts'
import { unpackPackages } from './unpacked-packages.ts'

/** The suite of Debian that they come from. Its sccache speaks WebDAV; that of Debian 12 and 13 was built without. */
const SUITE = 'sid'

/** Ours alone: nothing on the machine changes. Not kept in the repository. */
const FOLDER = join(import.meta.dirname, `../../.hg-tools/${SUITE}`)

/** Programs of which the tests want a newer one than the machine has, each of a package of its name. */
const TOOLS = ['ccache', 'sccache'] as const

/** A newer program than the machine's own, where one was installed here. */
export function newerTool(name: (typeof TOOLS)[number]): string | undefined {
  const program = join(FOLDER, name)
  return spawnSync(program, ['--version']).status === 0 ? program : undefined
}

/** An sccache that can use a WebDAV store. Undefined when there is none. */
export function sccacheWithWebdav(): string | undefined {
  return ['sccache', newerTool('sccache')].find((program) => {
    const { stdout } = spawnSync(program ?? 'false', ['--help'], { encoding: 'utf8' })
    return /^\s*WebDAV:\s*true$/m.test(stdout ?? '')
  })
}

/**
 * Takes newer tools from the Debian mirror that this machine uses, with the libraries that they were built for, and makes
 * programs of them that run beside older ones. Returns whether they are there now.
 */
export function installNewerTools(): boolean {
  if (areThere()) return true
  fillFolder(FOLDER, (fresh) => {
    unpackPackages(fresh, { suite: SUITE, packages: TOOLS })
    const [loader] = globSync('root/{usr/lib,usr/lib64,lib,lib64}/ld-linux*.so.*', { cwd: fresh })
    if (loader === undefined) throw new Error('the newer tools came without a loader')
    for (const tool of TOOLS) writeFileSync(join(fresh, tool), launchScript(loader, tool), { mode: 0o755 })
  })
  return areThere()
}

function areThere(): boolean {
  return TOOLS.every((tool) => newerTool(tool) !== undefined)
}

/** Runs a program with the loader and the libraries that came with it. */
function launchScript(loader: string, tool: string): string {
  return `#!/bin/sh
here=$(dirname "$(readlink -f "$0")")
libraries=$(find "$here/root" -name 'lib*.so*' -printf '%h\\n' | sort -u | paste -sd:)
exec "$here/${loader}" --library-path "$libraries" "$here/root/usr/bin/${tool}" "$@"
`
}
