import { subjectOf } from '../../base/tool-names.ts'
import type { ToolDefinition } from '../definition.ts'
import { rustcComponents } from './components.ts'
import { RUSTC_TOOLCHAINS } from './rustc-identity.ts'
import { RUSTC_RULES } from './rustc-rules.ts'
import { rustcTool } from './rustc-tool.ts'

export const RUSTC: ToolDefinition = {
  // With `RUSTC_WRAPPER=hgbuild`, a call of clippy must not pass for a whole build.
  programs: {
    names: ['rustc', 'clippy-driver'],
    isCompiler: true,
    startedBy: ['cargo', 'rustup', 'build-script-build', 'build-script-main'],
  },
  toolchains: RUSTC_TOOLCHAINS,
  client(components) {
    const tool = rustcTool(rustcComponents(components))
    return { toolFor: () => tool }
  },
  describe({ hello, env }) {
    const source = env.has('CARGO_CRATE_NAME') ? hello.args.find((arg) => arg.endsWith('.rs')) : undefined
    return { subject: source ? subjectOf(source, 'rustc') : hello.tool, isCompile: source !== undefined }
  },
  worker: () => ({ rules: RUSTC_RULES }),
  sourcesIn: (args) => args.filter((arg) => arg.endsWith('.rs') && !arg.startsWith('-')),
}
