import { GCC_OPTIONS } from '../option-allowlist/gcc.ts'
import type { Family } from './family.ts'

export const GCC: Family = {
  driver: {
    options: GCC_OPTIONS,
    acceptsEndOfOptions: false,
    checksSourcesFirst: false,
    compilesObjectiveC: false,
    runsAssembler: true,
    ltoInterface: 'lto-wrapper',
    implicitOptions: 'specs-files',
    inspectsMachine: false,
    sysrootOverridesSdkRoot: false,
    dependsOnItsName: false,
    isCrossCompiler: false,
    joinsArchitectures: false,
    warnsOfUnusedOptions: false,
  },
  identity: {
    versionLine: /^gcc version ([\w.+-]+)/m,
    programs: ['cc1', 'cc1plus', 'as', 'objcopy'],
    isSelfContained: false,
    isBasedOnLlvm: false,
    // Part of a message. A string that the driver only copies may have been compiled into instructions.
    driverMarker: 'executing gcc version',
    driverSignature: (versionOutput) => /^Configured with: (.+?)\s*$/m.exec(versionOutput)?.[1],
  },
  shipping: {
    compilers: { c: 'cc1', cxx: 'cc1plus' },
    ltoCompiler: 'lto1',
    expectedFiles: ['liblto_plugin.so'],
  },
  includes: {
    searchesFrameworks: false,
    dropsSystemQuoteFolders: true,
    sysrootPrefixes: { bracket: ['=', '$SYSROOT'], other: ['=', '$SYSROOT'] },
    searchesPrefixedLast: false,
    reportsCpathPosition: false,
    readsLineMarkerFiles: true,
    readsImplicitInputs: false,
    warnsOfMissingSysroot: false,
    identifiesFilesByInode: false,
    mayConvertBackslashes: false,
    shortensSystemPaths: true,
  },
  precompiled: {
    suffixes: ['.gch'],
    namesUsedHeader: ['-fpch-preprocess'],
    replacesFirstInclude: true,
    chainsForcedIncludes: false,
    recordsFileTimes: () => false,
  },
  dependencies: {
    translatesWp: false,
    listsProbedHeaders: false,
    acceptsMdWithMmd: true,
  },
  outputs: {
    overwrites: { object: 'if-empty', assembly: 'always', precompile: 'always', dwo: 'if-empty' },
    recordsOptionsInDebugInfo: true,
    honoursEpochSince: 7,
    mapsAllFileNames: true,
    mapsSince: { fileNames: 0, functionNames: 0, literalOptions: 12 },
    variesDwoId: true,
    namesOpenMpAfterInodes: false,
    stampsWithoutSeed: true,
    profileFormat: 'gcda',
  },
  preprocessed: {
    method: 'directives-only',
    args: ['-fdirectives-only', '-fpch-preprocess'],
    workerFlags: ['-nostdinc', '-fpreprocessed', '-fdirectives-only'],
    // Through `_Pragma`, it comes too late for later conditions. gcc itself refuses `__COUNTER__` in a condition.
    unfitNames: ['pop_macro'],
    missesOptionPragmas: true,
    takesMacSdk: false,
    takesSeveralSources: false,
  },
  diagnostics: {
    dependsOnLocale: true,
    hasLinks: true,
  },
}
