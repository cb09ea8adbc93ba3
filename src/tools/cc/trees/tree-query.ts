import { mayTargetMsvc } from '../../../toolchain/targets.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import type { SearchPathAnswer } from '../includes/search-paths.ts'
import type { TreeParts } from './closure-tree.ts'
import type { Frontend } from './frontend.ts'

interface CompileContext extends Pick<TreeParts, 'compiler' | 'cwd' | 'outputs' | 'expectsFolders'> {
  readonly toolchain: { readonly target?: string }
  readonly frontend?: Frontend | undefined
}

/** All that `TreeFinder` learns of a call, as plain data. Calls that differ only in other options have the same tree. */
export type TreeQuery = ReturnType<typeof treeQuery>

export function treeQuery(
  { family, mode, source, language, extraInputs, specs, modules, args }: CompileInvocation,
  { toolchain, compiler, cwd, outputs, expectsFolders, frontend }: CompileContext,
  { searchPath, options, looked, implicitInputs, decision }: SearchPathAnswer,
) {
  return {
    family,
    mode,
    source,
    language,
    modules,
    compiler,
    cwd,
    outputs,
    expectsFolders,
    searchPath,
    looked,
    decision,
    defines: options.defines,
    skipsAssertions: options.defines.some((define) => /^NDEBUG\b/.test(define)) && !undefinesNdebug(args),
    forcedIncludes: options.forcedIncludes,
    sysroot: options.sysroot,
    extraInputs: [...extraInputs, ...implicitInputs, ...(specs?.paths ?? [])],
    configName: frontend?.configName,
    searchesIncluders: mayTargetMsvc(toolchain.target ?? '', args),
    warnsOfPrecompiled: args.some((arg) => arg.endsWith('invalid-pch')),
    showsRealPaths: frontend !== undefined || args.includes('-fdiagnostics-absolute-paths'),
  }
}

function undefinesNdebug(args: readonly string[]): boolean {
  return args.some((arg, at) => arg.includes('NDEBUG') && (arg.includes('-U') || args[at - 1] === '-U'))
}
