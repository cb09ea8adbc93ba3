import { fields, text } from '../../base/data/shape.ts'
import type { NetworkTrust } from './network-trust.ts'

/** Handlers for the requests about networks on the local socket. A node with a mesh key answers null. */
export function networkAnswers(
  trust: NetworkTrust | undefined,
): readonly (readonly [string, (args: unknown) => unknown])[] {
  const nameIn = (args: unknown) => (fields({ name: text })(args) ? args.name : undefined)
  const list = async () => {
    await trust?.refresh()
    return trust?.list() ?? null
  }
  return [
    ['networks', list],
    // Asked after every build, which must not wait for a reading on a trusted network.
    ['networks-if-away', () => (trust?.isAway ? list() : null)],
    ['network-trust', (args) => trust?.trust(nameIn(args)) ?? null],
    ['network-forget', (args) => trust?.forget(nameIn(args)) ?? null],
    ['network-news', () => trust?.takeNews() ?? null],
  ]
}
