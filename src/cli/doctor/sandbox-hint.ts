/** The sysctl settings that can forbid user namespaces, with their forbidding and allowing values. */
const SWITCHES = [
  { name: 'kernel.unprivileged_userns_clone', forbidding: '0', allowing: '1' }, // Debian, Arch.
  { name: 'kernel.apparmor_restrict_unprivileged_userns', forbidding: '1', allowing: '0' }, // Ubuntu.
  { name: 'user.max_user_namespaces', forbidding: '0', allowing: '10000' }, // Red Hat, hardened systems.
] as const

/** Marker files of Docker and Podman. */
const IN_CONTAINERS = ['/.dockerenv', '/run/.containerenv'] as const

export interface SandboxHintInit {
  readonly isRoot: boolean
  /** The program that creates the namespaces. */
  readonly sandbox: string
  readonly env: NodeJS.ProcessEnv
}

/**
 * A hint for enabling the sandbox on this Linux system; undefined if no known obstacle is found. `read` returns a
 * system file's trimmed text, or undefined if it is missing.
 */
export function sandboxHint(
  read: (path: string) => string | undefined,
  { isRoot, sandbox, env }: SandboxHintInit,
): string | undefined {
  const forbidding = SWITCHES.filter(
    ({ name, forbidding }) => read(`/proc/sys/${name.replace('.', '/')}`) === forbidding,
  )
  // With CAP_SYS_ADMIN, root needs no user namespace, which the host or the container's capabilities may rule out.
  const needsRight = forbidding.length > 0 || (isRoot && !mayMapRoot(read('/proc/self/status') ?? ''))
  // The kubelet sets this variable in every container.
  if (env.KUBERNETES_SERVICE_HOST) {
    const right = needsRight ? `${isRoot ? '' : 'runAsUser: 0, '}capabilities: {add: [SYS_ADMIN]}, ` : ''
    return SANDBOX_ADVICE['kubernetes'](right)
  }
  if (IN_CONTAINERS.some((path) => read(path) !== undefined)) {
    const right = needsRight ? `${isRoot ? '' : '--user root '}--cap-add SYS_ADMIN ` : ''
    return SANDBOX_ADVICE['container'](right)
  }
  if (!isRoot && forbidding.length === 1 && forbidding[0]?.name.includes('apparmor')) {
    const name = `${APPARMOR_PROFILE}-local` // Not the one that the Debian package owns.
    const [profile, file] = [apparmorProfile(sandbox, name).replaceAll("'", `'\\''`), `/etc/apparmor.d/${name}`]
    return SANDBOX_ADVICE['apparmor'](profile, file)
  }
  if (!isRoot && forbidding.length > 0) {
    const settings = forbidding.map(({ name, allowing }) => `${name}=${allowing}`)
    return SANDBOX_ADVICE['user-namespaces'](settings.join(' '))
  }
  // This process inherited a seccomp filter, most likely from its service.
  if (/^Seccomp:\s*2$/m.test(read('/proc/self/status') ?? '')) return SANDBOX_ADVICE['service']
  if (read('/sys/fs/selinux/enforce') === '1') return SANDBOX_ADVICE['selinux']
  return undefined
}

/** How to allow the sandbox. The tests follow each piece by its name. */
export const SANDBOX_ADVICE = {
  kubernetes: (right: string) =>
    `give the container \`securityContext: {${right}seccompProfile: {type: Unconfined}, appArmorProfile: {type: Unconfined}}\``,
  container: (right: string) =>
    `start the container with \`${right}--security-opt seccomp=unconfined --security-opt apparmor=unconfined\``,
  apparmor: (profile: string, file: string) =>
    `let AppArmor allow it with \`echo '${profile}' | sudo tee ${file} && sudo apparmor_parser -r ${file}\`, and restart the node`,
  'user-namespaces': (settings: string) =>
    `allow user namespaces with \`sudo sysctl -w ${settings}\` (a file in /etc/sysctl.d makes that permanent), and restart the node`,
  service: 'take `RestrictNamespaces=` and `SystemCallFilter=` out of the service that starts the node',
  selinux: 'see whether SELinux refused it with `sudo ausearch -m avc -c sandbox`',
} as const

/** CAP_SETFCAP: without it, root cannot be root of a user namespace. Source: user_namespaces(7). */
const MAP_ROOT = 1n << 31n

function mayMapRoot(status: string): boolean {
  const rights = /^CapEff:\s*([\da-f]+)$/m.exec(status)?.[1]
  return rights === undefined || (BigInt(`0x${rights}`) & MAP_ROOT) !== 0n
}

/** The profile's name, and that of its file in /etc/apparmor.d. */
export const APPARMOR_PROFILE = 'hybridgrid-sandbox'

/** An AppArmor profile that lets one program create user namespaces, which Ubuntu 24.04 and later forbid by default. One line. */
export function apparmorProfile(program: string, name: string = APPARMOR_PROFILE): string {
  return `abi <abi/4.0>, profile ${name} "${program.replace(/["\\*?[\]{}^]/g, '\\$&')}" flags=(unconfined) { userns, }`
}
