import { fields, flag } from '../../base/data/shape.ts'
import type { BuildSummary } from '../../status/snapshot.ts'
import type { AskAgent } from '../agent-client.ts'

/** What a build's summary advises. The tests follow each piece by its name. */
export const SUMMARY_ADVICE = {
  'prefix-compiler': (variable: string, compiler: string) =>
    `put hgbuild before the compiler, as in \`${variable}="hgbuild ${compiler}"\``,
  'cmake-launcher': 'reconfigure it with `-DCMAKE_C_COMPILER_LAUNCHER=hgbuild -DCMAKE_CXX_COMPILER_LAUNCHER=hgbuild`',
  'replace-bear': '`hgbuild --compile-commands compile_commands.json` records them without Bear',
  'cargo-config':
    'unless that was clippy, remove any wrapper, such as sccache, from its config.toml, or else update hybridgrid',
  'cargo-variable': (variable: string) => `unset ${variable} to use it`,
  'share-cache': '`hg cache share` shows how to reuse such results',
  'all-cores': '`hgbuild --all-cores` would start the next ones on the idle cores',
  incremental: '`hgbuild --incremental` would compile further edits without parsing the headers again',
  'thin-lto':
    'compiling and linking with `-flto=thin` would use all cores, though the program’s size and speed may change',
  'see-peers': '`hg peers` shows why',
} as const

const isShowAnswer = fields({ isNew: flag })

/** Whether a hint is yet to be shown. A running node says so only once. */
export async function isNewHint(ask: AskAgent, hint: string): Promise<boolean> {
  return (await ask('show-hint', isShowAnswer, { hint }).catch(() => undefined))?.isNew === true
}

/** The hint for a long build that compiled one file at a time on this machine. */
export async function allCoresLines(
  ask: AskAgent,
  { leftCoresIdle }: Pick<BuildSummary, 'leftCoresIdle'>,
): Promise<readonly string[]> {
  if (!leftCoresIdle || !(await isNewHint(ask, 'all-cores'))) return []
  return [`this build compiled one file at a time; ${SUMMARY_ADVICE['all-cores']}`]
}
