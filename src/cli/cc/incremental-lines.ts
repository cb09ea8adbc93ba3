import { list, text } from '../../base/data/shape.ts'
import type { AskAgent } from '../agent-client.ts'

/** Says once for which compilers `--incremental` has no effect. */
export async function incrementalLines(ask: AskAgent): Promise<readonly string[]> {
  return (await ask('incremental-notices', list(text, LINES_MAX)).catch(() => undefined)) ?? []
}

const LINES_MAX = 100
