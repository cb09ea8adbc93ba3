import { fields, list, type Shaped, text } from '../base/data/shape.ts'
import { TOOLCHAIN_PATHS_MAX } from '../base/limits/limits.ts'

/** Local compilers that the node could not identify, with the reasons, for `hg doctor`. */
export const isUnidentifiedList = list(fields({ path: text, why: text }), TOOLCHAIN_PATHS_MAX)
export type UnidentifiedList = Shaped<typeof isUnidentifiedList>
