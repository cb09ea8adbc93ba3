import { availableParallelism, homedir, release, totalmem } from 'node:os'
import { parseJson } from '../../base/data/json.ts'
import { printable } from '../../base/data/printable.ts'
import { messageOf } from '../../base/errors.ts'
import { outputOf } from '../../base/system/child-processes.ts'
import { allHomes } from '../../base/system/user-home.ts'
import { SETTINGS, type SettingName, type Settings } from '../../node/settings/settings-table.ts'
import { isNodeStatus, isWorkerList, type WorkerStatus } from '../../status/snapshot.ts'
import type { Context } from '../command.ts'
import { isLogLine, LOG_LEVELS, lastLogLines } from '../commands/node-logs.ts'
import { toolchainListing, toolchainProblems } from '../commands/toolchains.ts'
import { nodeSettings } from '../nodes/node-settings.ts'
import { packageVersion } from '../package-folder.ts'
import { byteSize, cut, duration } from '../terminal/wording.ts'
import { compilersInPath } from '../wrappers/programs-in-path.ts'
import type { CheckContext } from './diagnosis.ts'
import { firstLineOf, PROGRAM_MAX_MS, runChecks } from './doctor-checks.ts'

/** The lines of each section, by its key in `--json`. */
export type BugReport = Readonly<Record<keyof typeof TITLES, readonly string[]>>

const TITLES = {
  versions: 'Versions and platform',
  compilers: 'Compilers in PATH',
  shipped: 'Compilers sent between machines',
  settings: 'Settings from this shell and config.toml',
  checks: 'hg doctor',
  mesh: 'Mesh',
  log: 'Recent log',
} as const

const LOG_LINES = 60

/** Collects what a bug report needs. It works without a node and with broken settings, since that is when it is needed. */
export async function bugReport(context: Omit<CheckContext, 'settings'>): Promise<BugReport> {
  const { ask, stateDirectory, env } = context
  const redact = redactor(env, [homedir(), ...allHomes()])
  const section = async (collect: () => Promise<readonly string[]>) => {
    const lines = await collect().catch((error) => [`not available: ${messageOf(error).split('\n', 1)[0]}`])
    return lines.map(redact)
  }
  return {
    versions: await section(() => versionLines(context)),
    compilers: await section(() => compilerLines(env)),
    shipped: await section(() => shippedLines(context)),
    settings: await section(async () => settingLines(await nodeSettings({}, context))),
    checks: await section(async () => {
      const findings = await runChecks({ ...context, settings: await nodeSettings({}, context) })
      return findings.map(({ verdict, check, found }) => `${verdict.padEnd(4)} ${check}: ${found}`)
    }),
    mesh: await section(async () => ((await ask('peers', isWorkerList)) ?? []).flatMap(workerLines)),
    log: await section(async () =>
      (await lastLogLines(stateDirectory, LOG_LINES)).flatMap((line) => publishableLine(line, redact) ?? []),
    ),
  }
}

/** Markdown that also reads well in a terminal: indented lines are code blocks, which no text can break out of. */
export function bugReportText(report: BugReport): string {
  const sections = Object.entries(TITLES).map(([key, title]) => {
    const lines = report[key as keyof BugReport]
    return `### ${title}\n\n${(lines.length === 0 ? ['none'] : lines).map((line) => `    ${printable(line)}\n`).join('')}`
  })
  return sections.join('\n')
}

async function versionLines({ ask, stateDirectory, env }: Omit<CheckContext, 'settings'>): Promise<readonly string[]> {
  const node = await ask('status', isNodeStatus).then(
    (status) => (status === undefined ? 'none' : `version ${status.version}, mDNS ${status.mdns ? 'on' : 'off'}`),
    messageOf,
  )
  return [
    `hybridgrid ${packageVersion}, Node.js ${process.versions.node}`,
    `${process.platform} ${process.arch}, kernel ${release()}, ${availableParallelism()} cores, ${byteSize(totalmem())}`,
    `running node: ${node}`,
    `state directory: ${stateDirectory}`,
    ...(process.platform === 'darwin' ? await macFacts(env) : []),
  ]
}

function compilerLines(env: Context['env']): Promise<readonly string[]> {
  const programs = Array.from(compilersInPath(env.PATH ?? '').values(), ([first = '']) => first)
  return Promise.all(
    programs
      .toSorted()
      .map(async (path) => `${path}: ${(await firstLineOf(path, ['--version'], env)) ?? 'does not run'}`),
  )
}

async function shippedLines(context: Parameters<typeof toolchainListing>[0]): Promise<readonly string[]> {
  const listing = await toolchainListing(context)
  const lines = listing.shipped.map(
    ({ id, version, from, state }) => `${id.slice(0, 8)} ${version ?? 'a compiler'} from ${from}: ${state}`,
  )
  return [...lines, ...toolchainProblems(listing)]
}

/** Numbers and switches cannot be secrets. Of other settings only these are shown, so that a new one is private by default. */
const SHOWN_SETTINGS: ReadonlySet<SettingName> = new Set([
  'name',
  'httpHost',
  'peers',
  'cacheHttp',
  'ahead',
  'logLevel',
])

function settingLines(settings: Settings): readonly string[] {
  return (Object.keys(SETTINGS) as readonly SettingName[]).map((name) => {
    const value: unknown = settings[name]
    const isShown = typeof value === 'number' || typeof value === 'boolean' || SHOWN_SETTINGS.has(name)
    return `${SETTINGS[name].key} = ${value === undefined ? '(not set)' : isShown ? JSON.stringify(value) : '(set)'}`
  })
}

