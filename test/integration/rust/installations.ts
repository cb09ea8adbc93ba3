import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { findInPath } from '../../../src/toolchain/toolchain-driver.ts'

// Each function installs something into `folder` unless that exists, and returns the directory to put first in PATH.

export const [RUSTUP, CCACHE, MOLD] = ['rustup', 'ccache', 'mold'].map((name) =>
  findInPath(name, process.env['PATH']?.split(':') ?? []),
)

/** Homebrew's proxies are scripts that set variables and start a link to rustup. */
export function homebrewRustup(folder: string, rustBin: string): string {
  return once(folder, (bin) => {
    mkdirSync(join(folder, 'toolchains'))
    symlinkSync(dirname(rustBin), join(folder, 'toolchains/tested'))
    const variables = `RUSTUP_HOME="${folder}" CARGO_HOME="${folder}" RUSTUP_TOOLCHAIN=tested`
    for (const name of ['rustup', 'cargo', 'rustc']) {
      symlinkSync(RUSTUP ?? '', join(folder, name))
      writeFileSync(join(bin, name), `#!/bin/bash\n${variables} exec "${folder}/${name}" "$@"\n`, { mode: 0o755 })
    }
  })
}

/** Nix's rustc is a script that adds the options in a variable. */
export function nixWrapper(folder: string, rustBin: string): string {
  const script = `#!/bin/bash\nmore=($NIX_RUSTFLAGS)\nexec ${rustBin}/rustc "$@" "\${more[@]}"\n`
  return once(folder, (bin) => writeFileSync(join(bin, 'rustc'), script, { mode: 0o755 }))
}

export function ccacheAsCc(folder: string): string {
  return once(folder, (bin) => symlinkSync(CCACHE ?? '', join(bin, 'cc')))
}

/** The same toolchain at another path, with further components. */
export function toolchainCopy(folder: string, rustBin: string, ...components: readonly string[]): string {
  const parts = [rustBin, ...[dirname(rustBin), ...components].map((each) => join(each, 'lib'))]
  return once(folder, () => execFileSync('cp', ['-a', ...parts, folder]))
}

/** A further copy of what `toolchainCopy` has made. Its hard links take no room, but change the ctimes of the original. */
export function linkedToolchain(folder: string, copyBin: string, ...components: readonly string[]): string {
  return once(folder, () => {
    execFileSync('cp', ['-al', copyBin, join(dirname(copyBin), 'lib'), folder])
    for (const component of components) execFileSync('cp', ['-a', join(component, 'lib'), folder])
  })
}

function once(folder: string, install: (bin: string) => void): string {
  const bin = join(folder, 'bin')
  if (existsSync(bin)) return bin
  mkdirSync(bin, { recursive: true })
  install(bin)
  return bin
}
