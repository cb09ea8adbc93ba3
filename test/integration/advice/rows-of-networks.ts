import { SLOW } from '../../lab/slow-tests.ts'
import { labMissing, programsMissing } from '../../lab/support.ts'
import { cured, MET, type Row, row } from './row.ts'

const inNetwork = (links: readonly string[], first = '') =>
  `unshare -n bash -c '${['link set lo up', ...links].map((each) => `ip ${each}; `).join('')}${first} HG_MDNS=on hg doctor; exit'`
const WALL = `nft add table inet wall; nft add chain inet wall out "{ type filter hook output priority 0; }"
  nft add rule inet wall out udp dport 5353 drop;`
/** It ends with its input, when the shell does. */
const HOLDS_PORT = `coproc node -e "dgram.createSocket(\\"udp4\\").bind(5353, console.log); process.stdin.resume().on(\\"end\\", process.exit)"
  read <&$COPROC;`
const CABLE = [
  'link add eth0 type veth peer name router',
  'link set router up',
  'link set eth0 up',
  'address add 198.51.100.2/24 dev eth0',
]

/** Runs a script with mDNS in a network of its own, and then stops the nodes that it has started. */
const withNodes = (script: string) => `export -f on home start port address key; HG_MDNS=on unshare -n bash <<'END'
${['link set lo up', ...CABLE].map((each) => `ip ${each}`).join('; ')}
${script}
for name in desk pc; do on $name hg node stop; done
END`
/** Shows a network card, without which a container gets other advice. */
const AS_ON_HARDWARE = `unshare -m sh -c 'mount -t tmpfs none /sys/class/net; mkdir -p /sys/class/net/eth0/device; exec "$@"' sh`
/** As a VPN that has lost its connection, this redirects packets to an address without a route. */
const DEAD_TUNNEL = `nft add table ip vpn; nft add chain ip vpn out "{ type nat hook output priority 0; }"
  nft add rule ip vpn out udp dport 5353 dnat to 203.0.113.1;`
const UNHEARD_PC = 'HG_MDNS=off start pc'

/** Advice about mDNS. Each command runs in a new network namespace. */
export const NETWORK_ROWS: readonly Row[] = [
  cured('discovery/no-network', 'multicast', inNetwork([]), inNetwork(CABLE), { skip: labMissing() }),
  cured('discovery/port-refused', 'multicast', inNetwork(CABLE, HOLDS_PORT), inNetwork(CABLE), { skip: labMissing() }),
  cured(
    'discovery/send-refused',
    'multicast',
    inNetwork(CABLE, WALL),
    inNetwork(CABLE, `${WALL} nft insert rule inet wall out ip daddr 224.0.0.251 udp dport 5353 accept;`),
    {
      skip: labMissing() || programsMissing('nft'),
    },
  ),
  cured('discovery/no-multicast', 'multicast', inNetwork(CABLE, DEAD_TUNNEL), inNetwork(CABLE), {
    skip: labMissing() || programsMissing('nft'),
  }),
  row(
    'doctor/allow-mdns',
    withNodes(`${UNHEARD_PC}; start desk; ${AS_ON_HARDWARE} hg doctor`),
    withNodes(`${UNHEARD_PC}; start desk --peer $(address pc); ${MET}; hg doctor`),
    { hasOwnNodes: true, gain: /^ok +peers: 1 other node/m, skip: SLOW || labMissing() },
  ),
]
