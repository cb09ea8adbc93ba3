import { firstGuarded } from '../../../action/shown-paths.ts'
import { baseName, isDevice, withSuffix } from '../../../base/paths/file-name.ts'
import type { CompileInvocation, CompilerCall } from '../calls/invocation.ts'
import { NO_FILES } from '../calls/local-files.ts'
import { isModuleInterface } from '../calls/module-map.ts'
import { parseInvocation } from '../calls/parse-invocation.ts'
import { argsWithoutLink } from '../calls/reading-options.ts'

export interface TreeArguments {
  /** The arguments for the worker's compiler. Inputs are at the client's paths, so no path needs rewriting. */
  readonly args: readonly string[]
  /** The output paths as given in `args`, starting with the object or assembly file. */
  readonly outputs: readonly string[]
}

/** The arguments and outputs with which a worker compiles an input tree. */
export function treeArguments(invocation: CompileInvocation): TreeArguments {
  const { mode, args, source, language } = invocation
  if (mode !== 'link') return { args, outputs: outputsOf(invocation) }
  // The link runs locally, so the worker only compiles the object for it.
  const object = withSuffix(baseName(source), LINKED_SUFFIX)
  return { args: ['-c', ...argsWithoutLink(invocation), '-x', language, source, '-o', object], outputs: [object] }
}

/** A suffix that no build uses. With plain `.o`, the cache could give another call's object. */
const LINKED_SUFFIX = '.linked.o'

/** The arguments and outputs of a local-only action: the call as given, including its link step. */
export function localOnlyArguments(invocation: CompileInvocation): TreeArguments {
  return { args: invocation.args, outputs: outputsOf(invocation) }
}

/** An untrusted command line as a worker receives it, invoked as `tool` in `cwd`. */
export interface UntrustedCall extends Omit<CompilerCall, 'env' | 'toolchain'> {
  /** The files that the client asks for. */
  readonly outputs?: readonly string[]
}

/**
 * Validates a command line on the worker with the same allowlist that clients use. Returns the outputs if it is a
 * distributable compile, dependency list or module scan, and otherwise undefined. All paths refer to the sandbox.
 */
export function checkedTreeOutputs(call: UntrustedCall): readonly string[] | undefined {
  const { family, tool, args, cwd, outputs = [], tolerance } = call
  if (args.some((arg) => arg.includes('\0') || arg.startsWith('@'))) return undefined
  if (firstGuarded(cwd, ['.', ...outputs]) !== undefined) return undefined
  const invocation = parseInvocation({ family, tool, args, cwd, env: new Map(), tolerance }, NO_FILES)
  if (invocation.kind === 'compile') {
    // The module map, which names the exported interface, has not arrived yet.
    const exported = invocation.modules?.kind === 'map' ? outputs.filter(isModuleInterface).slice(0, 1) : []
    return invocation.mode === 'link' ? undefined : [...outputsOf(invocation), ...exported]
  }
  const { localOnly } = invocation
  if (localOnly?.mode !== 'dependencies' || invocation.reason === 'configure-test') return undefined
  return localOnly.modules === undefined || localOnly.modules.kind === 'scan' ? outputsOf(localOnly) : undefined
}

function outputsOf({ output, dependency, extraOutputs }: CompileInvocation): readonly string[] {
  const depends = dependency === undefined || isDevice(dependency.path) ? [] : [dependency.path]
  return [output, ...depends, ...extraOutputs]
}
