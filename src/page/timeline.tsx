import { useMemo } from 'preact/hooks'
import { ACTIVITY_SPAN_MS } from '../base/limits/limits.ts'
import { Chart, HEAD, RANGE_MIN_MS } from './chart.tsx'
import type { Kept } from './hooks.ts'
import { clockTime, counted, OUTCOME_LABELS, span } from './labels.ts'
import { type PlacedBar, rowLayout, TimelineLanes } from './lanes.ts'
import type { MeshView } from './store.ts'
import { Table } from './table.tsx'

const RANGES = [
  ['1 min', 60_000],
  ['5 min', 300_000],
  ['15 min', 900_000],
  ['1 h', ACTIVITY_SPAN_MS],
] as const
/** A longer list would slow the page. */
const LISTED_MAX = 500

/** The page's colours for remote compiles, one for each client. More could not be told apart. */
const CLIENT_COLOURS = ['peer', 'peer-2', 'peer-3', 'peer-4', 'peer-5']
const OTHER_CLIENTS = 'peer-other'

/** The visible time range. `until` is undefined in live mode. */
export interface Section {
  readonly rangeMs: number
  readonly until: number | undefined
  /** Set while its compiles are listed too: those of one merged bar, or all. */
  readonly listed?: PlacedBar | 'all' | undefined
}

/** The machines with their slots as rows, and each compile as a bar. */
export function Timeline({
  mesh,
  section: [chosen, setSection],
}: {
  readonly mesh: MeshView
  readonly section: Kept<Section | undefined>
}) {
  const known = useMemo(() => new TimelineLanes(), [])
  useMemo(() => known.add(mesh.activity.values(), mesh.now, mesh.nodes), [mesh])
  const first = useMemo<Section>(() => ({ rangeMs: rangeWithBars(known, mesh.now), until: undefined }), [])
  const { rangeMs, until, listed } = chosen ?? first
  const to = until ?? mesh.now
  const from = to - rangeMs
  const bars = known.between(from, to)
  const layout = rowLayout(mesh.nodes, bars)
  const nameOf = (machine: string) => known.nameOf(machine)
  // Clients keep their colours while the page is open, and this machine chooses first.
  const colours = useMemo(() => new Map<string, string>(), [])
  const clients = [...new Set(bars.filter(({ outcome }) => outcome === 'peer').map(({ client }) => client))]
  const isOwn = (client: string) => Number(client === mesh.nodes[0]?.id)
  for (const client of clients.sort((a, b) => isOwn(b) - isOwn(a)))
    if (!colours.has(client)) colours.set(client, CLIENT_COLOURS[colours.size] ?? OTHER_CLIENTS)

  /** Shows another time range, and switches to live mode if it reaches the present. */
  const show = (begin: number, end: number) => {
    const rangeMs = Math.min(ACTIVITY_SPAN_MS, Math.max(RANGE_MIN_MS, end - begin))
    const earliest = mesh.now - ACTIVITY_SPAN_MS + rangeMs
    setSection({ rangeMs, until: end >= mesh.now - rangeMs / 100 ? undefined : Math.max(end, earliest) })
  }
  /** A merged bar has no page of its own. The view stops, so that its list stays as it is. */
  const select = (bar: PlacedBar) => {
    if (bar.count > 1) setSection({ rangeMs, until: to, listed: bar })
    else if (bar.link !== undefined) {
      setSection({ rangeMs, until })
      location.hash = bar.link
    }
  }
  const move = (share: number) => show(from + share * rangeMs, to + share * rangeMs)
  return (
    <section class="card" aria-labelledby="machines-title">
      <header class="row">
        <h2 id="machines-title">Timeline</h2>
        <fieldset class="buttons" aria-label="Time shown">
          <button type="button" onClick={() => move(-0.5)} aria-label="Earlier">
            ←
          </button>
          {RANGES.map(([label, ms]) => (
            <button
              type="button"
              key={label}
              aria-pressed={ms === rangeMs}
              onClick={() => show(until === undefined ? mesh.now - ms : to - ms, to)}
            >
              {label}
            </button>
          ))}
          <button type="button" onClick={() => move(0.5)} disabled={until === undefined} aria-label="Later">
            →
          </button>
          <button
            type="button"
            aria-pressed={until === undefined}
            onClick={() => setSection({ rangeMs, until: undefined })}
          >
            Live
          </button>
        </fieldset>
      </header>
      <Legend
        clients={[...colours].flatMap(([client, colour]) =>
          clients.includes(client) ? [[nameOf(client), colour] as const] : [],
        )}
      />
      <div class="chart">
        {/* Not axis labels: the chart shortens a narrow one to nothing. */}
        <ul class="names" aria-label="Machines, from the top" style={{ paddingTop: `${HEAD}px` }}>
          {[...layout.rows].map(([machine, count]) => (
            <li key={machine} title={nameOf(machine)} style={{ height: `${count * layout.rowHeight}px` }}>
              {nameOf(machine)}
            </li>
          ))}
        </ul>
        <Chart {...{ bars, layout, from, to, colours, nameOf }} now={mesh.now} onMove={show} onSelect={select} />
      </div>
      <small class="hint">Drag to see earlier compiles, Ctrl+scroll to zoom. Select a bar for details.</small>
      <button
        type="button"
        class="more"
        aria-expanded={listed !== undefined}
        onClick={() => setSection({ rangeMs, until: to, listed: listed ? undefined : 'all' })}
      >
        {listed ? 'Hide the list' : 'List these compiles'}
      </button>
      {listed && (
        <BarList bars={listed === 'all' ? bars : bars.filter((bar) => isPartOf(listed, bar))} nameOf={nameOf} />
      )}
    </section>
  )
}

