import type { Command, CommandSections } from './command.ts'
import { builds } from './commands/builds.ts'
import { cacheClear, cacheStats, cacheVerify } from './commands/cache.ts'
import { cacheExport, cacheImport } from './commands/cache-archive.ts'
import { cacheFlush } from './commands/cache-flush.ts'
import { cacheShare } from './commands/cache-share.ts'
import { completionOf } from './commands/completion.ts'
import { configGet, configList, configSet, configUnset } from './commands/config.ts'
import { doctor } from './commands/doctor.ts'
import { headers } from './commands/headers.ts'
import { jobs } from './commands/jobs.ts'
import { localOnlyOff, localOnlyOn, localOnlyStatus } from './commands/local-only.ts'
import { meshInvite, meshJoin, meshKeyNew, meshKeyShow, network } from './commands/mesh.ts'
import { meshKeyRotate } from './commands/mesh-key-rotate.ts'
import { nodeLogs } from './commands/node-logs.ts'
import { nodeRestart } from './commands/node-restart.ts'
import { nodeStart } from './commands/node-start.ts'
import { nodeStatusCommand } from './commands/node-status.ts'
import { nodeStop } from './commands/node-stop.ts'
import { pause, resume } from './commands/pause.ts'
import { peerBlock, peers, peerUnblock } from './commands/peers.ts'
import { selftest } from './commands/selftest.ts'
import { serviceInstall, serviceRemove, serviceStatus } from './commands/service.ts'
import { shellInit } from './commands/shell-init.ts'
import { statsCommand } from './commands/stats.ts'
import { toolchains } from './commands/toolchains.ts'
import { top } from './commands/top.ts'
import { uninstall } from './commands/uninstall.ts'
import { watch } from './commands/watch.ts'
import { why } from './commands/why.ts'

/** Every call of `hg` loads all of these, so a command imports large modules only when it runs. */
export const SECTIONS: CommandSections = {
  'Run a node': [
    nodeStart,
    nodeStop,
    nodeRestart,
    nodeStatusCommand,
    nodeLogs,
    pause,
    resume,
    serviceInstall,
    serviceRemove,
    serviceStatus,
  ],
  'See what happens': [peers, top, watch, statsCommand, builds, jobs, toolchains],
  'Find a problem': [why, headers, doctor, selftest],
  'Manage the cache': [cacheStats, cacheVerify, cacheClear, cacheFlush, cacheExport, cacheImport, cacheShare],
  'Choose who takes part': [
    meshInvite,
    meshJoin,
    meshKeyNew,
    meshKeyShow,
    meshKeyRotate,
    peerBlock,
    peerUnblock,
    network,
  ],
  'Keep a project private': [localOnlyOn, localOnlyOff, localOnlyStatus],
  'Set up this machine': [
    shellInit,
    configSet,
    configGet,
    configUnset,
    configList,
    completionOf(() => COMMANDS),
    uninstall,
  ],
}

/** All `hg` commands, in the order in which the help lists them. */
export const COMMANDS: readonly Command[] = Object.values(SECTIONS).flat()
