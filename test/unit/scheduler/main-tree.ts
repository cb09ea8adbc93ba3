import { NO_PATHS } from '../../../src/cache/inputs/input-check.ts'
import type { PackedTree } from '../../../src/tools/cc/plans/tree-packer.ts'
import { REQUEST, shipmentOf } from '../worker/worker-rig.ts'

/** The input tree of a `main.c` without headers. */
export const TREE: PackedTree = {
  request: REQUEST,
  shipment: shipmentOf({ '/home/ada/project/main.c': 'int main(void) { return 0; }\n' }),
  clocks: { usesDate: false, usesTime: false, usesTimestamp: false },
  inputs: () => NO_PATHS,
  pathStates: () => [],
  distributable: true,
}
