import { hasText } from '../../../base/files/has-text.ts'
import { disk } from '../../../inputs/reads.ts'
import { FAMILY_NAMES } from '../../../toolchain/toolchain.ts'
import { FAMILIES } from '../families/families.ts'

const MARKERS = FAMILY_NAMES.map((family) => FAMILIES[family].identity.driverMarker)

/** Whether a file looks like the driver of gcc or clang. No other program may be run to find out what it is. */
export async function hasDriverMarker(file: string): Promise<boolean> {
  for (const marker of MARKERS) if (await hasText(file, marker)) return true
  return false
}

/** Like `hasDriverMarker`, but reads the whole file at once. False if it cannot be read. */
export function hasDriverMarkerSync(file: string): boolean {
  const bytes = disk.read(file)
  return MARKERS.some((marker) => bytes?.includes(marker))
}
