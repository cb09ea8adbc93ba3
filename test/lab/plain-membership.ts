import { systemClock } from '../../src/base/clock.ts'
import { TrustedNetwork } from '../../src/node/invite/trusted-network.ts'
import type { MembershipInit } from '../../src/node/make-membership.ts'

/** For a node that runs in the test's own process, and never trusts the network. */
export const PLAIN_MEMBERSHIP: MembershipInit = {
  mayHide: false,
  network: new TrustedNetwork({ clock: systemClock, exchange: async () => undefined, adopt: () => undefined }),
  report: () => true,
}
