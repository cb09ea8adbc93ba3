import type { Settings } from '../../node/settings/settings-table.ts'
import { unavailableLabel } from '../../status/machine-jobs.ts'
import { textTable } from '../terminal/text-table.ts'
import { type LinkedStatus, pageLink } from './page-link.ts'

/** The banner that a node prints when it starts. */
export function nodeBanner(status: LinkedStatus, settings: Pick<Settings, 'port' | 'httpPort'>): string {
  const pages = status.httpPort === 0 ? 'none' : pageLink(status)
  const rows = textTable([
    ['  id', status.id],
    ['  nodes', status.port === 0 ? 'no port' : `port ${status.port}${otherThan(settings.port, status.port)}`],
    ['  status', `${pages}${otherThan(settings.httpPort, status.httpPort)}`],
    ['  slots', unavailableLabel(status) ?? String(status.slots)],
  ])
  const { name, unsafe, mdns, sandboxMissing } = status
  return [
    `node ${name} is running\n${rows}`,
    unsafe ? `  nothing is sent to other machines because ${unsafe}\n` : '',
    mdns ? '' : '  mDNS is off: name one node with --peer to find the mesh\n',
    sandboxMissing === null
      ? ''
      : `  compiles for other machines are not sandboxed (${sandboxMissing}): see \`hg doctor\`\n`,
  ].join('')
}

function otherThan(wanted: number, got: number): string {
  return wanted === got || wanted === 0 || got === 0 ? '' : ` (${wanted} is taken)`
}
