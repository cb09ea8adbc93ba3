import { disposable } from '../../../base/async/disposable.ts'
import type { Plan, Produced } from '../../../contract/action.ts'
import { type LauncherConnection, printAll } from '../../../execution/calls/launcher-connection.ts'
import { slotFor } from '../../../execution/calls/suspension.ts'
import { writeFiles } from '../../../execution/planning/delivery.ts'
import { KEEPS_RIGHTS, KEEPS_RIGHTS_IF_EMPTY } from '../../../protocols/launcher-messages.ts'
import { isClangInterface } from '../../../toolchain/formats/outputs.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import { isModuleInterface } from '../calls/module-map.ts'
import type { CcComponents } from '../components.ts'
import { FAMILIES, type Overwriting } from '../families/families.ts'

type Delivered = Pick<Produced, 'result' | 'exitCode'>

/** `writeFiles` with the modes that the compiler would give its outputs. */
export function writeOutputs(
  components: CcComponents,
  invocation: CompileInvocation,
  ...delivery: Parameters<Plan['deliver']>
): Promise<boolean> {
  return writeFiles(components, (path) => modeOfOutput(invocation, path), ...delivery)
}

export function modeOfOutput(invocation: CompileInvocation, path: string): number {
  return (invocation.mode === 'link' ? 0o777 : 0o666) | KEPT_RIGHTS[whenWrittenInto(invocation, path)]
}

const KEPT_RIGHTS = { always: KEEPS_RIGHTS, 'if-empty': KEEPS_RIGHTS_IF_EMPTY, never: 0 } as const

/** Ends a call that compiles and links: the user's own compiler links the object that was compiled elsewhere. */
export async function linkObject(
  { random, localSlots, temporaryFolder, pendingOutputs }: CcComponents,
  invocation: CompileInvocation,
  launcher: LauncherConnection,
  { result }: Delivered,
  note?: string,
): Promise<boolean> {
  const [object] = result.outputs.values()
  if (object === undefined) return false
  const path = `${temporaryFolder}/hg-${random.hex(8)}.o`
  launcher.temporary(path)
  await launcher.write(path, 0o600, object)
  launcher.commit()
  printAll(launcher, result) // The compiler's diagnostics come before the linker's.
  const slot = await slotFor(launcher, localSlots)
  const writing = pendingOutputs.begin(launcher.hello.cwd, [invocation.output])
  using _slot = disposable(() => slot.release())
  using _writing = disposable(() => writing.end())
  const argv = [launcher.hello.compiler, ...linkCommand(invocation, path)]
  const child = await launcher.run({ argv, stdout: 'inherit', stderr: 'inherit', maxBytes: 0 })
  if (child === undefined) return false
  if (note !== undefined) launcher.print('stderr', note)
  await launcher.exit(child.exitCode ?? 128 + (child.signal ?? 0))
  return true
}

/** For a call that both compiles and links: the arguments that link `object` in place of the source. */
export function linkCommand({ args, source }: CompileInvocation, object: string): readonly string[] {
  const at = args.lastIndexOf(source)
  const before = args.slice(0, at)
  // Cancel an `-x c` before the source, so that the driver sees an object. Do not add `-x none` otherwise: whether g++
  // links its library depends on which inputs have an `-x`.
  const ending = before.some((arg) => arg.startsWith('-x')) ? ['-x', 'none'] : []
  return [...before, ...ending, object, ...args.slice(at + 1)]
}

/** When the compiler writes into an existing file at `path`, instead of replacing it with a new one. */
function whenWrittenInto({ family, mode, output, dependency }: WrittenBy, path: string): Overwriting {
  const { overwrites } = FAMILIES[family].outputs
  if (path === dependency?.path) return 'always'
  if (path === output) {
    if (mode === 'dependencies') return 'always'
    return mode === 'link' ? 'never' : overwrites[mode]
  }
  if (path.endsWith('.dwo')) return overwrites.dwo
  return path.endsWith('.dia') || isModuleInterface(path) || isClangInterface(path) ? 'never' : 'always'
}

type WrittenBy = Pick<CompileInvocation, 'family' | 'mode' | 'output' | 'dependency'>