/** The shortest preset range that contains a bar. */
function rangeWithBars(known: TimelineLanes, now: number): number {
  const found = RANGES.find(([, ms]) => known.between(now - ms, now).length > 0)
  return found?.[1] ?? RANGES[0][1]
}

function Legend({ clients }: { readonly clients: readonly (readonly [name: string, colour: string])[] }) {
  const names = new Map(clients.map(([name, colour]) => [colour, `for ${colour === OTHER_CLIENTS ? 'others' : name}`]))
  const outcomes = Object.entries(OUTCOME_LABELS).filter(([outcome]) => outcome !== 'peer')
  return (
    <ul class="legend">
      {[...names, ...outcomes].map(([colour, label]) => (
        <li key={colour}>
          <i class="dot" style={{ background: `var(--${colour})` }} />
          {label}
        </li>
      ))}
    </ul>
  )
}

function isPartOf({ machine, row, from, to }: PlacedBar, bar: PlacedBar): boolean {
  return bar.machine === machine && bar.row === row && bar.from >= from && bar.to <= to
}

/** Bars as links, the latest first, for the keyboard and for those that are too narrow to select. */
function BarList({ bars, nameOf }: { readonly bars: readonly PlacedBar[]; readonly nameOf: (id: string) => string }) {
  const rows = bars
    .toSorted((a, b) => b.from - a.from)
    .slice(0, LISTED_MAX)
    .map(({ label, link, machine, outcome, from, to }, index) => (
      <tr key={link ?? index}>
        <th scope="row">{link === undefined ? label : <a href={link}>{label}</a>}</th>
        <td class="files">
          {nameOf(machine)}, {OUTCOME_LABELS[outcome]}
        </td>
        <td class="side">{clockTime(from)}</td>
        <td>{span(to - from)}</td>
      </tr>
    ))
  return (
    <>
      <p class="muted">
        {counted(bars.length, 'compile')}
        {bars.length > LISTED_MAX && `; zoom in for more than the last ${LISTED_MAX}`}
      </p>
      <Table columns={['File', 'Where', 'Started', 'Duration']} side={['Started']} rows={rows} />
    </>
  )
}
