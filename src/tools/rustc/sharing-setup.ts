import { existsSync, readFileSync, realpathSync } from 'node:fs'
import { basename, join } from 'node:path'
import { parse } from 'smol-toml'
import { fields, text } from '../../base/data/shape.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { withAncestors } from '../../execution/privacy/marker.ts'
import type { SharingRequest, SharingSetup } from '../definition.ts'

const HOME_NAME = '/mapped/home'

/** cargo's configuration cannot name the home or the checkout, so the options have to come from a shell. */
export function cargoSharingSetup({ cwd, home }: SharingRequest): SharingSetup | undefined {
  const nearest = (name: string) => [...withAncestors([cwd])].find((folder) => existsSync(join(folder, name)))
  const workspace = nearest('Cargo.lock') ?? nearest('Cargo.toml')
  if (workspace === undefined) return undefined
  const workspaceName = mappedName(workspace)
  const ofHome = ['.cargo', '.rustup'].map((folder) => ({ folder, name: `${HOME_NAME}/${folder}` }))
  const prefixes = [...ofHome.map(({ folder, name }) => `$HOME/${folder}=${name}`), `$(pwd -P)=${workspaceName}`]
  return {
    where: `${join(workspace, '.envrc')}, or to the script that runs cargo in that directory`,
    lines: prefixes.map((prefix) => `export RUSTFLAGS="$RUSTFLAGS --remap-path-prefix=${prefix}"`),
    mapped: [
      ...ofHome.flatMap(({ folder, name }) => (home === undefined ? [] : { directory: join(home, folder), name })),
      { directory: realpathSync(workspace), name: workspaceName },
    ],
    notes: [
      'RUSTFLAGS replaces the `rustflags` of cargo’s config.toml, so add those too. It cannot hold paths with spaces.',
      'If you set CARGO_HOME or RUSTUP_HOME, use these in place of the first two directories.',
      `If your team’s script already has another name than ${workspaceName}, keep that, also for your debugger.`,
    ],
  }
}

/** Debuggers keep one rule for a name, so each project needs its own. All members must use the one that was committed. */
function mappedName(workspace: string): string {
  const read = (name: string) => readFileSync(join(workspace, name), 'utf8')
  const committed = ifThere(() => /\$\(pwd -P\)=(\/mapped\/[\w.-]+)/.exec(read('.envrc'))?.[1])
  const manifest: unknown = ifThere(() => parse(read('Cargo.toml')))
  const project = isPackage(manifest) ? manifest.package.name : basename(workspace)
  return committed ?? `/mapped/${project.replace(/[^\w.-]/g, '_')}`
}

const isPackage = fields({ package: fields({ name: text }) })
