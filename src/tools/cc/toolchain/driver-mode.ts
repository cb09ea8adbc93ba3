import { writeFile } from 'node:fs/promises'
import { basename, delimiter, join } from 'node:path'
import { inScratchFolder } from '../../../toolchain/scratch-folder.ts'
import type { AnyToolchain } from '../../../toolchain/toolchain.ts'
import type { ProbeComponents } from '../../../toolchain/toolchain-probe.ts'
import { askToIdentify } from '../../../toolchain/toolchain-process.ts'
import { FAMILIES } from '../families/families.ts'
import { driverCommands } from './driver-commands.ts'

/** How a driver handles `-c x.c`. For clang this depends on the name it is invoked by, for gcc on how it was built. */
export interface DriverMode {
  readonly target: string | undefined
  /** Whether it compiles the file as C++; undefined if it would not compile it at all, like `clang-cpp`. */
  readonly cxx: boolean | undefined
}

/** Queries the driver's mode with `-###`. Rejects if the driver does not answer. */
export function askDriverMode(
  { processes, pathFolders, temporaryFolder }: ProbeComponents,
  driver: string,
): Promise<DriverMode> {
  return inScratchFolder(temporaryFolder, async (cwd) => {
    await writeFile(join(cwd, 'x.c'), '')
    const env = { PATH: pathFolders.join(delimiter), LC_ALL: 'C', TMPDIR: cwd }
    const { stderr } = await askToIdentify(processes, [driver, '-###', '-c', 'x.c'], { cwd, env })
    // Released toolchain IDs take the language from the name of a clang that compiles in its own process.
    const [command = []] = stderr.includes('\n (in-process)') ? [] : driverCommands(stderr)
    return { target: /^Target: (\S+)/m.exec(stderr)?.[1], cxx: compilesCxx(command) }
  })
}

/** clang derives its target and language from the name that it is invoked by. */
export async function dependsOnName(
  components: ProbeComponents,
  { family, driver, target, cxx }: AnyToolchain,
  link: string,
): Promise<boolean> {
  if (!family || !FAMILIES[family].driver.dependsOnItsName || basename(link) === basename(driver)) return false
  const mode = await askDriverMode(components, link)
  return mode.target !== target || mode.cxx !== cxx
}

function compilesCxx([program = '', ...args]: readonly string[]): boolean | undefined {
  const [frontend, plus] = /cc1(plus)?(?:\.exe)?$/.exec(program) ?? []
  if (frontend !== undefined) return plus !== undefined
  if (args[0] !== '-cc1' || args.includes('-E')) return undefined
  return args[args.lastIndexOf('-x') + 1] === 'c++'
}
