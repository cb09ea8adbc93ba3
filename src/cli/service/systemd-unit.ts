import { PEER_COMPILE_WEIGHT } from '../../base/limits/limits.ts'
import { SERVICE_ABOUT, type ServiceProgram } from './service-program.ts'

/**
 * A systemd unit. The system service runs as a dynamic user that can write only to its directories under `/var`.
 * Further systemd hardening would prevent the node from creating its compile sandboxes.
 */
export function systemdUnit(
  { command, variables }: ServiceProgram,
  scope: 'user' | 'system',
  environmentFile?: string,
): string {
  const isSystem = scope === 'system'
  return section('Unit', [
    `Description=${SERVICE_ABOUT}`,
    ...(isSystem ? ['Wants=network-online.target', 'After=network-online.target'] : []),
  ])
    .concat(
      section('Service', [
        `ExecStart=${command.map((word) => quoted(word).replaceAll('$', '$$$$')).join(' ')}`,
        ...Object.entries(variables).map(([name, value]) => `Environment=${quoted(`${name}=${value}`)}`),
        ...(environmentFile === undefined ? [] : [`EnvironmentFile=${literalPath(environmentFile)}`]),
        ...(isSystem ? [...DYNAMIC_USER, ...LOW_PRIORITY] : []),
        'Restart=on-failure',
        'RestartSec=10',
        '# Exit code 2 means an invalid setting, which a restart does not fix.',
        'RestartPreventExitStatus=2',
      ]),
    )
    .concat(section('Install', [`WantedBy=${isSystem ? 'multi-user' : 'default'}.target`]).trimEnd(), '\n')
}

const DYNAMIC_USER = [
  'DynamicUser=yes',
  'StateDirectory=hybridgrid',
  'CacheDirectory=hybridgrid',
  '# Since systemd 257 these are mounted noexec. The sandbox is built in the cache directory, and runs from there.',
  'ExecPaths=-/var/cache/private/hybridgrid -/var/lib/private/hybridgrid',
]

/** The system service only works for others, and may not ask systemd for a scope for its compiles. */
const LOW_PRIORITY = [
  '# Weights count only among siblings, so the service runs beside user.slice.',
  'Slice=-.slice',
  `CPUWeight=${PEER_COMPILE_WEIGHT}`,
  `IOWeight=${PEER_COMPILE_WEIGHT}`,
]

function section(name: string, lines: readonly string[]): string {
  return `[${name}]\n${lines.join('\n')}\n\n`
}

/** `EnvironmentFile` takes no quotes, and expands wildcards and specifiers (systemd.exec(5)). */
function literalPath(path: string): string {
  return path.replace(/[\\*?[]/g, '\\$&').replaceAll('%', '%%')
}

/** Quotes per systemd.syntax(7), and escapes `%`, which starts a specifier (systemd.unit(5)). */
function quoted(word: string): string {
  const escaped = word.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n').replaceAll('%', '%%')
  return `"${escaped}"`
}
