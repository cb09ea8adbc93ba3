import { join } from 'node:path'
import { lruCache } from '../../base/collections/lru-cache.ts'
import { oncePerObject } from '../../base/collections/memoize.ts'
import { OFFLOADS_EAGERLY } from '../../base/limits/eager-offload.ts'
import { OPTION_SETS_MAX } from '../../base/limits/limits.ts'
import { systemStateFile } from '../../base/state/saved-state.ts'
import { stateFile } from '../../base/state/state-files.ts'
import { LookupThrottle } from '../../execution/serving/lookup-throttle.ts'
import { disk } from '../../inputs/reads.ts'
import { observerBeside } from '../../observer/observer-program.ts'
import type { ClientHost } from '../host.ts'
import { vouchedFor } from './calls/unlisted-options.ts'
import { driverQueries } from './compatible/driver-defaults.ts'
import { startQualification } from './compatible/start-qualification.ts'
import type { GroupComponents, LinkComponents } from './components.ts'
import { GroupVerdicts } from './grouped/group-verdicts.ts'
import { PreprocessorGroups } from './grouped/preprocessor-groups.ts'
import { probeGroups } from './grouped/probe.ts'
import { scansInThreads, startCrawlThread } from './includes/large-scans.ts'
import { ScanAhead, THREAD_CORES_MIN } from './includes/scan-ahead.ts'
import { incrementalComponents } from './incremental/components.ts'
import { PrecompiledHeaders } from './keys/precompiled-headers.ts'
import { LinkInputs } from './links/link-inputs.ts'
import { LinkResults } from './links/link-results.ts'
import { probeLinker } from './links/mach-o/linker-probe.ts'
import { LinkerVerdicts } from './links/mach-o/linker-verdicts.ts'
import type { PortableOptions } from './observed/components.ts'
import { CompatibleLedger } from './plans/compatible-ledger.ts'
import { LinkCosts } from './plans/link-costs.ts'
import { ScannerChecks } from './plans/scanner-checks.ts'
import { TreePacker } from './plans/tree-packer.ts'
import { SecondKeyAttempts } from './second-keys/attempts.ts'
import { type DecisionQuery, driverDecision } from './toolchain/driver-decision.ts'
import { Drivers } from './toolchain/drivers.ts'
import { ImplicitOptions } from './toolchain/implicit-options.ts'
import { addedFlags, type LinkingCall } from './toolchain/linked-compiles.ts'
import { NativeTuning } from './toolchain/native-tuning.ts'
import { StoredIncludeReports } from './trees/include-reports.ts'
import { readMemory, ScanCacheSaver } from './trees/scan-cache-saver.ts'
import { mayBeShown } from './trees/shown-folders.ts'
import { createTreeBuilder } from './trees/tree-builder.ts'
import { treesOnWindows } from './trees/trees-on-windows.ts'

/** Builds the components for C and C++ once for a node, since other tools build on them. */
export const ccComponents = oncePerObject((host: ClientHost) => {
  const { clock, log, self, settings, stateDirectory, version, stops, processes, queries, announcementOf, table } = host
  const memoryFile = { file: join(stateDirectory, 'files.json'), version }
  const saved = readMemory(memoryFile)
  const reports = new StoredIncludeReports({ log }, { stateDirectory })
  stops.add(() => reports.close())
  const seen = { clock, table, processes, queries, saved, reports, scanLarge: scansInThreads() }
  const scanAhead =
    host.cores >= THREAD_CORES_MIN
      ? new ScanAhead({ clock, table, startThread: startCrawlThread }, { isEager: OFFLOADS_EAGERLY })
      : undefined
  stops.add(() => scanAhead?.stop())
  const isWindows = process.platform === 'win32'
  const trees = isWindows
    ? treesOnWindows({ ...seen, drives: process.env['HG_DRIVES'] })
    : createTreeBuilder({ ...seen, mayBeShown, scanAhead })
  const scanCache = new ScanCacheSaver({ clock, log, trees }, memoryFile)
  const precompiled = new PrecompiledHeaders({ cache: host.cache })
  const treePacker = new TreePacker({
    clock,
    trees,
    takesTrees: (peer) => peer === self || (!isWindows && (announcementOf(peer)?.takesTrees ?? false)),
    precompiled,
    sharesDebugInfo: settings.sharedDebugInfo,
  })
  stops.add(() => scanCache.stop())
  const drivers = new Drivers(host)
  const file = stateFile(log, stateDirectory, 'scanner-checks.cbor')
  const scannerChecks = new ScannerChecks({ clock, log, nodeState: host.nodeState, file })
  stops.add(() => scannerChecks.stop())
  const observerDirectory = observerBeside(host.launcherPath)
  const portableOptions = lruCache<string, PortableOptions>(OPTION_SETS_MAX)
  return {
    ...host,
    observing: observerDirectory ? { ...host, drivers, observerDirectory, portableOptions } : undefined,
    vouched: vouchedFor(settings.safeOptions),
    files: disk,
    trees,
    scanCache,
    treePacker,
    scannerChecks,
    secondKeyAttempts: new SecondKeyAttempts(host.cores),
    precompiled,
    incremental: incrementalComponents(host),
    compatible: {
      get byDefault() {
        return settings.compatible
      },
      compilers: startQualification(host),
      drivers: driverQueries(drivers),
      ledger: new CompatibleLedger({ clock }),
    },
    linkedCompiles: { addedFlags: (call: LinkingCall) => addedFlags(queries, call) },
    driverDecisions: { of: (query: DecisionQuery) => driverDecision(drivers, query) },
    nativeTuning: new NativeTuning({ drivers, files: disk }),
    implicitOptions: new ImplicitOptions({ clock, drivers, queries, files: disk }),
    localOnlyLookups: new LookupThrottle(),
    groups: isWindows ? undefined : groupComponents(host),
    links: isWindows ? undefined : linkComponents(host),
  }
})

function groupComponents(host: ClientHost): GroupComponents {
  const { clock, log, stateDirectory, stops } = host
  const file = stateFile(log, stateDirectory, 'groups.cbor')
  const verdicts = new GroupVerdicts({ clock, log, file, probe: (...args) => probeGroups(host, ...args) })
  stops.add(() => verdicts.stop())
  host.flushes.add(() => verdicts.flush())
  return { verdicts, processes: new PreprocessorGroups(host) }
}

function linkComponents(host: ClientHost): LinkComponents {
  const { clock, log, stateDirectory, temporaryFolder, processes, table: files } = host
  const inputs = new LinkInputs(host)
  const verdicts = new LinkerVerdicts({
    queries: host.queries,
    clock,
    log,
    file: systemStateFile(join(stateDirectory, 'probed-linkers')),
    probe: (link) => probeLinker({ files, processes, inputs, temporaryFolder }, link),
  })
  const results = new LinkResults({ ...host.localStore, cache: host.cache }, { cacheBytes: host.settings.cacheSize })
  return { inputs, results, costs: new LinkCosts(), verdicts }
}
