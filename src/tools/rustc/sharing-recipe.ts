import { existsSync, realpathSync } from 'node:fs'
import { join } from 'node:path'
import { withAncestors } from '../../scheduler/privacy/marker.ts'
import type { SharingRecipe, SharingRequest } from '../definition.ts'

const [HOME_NAME, WORKSPACE_NAME] = ['/mapped/home', '/mapped/workspace']

/** cargo's configuration cannot name the home or the checkout, so the options have to come from a shell. */
export function cargoSharingRecipe({ cwd, home }: SharingRequest): SharingRecipe | undefined {
  const nearest = (name: string) => [...withAncestors([cwd])].find((folder) => existsSync(join(folder, name)))
  const workspace = nearest('Cargo.lock') ?? nearest('Cargo.toml')
  if (workspace === undefined) return undefined
  const ofHome = ['.cargo', '.rustup'].map((folder) => ({ folder, name: `${HOME_NAME}/${folder}` }))
  const prefixes = [...ofHome.map(({ folder, name }) => `$HOME/${folder}=${name}`), `$(pwd -P)=${WORKSPACE_NAME}`]
  return {
    where: `${join(workspace, '.envrc')}, or to the script that runs cargo in that directory`,
    lines: prefixes.map((prefix) => `export RUSTFLAGS="$RUSTFLAGS --remap-path-prefix=${prefix}"`),
    mapped: [
      ...ofHome.flatMap(({ folder, name }) => (home === undefined ? [] : { directory: join(home, folder), name })),
      { directory: realpathSync(workspace), name: WORKSPACE_NAME },
    ],
    notes: [
      'RUSTFLAGS replaces the `rustflags` of cargo’s config.toml, so add those too. It cannot hold paths with spaces.',
      'If you set CARGO_HOME or RUSTUP_HOME, use these in place of the first two directories.',
    ],
  }
}
