import { subjectOf } from '../../base/programs/tool-names.ts'
import type { ToolDefinition } from '../definition.ts'
import { gccStylePaths } from '../shared/named-paths.ts'
import { rustcComponents } from './components.ts'
import { RUSTC_TOOLCHAINS } from './rustc-identity.ts'
import { RUSTC_RULES } from './rustc-rules.ts'
import { rustcTool } from './rustc-tool.ts'
import { readsScriptSecret } from './secrets.ts'
import { cargoSharingSetup } from './sharing-setup.ts'

export const RUSTC: ToolDefinition = {
  // With `RUSTC_WRAPPER=hgbuild`, a call of clippy must not pass for a whole build.
  programs: {
    names: ['rustc', 'clippy-driver'],
    isCompiler: true,
    startedBy: ['cargo', 'rustup', 'cargo-*', 'build-script-*', 'build_script_*'],
  },
  toolchains: RUSTC_TOOLCHAINS,
  sharingSetup: cargoSharingSetup,
  client(components) {
    const tool = rustcTool(rustcComponents(components))
    return { toolFor: () => tool }
  },
  describe({ hello, env }) {
    const source = env.has('CARGO_CRATE_NAME') ? hello.args.find((arg) => arg.endsWith('.rs')) : undefined
    return { subject: source ? subjectOf(source, 'rustc') : hello.tool, isCompile: source !== undefined }
  },
  worker: () => ({ rules: RUSTC_RULES }),
  readsSecret: readsScriptSecret,
  namedPaths: gccStylePaths,
  sourcesIn: (args) => args.filter((arg) => arg.endsWith('.rs') && !arg.startsWith('-')),
}
