import { list, text } from '../base/data/shape.ts'
import type { AskAgent } from './agent-client.ts'

const isNews = list(text, Number.POSITIVE_INFINITY)

/** What the node has to say about who is a member. It says most of this only once. */
export async function meshNews(
  ask: AskAgent,
  query: 'mesh-news' | 'upgrade-news' = 'mesh-news',
): Promise<readonly string[]> {
  return (await ask(query, isNews).catch(() => undefined)) ?? [] // The node may have stopped.
}
