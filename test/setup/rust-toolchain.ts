import { existsSync } from 'node:fs'
import { machine } from 'node:os'
import { join } from 'node:path'
import { PACKAGES_CACHE } from '../../scripts/packages/npm-package.ts'
import { installFromCondaForge } from './build-tools.ts'

/** That of Debian 13, whose crates the tests build. It links with GNU ld, while newer versions bring their own lld. */
const OLDEST = '1.85'
const NEWEST = '1.96'

/** These have `cargo` and `rustc`. */
export const RUST_BIN = join(PACKAGES_CACHE, `rust-${OLDEST}/bin`)
export const NEWEST_RUST_BIN = join(PACKAGES_CACHE, `rust-${NEWEST}/bin`)
/** The component rust-src for the newest version, apart from its toolchain. */
export const RUST_SOURCE = join(PACKAGES_CACHE, `rust-src-${NEWEST}`)

/** Has the newest cargo behave as its successors do by default. */
export const NEXT_CARGO = {
  RUSTC_BOOTSTRAP: '1',
  CARGO_UNSTABLE_BUILD_DIR_NEW_LAYOUT: 'true',
  CARGO_UNSTABLE_CARGO_LINTS: 'true',
}

export function installRust(): boolean {
  const host = `rust-std-${machine()}-unknown-linux-gnu`
  return [
    install(OLDEST, 'rust', host),
    install(NEWEST, 'rust', host, 'rust-std-wasm32-unknown-unknown', 'rust-std-aarch64-apple-darwin'),
    install(NEWEST, 'rust-src'),
  ].every(Boolean)
}

/** Without its dependencies, rustc links with this machine's C compiler. */
function install(version: string, ...names: readonly string[]): boolean {
  const folder = join(PACKAGES_CACHE, `${names[0]}-${version}`)
  if (!existsSync(folder)) installFromCondaForge(folder, ['--no-deps', ...names.map((name) => `${name}=${version}`)])
  return existsSync(folder)
}
