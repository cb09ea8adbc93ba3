import { messageOf } from '../../base/errors.ts'
import type { Logger } from '../../base/log.ts'
import { TrustedNetwork } from '../../node/invite/trusted-network.ts'
import type { Context } from '../command.ts'
import { packageVersion } from '../package-folder.ts'
import { changeKey, type KeyAnswersComponents } from './key-change.ts'

/** Connects `--trust-network` to the network, the key file and the restarts of this process's node. */
export function trustedNetwork(
  components: KeyAnswersComponents & Pick<Context, 'clock' | 'terminal'> & { readonly log: Logger },
): TrustedNetwork {
  const { clock, log, terminal } = components
  let adopting: Promise<void> = Promise.resolve()
  const network: TrustedNetwork = new TrustedNetwork({
    clock,
    exchange: async (address, offer) => {
      const { dialInviter } = await import('../../node/invite/dial-inviter.ts') // Lazy: most nodes never need it.
      const { NO_CODE } = await import('../../node/invite/exchange.ts')
      const attempt = await dialInviter(clock, address, {
        ...NO_CODE,
        name: offer.name,
        offer,
        version: packageVersion,
      })
      return attempt.outcome === 'offered' ? attempt.offer : undefined
    },
    adopt: (key, name) => {
      const adopt = async () => {
        await changeKey(components, { key, replaces: true })
        terminal.err(`node ${components.settings().name} has joined the mesh of ${name}\n`)
      }
      // One at a time, so that the last key is the one that stays.
      adopting = adopting.then(adopt).catch((error: unknown) => {
        network.close()
        log.warn(`cannot join the mesh of ${name}`, { why: messageOf(error) })
      })
    },
  })
  return network
}
