import { existsSync } from 'node:fs'
import { release } from 'node:os'
import { outputOf } from '../../base/system/child-processes.ts'

/** A kind of firewall. Nodes announce theirs, so that a peer can suggest the right command for it. */
export type Firewall = keyof typeof FIREWALLS

/** Instructions for opening a local TCP port to peers. `program` is the executable that listens. */
export function portAdvice(firewall: Firewall, port: number, program: string = process.execPath): string {
  return FIREWALLS[firewall].open({ protocol: 'tcp', port, program })
}

/** Instructions for allowing incoming mDNS on this machine. */
export function mdnsAdvice(firewall: Firewall, program: string = process.execPath): string {
  return FIREWALLS[firewall].open({ protocol: 'udp', port: 5353, program })
}

/** Instructions for opening a port on a peer, whose executable path is unknown. Undefined for an unknown firewall. */
export function peerPortAdvice(firewall: string | undefined, port: number): string | undefined {
  if (!isFirewall(firewall)) return undefined
  const rules: FirewallRules = FIREWALLS[firewall]
  return rules.inSettings ?? portAdvice(firewall, port)
}

/** Detects which firewall this machine uses. */
export function localFirewall(platform: NodeJS.Platform = process.platform): Firewall {
  if (platform === 'win32') return 'windows'
  if (platform === 'darwin') return 'macos'
  if (isWsl2()) return 'wsl'
  return PROGRAMS.find(([, program]) => existsSync(program))?.[0] ?? 'iptables'
}

interface Opening {
  readonly protocol: 'tcp' | 'udp'
  readonly port: number
  readonly program: string
}

interface FirewallRules {
  readonly open: (opening: Opening) => string
  /** For firewalls with per-program rules: instructions that do not need the program's path. */
  readonly inSettings?: string
}

const FIREWALLS = {
  ufw: { open: ({ protocol, port }) => `\`sudo ufw allow ${port}/${protocol}\`` },
  firewalld: {
    open: ({ protocol, port }) =>
      `\`sudo firewall-cmd --add-port=${port}/${protocol} --permanent && sudo firewall-cmd --reload\``,
  },
  iptables: { open: ({ protocol, port }) => `\`sudo iptables -I INPUT -p ${protocol} --dport ${port} -j ACCEPT\`` },
  macos: {
    open: ({ program }) => {
      const quoted = `'${program.replaceAll("'", `'\\''`)}'`
      return `\`sudo ${SOCKETFILTERFW} --add ${quoted}; sudo ${SOCKETFILTERFW} --unblockapp ${quoted}\``
    },
    inSettings: 'allow incoming connections for `node` in System Settings > Network > Firewall > Options',
  },
  // A block rule wins over every allow rule, so the program's rules are deleted first.
  windows: {
    open: ({ program }) =>
      `in a Command Prompt run as administrator, \`${NETSH} delete rule name=all dir=in program="${program}"\` (cancelling the firewall's prompt leaves a block rule), then \`${NETSH} add rule name=hybridgrid dir=in action=allow remoteip=localsubnet program="${program}"\``,
    inSettings:
      'in Windows Security > Firewall & network protection > Allow an app through firewall, allow Node.js for the current network profile',
  },
  // In mirrored mode, inbound traffic passes the Hyper-V firewall of Windows, which blocks it by default.
  wsl: {
    open: ({ protocol, port }) =>
      `with WSL's networkingMode=mirrored, in a PowerShell run as administrator, \`New-NetFirewallHyperVRule -DisplayName hybridgrid-${port} -Direction Inbound -VMCreatorId '${WSL_CREATOR_ID}' -Protocol ${protocol.toUpperCase()} -LocalPorts ${port}\``,
  },
} as const satisfies Record<string, FirewallRules>

const SOCKETFILTERFW = '/usr/libexec/ApplicationFirewall/socketfilterfw'
const NETSH = 'netsh advfirewall firewall'
/** The same on every machine. */
const WSL_CREATOR_ID = '{40E0AC32-46A5-438A-A0B2-2B479E8F2E90}'

function isFirewall(word: string | undefined): word is Firewall {
  return word !== undefined && Object.hasOwn(FIREWALLS, word)
}

const PROGRAMS: readonly (readonly [Firewall, string])[] = [
  ['firewalld', '/usr/bin/firewall-cmd'],
  ['ufw', '/usr/sbin/ufw'],
]

/** Whether this Linux runs under WSL 2, by the name of its kernel: `6.6.87.2-microsoft-standard-WSL2`. */
export function isWsl2(kernelRelease: string = release()): boolean {
  return /microsoft-standard/i.test(kernelRelease)
}

/** `nat`, `mirrored` or another mode; undefined outside WSL 2, in a container, and before WSL 2.0, which has no `wslinfo`. */
export function wslNetworkingMode(kernelRelease: string = release(), program = 'wslinfo'): Promise<string | undefined> {
  if (!isWsl2(kernelRelease)) return Promise.resolve(undefined)
  return outputOf([program, '--networking-mode'], { timeout: WSLINFO_MAX_MS }).then((mode) => mode?.trim())
}

/** `wslinfo` answers in milliseconds, and it delays the node's start. */
const WSLINFO_MAX_MS = 2_000
