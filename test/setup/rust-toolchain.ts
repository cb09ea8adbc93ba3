import { existsSync } from 'node:fs'
import { machine } from 'node:os'
import { join } from 'node:path'
import { PACKAGES_CACHE } from '../../scripts/packages/npm-package.ts'
import { installFromCondaForge } from './build-tools.ts'

/** That of Debian 13, whose crates the tests build. It links with GNU ld, while newer versions bring their own lld. */
const VERSION = '1.85'
const FOLDER = join(PACKAGES_CACHE, `rust-${VERSION}`)

/** Has the tests' `cargo` and `rustc`. */
export const RUST_BIN = join(FOLDER, 'bin')

export function installRust(): boolean {
  // It links with this machine's C compiler.
  const packages = ['--no-deps', `rust=${VERSION}`, `rust-std-${machine()}-unknown-linux-gnu=${VERSION}`]
  if (!existsSync(FOLDER)) installFromCondaForge(FOLDER, packages)
  return existsSync(FOLDER)
}
