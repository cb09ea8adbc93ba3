import { dirname, isAbsolute } from 'node:path'
import { STDOUT_NAME } from '../../../base/paths/file-name.ts'
import { UNPROVEN } from '../../../cache/uncached.ts'
import type { Planned, Tool, Untouched } from '../../../contract/tool.ts'
import { type Call, hasOtherView } from '../../../execution/calls/call.ts'
import { compilerFamily } from '../../../toolchain/compiler-names.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import { parseInvocation } from '../calls/parse-invocation.ts'
import type { CcComponents } from '../components.ts'
import { MODULE_SCANNERS } from '../families/module-scanners.ts'
import { compilerTool } from './compiler-tool.ts'
import { concreteArgs } from './concrete-call.ts'
import { readerWithUnknownFormat } from './diagnostics.ts'
import { planLocalOnly } from './local-only-plans.ts'
import { untouched } from './parsed-compile.ts'

/** Caches `clang-scan-deps -format=p1689 -- clang++ …`, which CMake runs for every C++20 source before it compiles any. */
export function scanDepsTool(components: CcComponents): Tool {
  return { ...compilerTool(components), plan: async (call) => (await plan(components, call)) ?? untouched(call, SCAN) }
}

const SCAN = { kind: 'local', reason: 'preprocess-only', light: true } as const
const FORMAT = '-format=p1689'

async function plan(components: CcComponents, call: Call): Promise<Planned | Untouched | undefined> {
  const { hello, env, options } = call
  const { cwd } = hello
  const [format, separator, compiler = '', ...given] = hello.args
  if (format !== FORMAT || separator !== '--' || !isAbsolute(compiler)) return undefined
  if (!(options.cache || options.recache) || hello.stderrIsTerminal || hasOtherView(components, call)) return undefined
  // The toolchain's ID covers the libraries of a scanner that is installed with it.
  const [scanner, driver] = [hello.compiler, compiler].map((path) => components.table.realPath(path))
  if (scanner === undefined || driver === undefined) return undefined
  if (dirname(scanner) !== dirname(driver) || compilerFamily(driver) === undefined) return undefined
  const toolchain = await components.toolchains.byDriver(compiler, { cwd, env })
  if (toolchain === undefined || MODULE_SCANNERS[toolchain.family] === undefined) return undefined
  if (components.toolchains.runsOtherPrograms({ compiler, args: given, cwd, env })) return undefined

  const compile = { ...call, hello: { ...hello, compiler, tool: compiler, args: given } }
  const args = await concreteArgs(components, compile, toolchain)
  const resolved = { family: toolchain.family, toolchain, compiler, tool: compiler, args, cwd, env }
  const read = parseInvocation(resolved, components.files)
  const parsed = read.kind === 'compile' ? await components.implicitOptions.withInputs(resolved, read) : read
  if (parsed.kind !== 'compile' || parsed.mode !== 'object' || parsed.modules !== undefined) return undefined
  const { dependency } = parsed
  if (dependency?.args[0] !== '-MD' || parsed.extraOutputs.length > 0) return undefined
  const invocation: CompileInvocation = {
    ...parsed,
    mode: 'dependencies',
    output: STDOUT_NAME,
    args: [FORMAT, ...parsed.args],
    extraInputs: [...parsed.extraInputs, scanner],
    modules: { kind: 'named', imports: [] },
  }
  const planned = await planLocalOnly(components, { call: compile, local: SCAN, invocation, toolchain })
  if (planned.kind !== 'action' || planned.caching === undefined) return undefined
  const { caching } = planned
  return {
    ...planned,
    subject: hello.tool,
    reader: readerWithUnknownFormat(call),
    caching: {
      watchInputs: () => caching.watchInputs(),
      // The scanner works out its search path by itself, so only its dependency file shows that it read the tree's files.
      objection: async (produced, ended) => {
        const { outputs, stderr } = produced.result
        return outputs.has(dependency.path) && stderr.length === 0 ? caching.objection(produced, ended) : UNPROVEN
      },
    },
  }
}
