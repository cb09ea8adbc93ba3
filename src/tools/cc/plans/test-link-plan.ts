import type { TreeFile } from '../../../action/input-tree.ts'
import { sha256 } from '../../../base/data/digest.ts'
import { inFolder } from '../../../base/paths/file-name.ts'
import { whyNothingToStore } from '../../../cache/cacheable.ts'
import { InputCheck } from '../../../cache/inputs/input-check.ts'
import { unlessProven } from '../../../cache/uncached.ts'
import type { Produced } from '../../../contract/action.ts'
import type { Planned } from '../../../contract/tool.ts'
import type { Call } from '../../../execution/calls/call.ts'
import { writeFiles } from '../../../execution/planning/delivery.ts'
import { hasRandomName, type RandomNames, randomNamesOf } from '../calls/random-names.ts'
import type { CcComponents } from '../components.ts'
import { type ActionDescription, actionKey } from '../keys/action-key.ts'
import { identityOf, withFailures } from '../keys/identity.ts'
import { storedObject } from '../keys/test-results.ts'
import { quotesSource } from '../links/quoted-sources.ts'
import { readerWithUnknownFormat } from './diagnostics.ts'
import type { LinkJob } from './link-action.ts'
import { isDeliverable, type LinkAction, linkAction, mayWrite, withMessages } from './link-action.ts'

/** Plans the link of a configure test whose object was compiled separately, as in CMake. Undefined if it is not cached. */
export async function planTestLink(components: CcComponents, job: LinkJob): Promise<Planned | undefined> {
  const { call, toolchain, link } = job
  const { cwd, stderrIsTerminal } = call.hello
  const { args, output } = link
  const randomNames = randomNamesOf({ cwd, args })
  // LTO objects hide the names, and so are never cached themselves.
  if (stderrIsTerminal || (link.optimizes && randomNames.length > 0)) return undefined
  const identify = async () => {
    const action = await linkAction(components, job)
    const description = action && described(components, call, action, randomNames)
    return description && { action, description, key: actionKey(description) }
  }
  const before = await identify()
  if (before?.action.outputs.length !== 1 || !mayWrite(components, cwd, [output])) return undefined
  const { action, description, key } = before
  const check = new InputCheck(components, call.began)

  async function isValid({ result, exitCode }: Produced): Promise<boolean> {
    if (whyNothingToStore({ exitCode: 0, stdoutBytes: result.stdout.length }) !== undefined) return false
    if (quotesSource(result.stderr) || (exitCode === 0 && !isDeliverable(components, call, action, result)))
      return false
    const present = await components.toolchains.byDriver(call.hello.compiler)
    const now = present?.id === toolchain.id && (await action.isComplete()) ? await identify() : undefined
    return now?.key === key && check.areUnchanged(now.action.paths)
  }

  return {
    kind: 'action',
    subject: call.hello.tool,
    isCompile: false,
    action: {
      command: { toolchain: toolchain.id, args, cwd, env: [], outputs: [output] },
      inputs: undefined,
      outputs: [{ path: output, kind: 'program' }],
      size: { source: inFolder(cwd, output), bytes: 0 },
      identity: withFailures(components.table, call, identityOf({ ...description, outputs: [output] })),
    },
    policy: {
      where: 'local',
      priority: 'build',
      localReason: 'configure-test',
      light: true,
      cache: { lookup: 'local', store: 'later', isProbe: true, isPrivate: true },
    },
    // The key has the locale, so the messages are valid as they are.
    reader: { ...readerWithUnknownFormat(call), isCommon: async () => true },
    caching: {
      watchInputs: () => check.watch(action.paths),
      objection: (produced) => unlessProven(isValid(produced)),
    },
    deliver: (...delivery) => writeFiles(components, () => 0o777, ...delivery),
  }
}

/** The link without its random names, which its objects contain, too. Undefined if they are in more than debug information. */
function described(
  { table }: CcComponents,
  call: Call,
  action: LinkAction,
  randomNames: RandomNames,
): ActionDescription | undefined {
  const description = withMessages(action, call, [])
  const files: TreeFile[] = []
  for (const file of description.tree.files) {
    if (hasRandomName(file.path, randomNames)) {
      const bytes = table.read(file.path, file.bytes)
      const stored = bytes && sha256(bytes) === file.digest && storedObject(randomNames, bytes)
      if (!stored) return undefined
      files.push({ ...file, digest: sha256(stored) })
    } else files.push(file)
  }
  return { ...description, tree: { ...description.tree, files }, randomNames }
}
