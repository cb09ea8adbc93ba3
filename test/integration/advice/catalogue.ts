import { COMMON_REASONS, COUNTED_CAUSES } from '../../../src/action/local-reason.ts'
import { SUMMARY_ADVICE } from '../../../src/cli/build/summary-advice.ts'
import { COMPATIBLE_ADVICE } from '../../../src/cli/cc/compatible-hints.ts'
import { DOCTOR_ADVICE } from '../../../src/cli/doctor/doctor-advice.ts'
import { SANDBOX_ADVICE } from '../../../src/cli/doctor/sandbox-hint.ts'
import { SHIPPING_TEXTS } from '../../../src/cli/shipping-hints.ts'
import { NO_DOWNLOADS, NO_UPLOADS, STORAGE_CAUSES, STORAGE_PROBLEMS } from '../../../src/cli/storage-notices.ts'
import { DISCOVERY_FAULTS } from '../../../src/node/libp2p/discovery.ts'
import { EXPLANATIONS, FIREWALL_ADVICE, JOIN_ADVICE } from '../../../src/node/libp2p/unreached-explanations.ts'
import { SAFETY_ADVICE } from '../../../src/node/node-safety.ts'
import { COMMAND_REASONS } from '../../../src/status/command-listing.ts'
import { CHANGE_ADVICE } from '../../../src/status/explanation/change-advice.ts'
import { OBSTACLES } from '../../../src/status/explanation/machines.ts'
import { KEEP_OPTIONS, MISSES, UNCACHED_LINK } from '../../../src/status/reasons.ts'
import { UNCACHED } from '../../../src/status/uncached-reasons.ts'
import {
  CAUSE_ADVICE,
  COST_REPORT,
  NOT_INSTALLED,
  ONLY_PREPROCESSED,
  vouchingAdvice,
} from '../../../src/tools/cc/cause-advice.ts'
import { SHARING_ADVICE } from '../../../src/tools/cc/sharing/advice.ts'
import { TOOL_REASONS } from '../../../src/tools/reasons.ts'
import { OBSERVER_ADVICE } from '../../../src/tools/shared/observed/observer-check.ts'

/** Stands in a piece of advice for a name, a path or a number. */
export const ANYTHING = '…'

type Table<Entry> = Readonly<Record<string, Entry>>

const remedies = (table: Table<(object & { readonly remedy?: string }) | undefined> = {}) =>
  mapped(table, (entry) => entry?.remedy)
const sentences = (table: Table<string | ((one: string, other: string) => string)>) =>
  mapped(table, (entry) => (typeof entry === 'string' ? entry : entry(ANYTHING, ANYTHING)))

const PEER = {
  address: ANYTHING,
  name: ANYTHING,
  version: ANYTHING,
  firewall: undefined,
  port: 9000,
  cannotReachUs: false,
}
const SELF = { version: ANYTHING, port: 9000, firewall: 'ufw' } as const

const TABLES: Table<Table<string | undefined>> = {
  summary: sentences(SUMMARY_ADVICE),
  local: remedies({ ...COMMON_REASONS, ...COUNTED_CAUSES }),
  ...Object.fromEntries(
    Object.entries(TOOL_REASONS).flatMap(([tool, { own, reworded, misses }]) => [
      [tool, remedies({ ...own, ...reworded })],
      [`${tool}-miss`, remedies(misses)],
    ]),
  ),
  cause: remedies({
    ...CAUSE_ADVICE,
    'needs-tree': ONLY_PREPROCESSED,
    'cost-report': COST_REPORT,
    'installed-source': NOT_INSTALLED,
    vouch: vouchingAdvice(ANYTHING),
  }),
  miss: { ...remedies(MISSES), 'same-options': KEEP_OPTIONS },
  uncached: remedies({ ...UNCACHED, link: UNCACHED_LINK }),
  sharing: sentences(SHARING_ADVICE),
  command: remedies(COMMAND_REASONS),
  change: { ...sentences(CHANGE_ADVICE), ...remedies(Object.fromEntries(OBSTACLES)) },
  doctor: sentences(DOCTOR_ADVICE),
  safety: sentences(SAFETY_ADVICE),
  sandbox: sentences(SANDBOX_ADVICE),
  observer: sentences(OBSERVER_ADVICE),
  compatible: {
    ...sentences(COMPATIBLE_ADVICE),
    'install-clang': COMPATIBLE_ADVICE['install-clang'](`\`sudo apt install ${ANYTHING}`),
  },
  join: sentences(JOIN_ADVICE),
  firewall: sentences(FIREWALL_ADVICE),
  discovery: mapped(DISCOVERY_FAULTS, ({ hint }) => hint),
  unreached: mapped(EXPLANATIONS, (explain) => explain(ANYTHING, PEER, SELF).hint.replace(`${PEER.port}`, ANYTHING)),
  shipping: mapped(SHIPPING_TEXTS, (texts) =>
    texts({ lack: ANYTHING, compilers: ANYTHING, gaps: [] })[1].replace('0 slots', ANYTHING),
  ),
  storage: {
    ...mapped({ ...STORAGE_PROBLEMS, 'no-uploads': NO_UPLOADS, 'no-downloads': NO_DOWNLOADS }, ([, hint]) => hint),
    ...mapped(STORAGE_CAUSES, ([, [, hint]]) => hint),
  },
}

/** Every piece of advice in the summary, `hg why` and `hg doctor`, by a name such as `local/traced`. */
export const ADVICE: ReadonlyMap<string, string> = new Map(
  Object.entries(TABLES).flatMap(([prefix, table]) =>
    Object.entries(table).flatMap(([name, text]) => (text ? [[`${prefix}/${name}`, text] as const] : [])),
  ),
)

/** Finds a piece of advice in what a command has printed, however that wraps its lines. */
export function patternOf(text: string): RegExp {
  const escaped = text.replace(/[.*+?^${}()|[\]\\]/g, '\\$&')
  // The program calls itself `hybridgrid` where `hg` is Mercurial.
  return new RegExp(
    escaped.replaceAll('`hg ', '`(?:hg|hybridgrid) ').replaceAll(' ', '\\s+').replaceAll(ANYTHING, '.*?'),
    's',
  )
}

function mapped<Entry>(table: Table<Entry>, textOf: (entry: Entry) => string | undefined): Table<string | undefined> {
  return Object.fromEntries(Object.entries(table).map(([name, entry]) => [name, textOf(entry)]))
}
