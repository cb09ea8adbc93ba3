import { added, fields, text } from '../../base/data/shape.ts'
import { TARGET_VARIABLE } from '../../base/launcher/launcher-constants.ts'
import { isPreloadable } from '../../base/paths/file-name.ts'
import type { Tool } from '../../contract/tool.ts'
import type { Call } from '../../execution/calls/call.ts'
import { disk } from '../../inputs/reads.ts'
import { isScanDeps } from '../../toolchain/compiler-names.ts'
import { readTarget } from '../../toolchain/targets.ts'
import type { ToolClient } from '../definition.ts'
import type { ClientHost } from '../host.ts'
import { listProbes } from './compatible/start-qualification.ts'
import { FollowedWrappers } from './followed-wrappers.ts'
import { groupProbes } from './grouped/probe-query.ts'
import { ltoTool } from './lto/lto-tool.ts'
import type { LtoComponents } from './lto/split-link.ts'
import { ccComponents } from './make-components.ts'
import { compilerTool } from './plans/compiler-tool.ts'
import { scanDepsTool } from './plans/scan-deps-tool.ts'
import { programMakers } from './plans/target-peers.ts'
import { targetTool } from './plans/target-tool.ts'
import { WarmUp } from './warm-up.ts'

export function ccClient(host: ClientHost): ToolClient {
  const components = ccComponents(host)
  const { fileView, scratchFolder, followLibrary: library = '' } = host
  const canFollow = process.platform === 'linux' && disk.exists(library) && isPreloadable(library)
  const warmUp = new WarmUp(
    { ...host, tool: compilerTool(components) },
    { path: process.env['PATH'] ?? '', scratchParent: scratchFolder, fileView },
  )
  host.stops.add(() => warmUp.stop())
  const makers = (args: unknown) => {
    const target = namesTarget(args) ? readTarget(args.target) : undefined
    return { makers: target ? programMakers(host.peers(), target).map(({ announcement }) => announcement.name) : [] }
  }
  return {
    toolFor: ccTools(components),
    answers: [
      ['program-makers', makers],
      ['scanner-mismatches', () => components.scannerChecks.all()],
      ['incremental-notices', () => components.incremental.notices.take()],
      ['group-probes', (args) => groupProbes(components, args)],
      ['compatible-probes', (args) => listProbes(components.compatible.compilers, args)],
    ],
    wrappers: new FollowedWrappers(components, { library: canFollow ? library : undefined }),
    buildBegins(beginning) {
      // ninja runs no configure tests, so the warm-up would only compete with its first compiles.
      if (hasCommand(beginning) && /^\S*\bninja(?: |$)/.test(beginning.command)) return
      if (process.platform !== 'win32' && namesCompilers(beginning)) void warmUp.buildBegins(beginning)
    },
    noteCall: (hello) => warmUp.noteCall(hello),
    noteRepeatedLink: (key) => components.links?.results.noteUse(key),
    treeRefused: (peer, id) => components.treePacker.refusedBy(peer, { id }),
    forget: () => components.trees.forget(),
    start: async () => components.scanCache.start(),
  }
}

const hasCommand = fields({ command: text })
const namesTarget = fields({ target: text })
const namesCompilers = fields({ cc: added(text), cxx: added(text) })

/** Link-time optimization is distributed only with the native launcher. */
export type CcClientComponents = LtoComponents & { readonly launcherPath?: string | undefined }

export function ccTools(components: CcClientComponents): (call: Call) => Tool {
  const { launcherPath } = components
  const compilers = launcherPath === undefined ? compilerTool(components) : ltoTool(components, { launcherPath })
  return ({ env, hello }) => {
    if (isScanDeps(hello.compiler)) return scanDepsTool(components)
    if (env.has(TARGET_VARIABLE)) return targetTool(components)
    // A split link would start the compiler by its absolute path.
    return hello.calledAs === undefined ? compilers : compilerTool(components)
  }
}
