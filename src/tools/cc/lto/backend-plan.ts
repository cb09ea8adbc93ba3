import { readFile, writeFile } from 'node:fs/promises'
import type { TreeFile } from '../../../action/input-tree.ts'
import { sha256 } from '../../../base/data/digest.ts'
import { InputCheck, pathsIn } from '../../../cache/inputs/input-check.ts'
import type { Planned, Untouched } from '../../../contract/tool.ts'
import type { Call } from '../../../execution/calls/call.ts'
import { VERBATIM_READER } from '../../../execution/planning/delivery.ts'
import { printed } from '../../../execution/remote/remote-result.ts'
import type { TreeShipment } from '../../../execution/remote/shipment.ts'
import type { KnownPeer } from '../../../scheduler/peers/peer-table.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import {
  type BackendOptions,
  backendArgs,
  moduleName,
  REMOTE_FOLDER,
  REMOTE_INDEX,
  REMOTE_OUTPUT,
} from '../thin-lto/backend-args.ts'
import { parseModuleIndex } from '../thin-lto/module-index.ts'
import { acceptSilent, partPlan, untouchedPart } from './part-plan.ts'
import type { LtoComponents } from './split-link.ts'
import type { ThinModule } from './thin-modules.ts'

export interface BackendInit {
  readonly toolchain: Toolchain
  readonly options: BackendOptions
  readonly module: ThinModule
  /** All modules of the link, by the paths that indexes have for them. */
  readonly modules: ReadonlyMap<string, ThinModule>
  /** The index that lld wrote. */
  readonly index: string
  /** Where a local run finds its index and the modules, and writes the object. */
  readonly local: { readonly index: string; readonly output: string; pathOf(module: ThinModule): string }
}

/**
 * Plans the ThinLTO backend of one module. Its inputs are numbered in the order of imports, and its index is rewritten to
 * match, so the key has none of lld's temporary names. Rejects if the index is not understood.
 */
export async function planBackend(
  components: LtoComponents,
  call: Call,
  { toolchain, options, module, modules, local, ...init }: BackendInit,
): Promise<Planned | Untouched> {
  const { cwd } = call.hello
  const subject = `${module.name} (ThinLTO)`
  const index = parseModuleIndex(await readFile(init.index))
  if (index === undefined) throw new Error(`the index of ${module.name} has an unknown format`)
  const moduleAt = (path: string) => {
    const found = modules.get(path)
    if (found === undefined) throw new Error(`the index of ${module.name} names a file that is no module`)
    return found
  }
  const localIndex = index.renamed((path) => local.pathOf(moduleAt(path)))
  await writeFile(local.index, localIndex)

  const inputs = [...new Set([module, ...index.paths.map(moduleAt)])].sort((a, b) => a.rank - b.rank)
  const nameOf = (input: ThinModule) => moduleName(inputs.indexOf(input))
  const portable = index.renamed((path) => nameOf(moduleAt(path)))
  const files = [remoteFile(REMOTE_INDEX, { digest: sha256(portable), bytes: portable.length })]
  const origins: string[] = []
  for (const input of inputs) {
    const contents = await input.contents()
    if (contents === undefined) return untouchedPart(subject, 'unknown-language')
    if (contents.readsFiles) return untouchedPart(subject, 'assembler-input')
    files.push(remoteFile(nameOf(input), contents))
    origins.push(...contents.origins)
  }

  const args = backendArgs(options, { module: nameOf(module), index: REMOTE_INDEX, output: REMOTE_OUTPUT })
  const command = { toolchain: toolchain.id, args, cwd: REMOTE_FOLDER, env: [], outputs: [REMOTE_OUTPUT] }
  const tree = { files, links: [], folders: [REMOTE_FOLDER], absent: [] }
  const compiler = toolchain.driver
  const contents: TreeShipment['contents'] = (at) =>
    at === 0 ? portable : files[at] && inputs[at - 1]?.read(files[at].digest)
  const check = new InputCheck(components, call.began)
  const modulePaths = inputs.map(({ path }) => path)
  const paths = { files: pathsIn(cwd, modulePaths), probed: [] }
  // An earlier backend of the link may have hashed a module.
  const isUnchanged = () => inputs.every((input) => input.isUnchanged()) && check.areUnchanged(paths)
  call.times.treeMs = components.clock.now() - call.began.now
  return {
    ...partPlan(call, {
      subject,
      command,
      description: { ...command, compiler, tree },
      inputs: { kind: 'tree', compiler, tree, contents },
      origins,
      bytes: (await module.contents())?.bytes ?? 0,
      output: REMOTE_OUTPUT,
      staged: local.output,
    }),
    policy: { where: 'any', priority: 'build', retries: true, hedges: true, cache: { lookup: 'mesh', store: 'now' } },
    reader: VERBATIM_READER, // If a backend prints anything, the link runs again without a distributor.
    remote: {
      constraints: () => ({ only: new Set(backendPeers(components, toolchain).map(({ id }) => id)) }),
      actionFor: (action) => action,
      accept: acceptSilent,
    },
    caching: {
      watchInputs: () => check.watch(paths),
      async objection({ result, readFrom }) {
        if (printed(result)) return { reason: 'messages-unrepeatable' }
        return readFrom === 'copies' || (await isUnchanged()) ? undefined : { reason: 'changed' }
      },
    },
  }
}

/** The peers that run backends with this toolchain. */
export function backendPeers({ peers, treePacker }: LtoComponents, toolchain: Toolchain): readonly KnownPeer[] {
  return peers().filter(
    ({ id, announcement }) =>
      treePacker.mayGoTo(id, toolchain) &&
      announcement.toolchains.some((each) => each.id === toolchain.id && each.compilesPartitions),
  )
}

function remoteFile(name: string, { digest, bytes }: Pick<TreeFile, 'digest' | 'bytes'>): TreeFile {
  return { path: `${REMOTE_FOLDER}/${name}`, digest, bytes, mtimeSeconds: 0 }
}
