import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { PLAIN_FORMAT } from '../../action/diagnostic-format.ts'
import { PRINTED_MAX_BYTES } from '../../base/limits/limits.ts'
import type { Job, Produced } from '../../contract/action.ts'
import { defectiveOutput } from '../../toolchain/formats/outputs.ts'
import type { ToolComponents } from './components.ts'

/**
 * Compiles without a launcher. The local compiler reads the user's files, and writes to a temporary directory. Undefined if
 * the compile was interrupted, or cannot write to other paths.
 */
export async function compileInPlace(
  { runInNode, temporaryFolder }: Pick<ToolComponents, 'runInNode' | 'temporaryFolder'>,
  { call, action, reader, comparison, caching, listsInputs }: Job & { readonly listsInputs?: true },
  signal: AbortSignal,
): Promise<Produced | undefined> {
  const { compiler, calledAs = compiler, cwd, env } = call.hello
  const names = action.command.outputs
  const folder = await mkdtemp(join(temporaryFolder, 'hg-ahead-'))
  try {
    const added = listsInputs && names.length === 1 ? [join(folder, 'inputs.d')] : []
    const redirected = comparison?.redirectedTo?.(join(folder, 'output'), added[0])
    if (redirected?.paths.length !== names.length) return undefined
    const { ownFormat: format = PLAIN_FORMAT } = reader
    const argv = [calledAs, ...format.args, ...redirected.args]
    caching?.watchInputs()
    const child = await runInNode(argv, { cwd, env, maxBytes: PRINTED_MAX_BYTES }, signal)
    if (child?.exitCode === undefined || signal.aborted) return undefined
    const { exitCode, stdout, stderr, cpuMs: costMs } = child
    const paths = exitCode === 0 ? [...redirected.paths, ...added] : []
    const written = await Promise.all(paths.map((path) => readFile(path)))
    const outputs = new Map(written.slice(0, names.length).map((bytes, at) => [names[at] ?? '', bytes]))
    const isSound = exitCode === 0 && defectiveOutput(action.outputs, outputs) === undefined
    // Diagnostics are stored only in a known format and language, and not if they name a temporary file.
    const mayStore =
      stderr.length === 0 ||
      (reader.format !== undefined && !Buffer.from(stderr).includes(folder) && (await reader.isCommon(stderr)))
    const readFrom = isSound && mayStore ? 'files' : undefined
    return {
      result: { outputs, stdout, stderr, costMs },
      exitCode,
      format,
      readFrom,
      inputList: listsInputs && written[1],
    }
  } finally {
    await rm(folder, { recursive: true, force: true })
  }
}
