import { basename } from 'node:path'
import type { TreeFile } from '../../../action/input-tree.ts'
import { asBuffer } from '../../../base/data/bytes.ts'
import { loaded } from '../../../base/data/content.ts'
import type { CompileResult } from '../../../cache/compile-result.ts'
import type { ActionIdentity } from '../../../contract/action.ts'
import type { ToolchainId } from '../../../toolchain/toolchain.ts'
import { actionKey } from '../../cc/keys/action-key.ts'
import { movedBytes, movedMessages, movedOutputs, movedText, type PathMap, reversed } from '../../shared/path-map.ts'
import type { DeviceStep } from './device-step.ts'

/** The names of nvcc's temporary files begin with this, followed by its process ID. */
const TEMPORARY = 'tmpxft_'
/** No text has this byte, so it can begin and end a placeholder. */
const MARK = '\0'

export interface StepIdentityInit {
  readonly step: DeviceStep
  readonly toolchain: ToolchainId
  readonly cwd: string
  /** The step's inputs, in order. */
  readonly files: readonly TreeFile[]
  readonly contents: readonly Uint8Array[]
}

/**
 * How the cache knows a run of cicc or ptxas. The key and the stored result have placeholders for the names of temporary
 * files, and a hit gets those of its own call. Undefined if a name might do more than appear as text.
 */
export function stepIdentity({ step, toolchain, cwd, files, contents }: StepIdentityInit): ActionIdentity | undefined {
  const { program, args, outputs } = step
  const temporaries = args.filter((arg) => basename(arg).startsWith(TEMPORARY))
  const hasOtherFiles = [...step.inputs, ...outputs].some((path) => !temporaries.includes(path))
  // Results are edited byte by byte, and code for link-time optimization is not text.
  const isForLto = args.includes('-olto') || args.includes('-lto')
  if (hasOtherFiles || isForLto || temporaries.some((path) => /[^ -~]/.test(path))) return undefined
  if (contents.some((bytes) => asBuffer(bytes).includes(TEMPORARY))) return undefined
  const names = placeholdersFor(temporaries)
  const neutral = (text: string) => movedText(text, names)
  const description = {
    toolchain,
    compiler: program,
    cwd: mayRecordDirectory(step) ? cwd : '',
    args: args.map(neutral),
    env: [],
    tree: { files: files.map((file) => ({ ...file, path: neutral(file.path) })), links: [], folders: [] },
    hasNoHeaders: true,
  }
  const storedNames = new Map(outputs.map((path, at) => [path, `output-${at}`]))
  const ownNames = new Map([...storedNames].map(([path, stored]) => [stored, path]))
  return {
    key: actionKey(description),
    description,
    names: [...storedNames.values()],
    toStored(result) {
      // What ptxas writes is binary, and is stored as it is.
      const texts = textsOf(result, program === 'cicc')
      const stored = texts.some((bytes) => bytes.includes(0)) ? undefined : renamed(step, result, storedNames, names)
      return stored && textsOf(stored, true).every((bytes) => !asBuffer(bytes).includes(TEMPORARY)) ? stored : undefined
    },
    fromStored: (result) => renamed(step, result, ownNames, reversed(names)),
  }
}

/** cicc is told the name of the source, which may be relative, and completes the names in its line tables. */
function mayRecordDirectory({ program, args, hasLineTables, unlisted }: DeviceStep): boolean {
  const isAbsolute = args.some((arg, at) => args[at - 1] === '--orig_src_file_name' && arg.startsWith('/'))
  return unlisted.length > 0 || (program === 'cicc' && (hasLineTables || !isAbsolute))
}

/** Longer names come first, because a path ends in its base name, and one name may begin with another. */
function placeholdersFor(paths: readonly string[]): PathMap {
  const pairs = paths.flatMap((path, at) => [
    [path, `${MARK}path ${at}${MARK}`] as const,
    [basename(path), `${MARK}name ${at}${MARK}`] as const,
  ])
  return pairs.toSorted(([a], [b]) => b.length - a.length)
}

function textsOf({ outputs, stdout, stderr, diagnostics }: CompileResult, withOutputs: boolean): readonly Uint8Array[] {
  return [stdout, stderr, ...(diagnostics?.values() ?? []), ...(withOutputs ? loaded(outputs).values() : [])]
}

function renamed(
  { program }: DeviceStep,
  result: CompileResult,
  outputNames: ReadonlyMap<string, string>,
  names: PathMap,
): CompileResult | undefined {
  const move = (text: string) => movedText(text, names)
  const texts = program === 'cicc' ? [...loaded(result.outputs)] : []
  const contents = new Map(texts.map(([name, bytes]) => [name, movedBytes(bytes, move) ?? bytes]))
  const nameOf = (name: string) => outputNames.get(name) ?? name
  return movedMessages(movedOutputs(result, nameOf, contents), move)
}