function workerLines(worker: WorkerStatus): readonly string[] {
  const { name, self, version, os, arch, slots, role, sandboxed, failing, foundBy, upMs, toolchains } = worker
  const facts = [
    `version ${version}`,
    `${os} ${arch}`,
    `${slots} slots`,
    role,
    sandboxed ? 'sandboxed' : 'no sandbox',
    ...(failing ? ['failing'] : []),
    ...(foundBy ? [`found by ${foundBy}`] : []),
    `up ${duration(upMs)}`,
  ]
  return [
    `${name}${self ? ' (this machine)' : ''}: ${facts.join(', ')}`,
    ...toolchains.map((toolchain) => `  ${toolchain.id.slice(0, 8)} ${toolchain.version} (${toolchain.target})`),
  ]
}

/** Fields whose text is shown. Others, such as the arguments of a compile, may hold secrets or source code. */
const SHOWN_FIELDS: ReadonlySet<string> = new Set([
  'address',
  'compiler',
  'errno',
  'hint',
  'name',
  'peer',
  'protocol',
  'target',
  'tool',
  'version',
  'why',
])

/** What a node prints when it crashes or cannot start. */
const CRASH_LINE = /^(?:\w*Error\b|error: |FATAL ERROR| {2}hint: | +at \S)/
const LINE_MAX_LENGTH = 400

/** A line of the node's log as it may be published; undefined if nothing of it is known to be safe. */
function publishableLine(line: string, redact: (text: string) => string): string | undefined {
  const entry = parseJson(line)
  if (!isLogLine(entry)) return CRASH_LINE.test(line) ? cut(redact(line), LINE_MAX_LENGTH) : undefined
  const { time, level, msg, ...rest } = entry
  const details = Object.entries(rest).map(([name, value]) => {
    if (typeof value === 'number' || typeof value === 'boolean') return ` ${name}=${value}`
    // Compilers quote the source below the first line of a message.
    const shown = typeof value === 'string' && SHOWN_FIELDS.has(name) ? redact(value).split(/[\r\n]/, 1)[0] : undefined
    return ` ${name}=${shown === undefined ? '[removed]' : `"${shown}"`}`
  })
  const at = new Date(time).toJSON() ?? time
  return cut(`${at} ${LOG_LEVELS.get(level) ?? level} ${redact(msg)}${details.join('')}`, LINE_MAX_LENGTH)
}

/** Names of variables whose values are treated as secrets wherever they appear. */
const SECRET_NAME = /KEY|TOKEN|SECRET|PASS|CREDENTIAL|AUTH|COOKIE|PRIVATE/i
/** Shorter values, such as `1` or `true`, would match all over the text. */
const SECRET_MIN_LENGTH = 6

const REMOVED = '[removed]'

const PATTERNS: readonly (readonly [pattern: RegExp, replacement: string])[] = [
  [/[0-9a-f]{32,}/gi, REMOVED], // A mesh key, or most of one.
  [/(?<=:\/\/)[^/\s@]+@/g, `${REMOVED}@`], // A login in a URL.
  [/(?<![\w-])(-D ?\w+=)\S.*/g, `$1${REMOVED}`], // A macro's value, which may contain spaces.
  // A compiler's error may repeat source code. A quoted name or path says what is missing, and stays.
  [/(?<=\berror: (?:#error|static.assert\w* failed)).+/g, ` ${REMOVED}`],
  [/(?<=\berror: .*)(?<!\w)(?:'(?![\w./+=-]*')[^']*'?|‘(?![\w./+=-]*’)[^’]*’?)/g, REMOVED],
]

/** Returns a function that removes secrets from a text, and shortens the user's home directories to `~`. */
export function redactor(env: NodeJS.ProcessEnv, homes: readonly string[]): (text: string) => string {
  const secrets = Object.entries(env).flatMap(([name, value = '']) =>
    SECRET_NAME.test(name) && value.length >= SECRET_MIN_LENGTH ? [[value, REMOVED] as const] : [],
  )
  const directories = homes.filter((home) => /[\\/]./.test(home)).map((home) => [home, '~'] as const)
  // The longest first: one may be part of another.
  const literals = [...secrets, ...directories].toSorted(([a], [b]) => b.length - a.length)
  return (text) => {
    const plain = literals.reduce((rest, [value, replacement]) => rest.replaceAll(value, replacement), text)
    return PATTERNS.reduce((rest, [pattern, replacement]) => rest.replace(pattern, replacement), plain)
  }
}

/** Apple documents neither behaviour of its tools in /usr/bin. Both decide how often a build has to ask the compiler. */
const QUESTIONS = [
  {
    question: 'make sets SDKROOT',
    script: `printf 'a:\\n\\t@echo $$SDKROOT\\n' | /usr/bin/make -f -`,
    sign: /\S/,
  },
  {
    question: 'cc searches /usr/local/include despite -isysroot',
    script: `sdk=$(/usr/bin/xcrun --show-sdk-path) && /usr/bin/cc -isysroot "$sdk" -### -c -x c /dev/null 2>&1`,
    sign: /"(?:-I)?\/usr\/local\/include"/,
  },
] as const

/** Lines for a bug report that only a real Mac can supply. The user's variables would hide what the tools do by themselves. */
function macFacts({ DEVELOPER_DIR }: Context['env']): Promise<readonly string[]> {
  const options = { env: { PATH: '/usr/bin:/bin', DEVELOPER_DIR }, timeout: PROGRAM_MAX_MS }
  return Promise.all(
    QUESTIONS.map(async ({ question, script, sign }) => {
      const printed = await outputOf(['/bin/sh', '-c', script], options)
      return `${question}: ${printed === undefined ? 'unknown' : sign.test(printed) ? 'yes' : 'no'}`
    }),
  )
}
