import { isNormalPath } from '../../base/paths/normal-path.ts'
import type { RunnableToolchain } from '../../contract/worker-rules.ts'
import { disk } from '../../inputs/reads.ts'
import { sourceMarker, sysrootOf } from './rustc-identity.ts'

/**
 * Lets an installed rustc serve a client that has it in another directory. Outputs name that directory only if the standard
 * library's source is installed. rustc then gets the client's as its sysroot, which is a link to its own.
 */
export function relocatedToolchain(own: RunnableToolchain, clientDriver: string): RunnableToolchain {
  const { toolchain, runner } = own
  const { driver } = toolchain
  const links = disk.exists(sourceMarker(driver)) ? [{ path: sysrootOf(clientDriver), target: sysrootOf(driver) }] : []
  const args = links.map(({ path }) => `--sysroot=${path}`)
  return {
    ...own,
    partToPlace(tree) {
      if (!links.every(({ path }) => isNormalPath(path))) return undefined
      const part = own.partToPlace({ ...tree, links: [...tree.links, ...links] }, driver)
      return links.every((link) => part?.links.includes(link)) ? part : undefined
    },
    runner: {
      get view() {
        return runner.view
      },
      run: (request, signal) => runner.run({ ...request, compiler: driver, args: [...args, ...request.args] }, signal),
    },
  }
}
