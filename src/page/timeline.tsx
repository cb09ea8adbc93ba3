import type { CustomSeriesRenderItem } from 'echarts'
import { CustomChart } from 'echarts/charts'
import { DataZoomInsideComponent, GridComponent, TooltipComponent } from 'echarts/components'
import { type ECharts, init, use } from 'echarts/core'
import { CanvasRenderer } from 'echarts/renderers'
import { useEffect, useMemo, useRef, useState } from 'preact/hooks'
import { ACTIVITY_SPAN_MS } from '../base/limits/limits.ts'
import type { BarOutcome } from './bars.ts'
import { clockTime, OUTCOME_LABELS, span } from './labels.ts'
import { joinNarrow, type PlacedBar, rowLayout, TimelineLanes } from './lanes.ts'
import type { MeshView } from './store.ts'

use([CustomChart, GridComponent, TooltipComponent, DataZoomInsideComponent, CanvasRenderer])

/** Padding above the first row, and room for the time axis below the last. */
const HEAD = 8
const FOOT = 28

const RANGES = [
  ['1 min', 60_000],
  ['5 min', 300_000],
  ['15 min', 900_000],
  ['1 h', ACTIVITY_SPAN_MS],
] as const
/** The zoom limit; in a shorter range, one compile is wider than the chart. */
const RANGE_MIN_MS = 2_000

/** The page's colours for remote compiles, one for each client. More could not be told apart. */
const CLIENT_COLOURS = ['peer', 'peer-2', 'peer-3', 'peer-4', 'peer-5']
const OTHER_CLIENTS = 'peer-other'

interface Lane {
  readonly machine: string
  readonly row: number
}

/** The visible time range. `until` is undefined in live mode. */
interface Section {
  readonly rangeMs: number
  readonly until: number | undefined
}

/** The machines with their slots as rows, and each compile as a bar. */
export function Timeline({ mesh }: { readonly mesh: MeshView }) {
  const holder = useRef<HTMLDivElement>(null)
  const chart = useRef<ECharts | undefined>(undefined)
  const known = useMemo(() => new TimelineLanes(), [])
  useMemo(() => known.add(mesh.activity.values(), mesh.now, mesh.nodes), [mesh])
  const [{ rangeMs, until }, setSection] = useState<Section>(() => {
    return { rangeMs: rangeWithBars(known, mesh.now), until: undefined }
  })
  const to = until ?? mesh.now
  const from = to - rangeMs
  const bars = known.between(from, to)
  const { rowHeight: row, rows } = rowLayout(mesh.nodes, bars)
  const lanes = [...rows].flatMap(([machine, count]) => Array.from({ length: count }, (_, row) => ({ machine, row })))
  // Clients keep their colours while the page is open, and this machine chooses first.
  const colours = useMemo(() => new Map<string, string>(), [])
  const clients = [...new Set(bars.filter(({ outcome }) => outcome === 'peer').map(({ client }) => client))]
  const isOwn = (client: string) => Number(client === mesh.nodes[0]?.name)
  for (const client of clients.sort((a, b) => isOwn(b) - isOwn(a)))
    if (!colours.has(client)) colours.set(client, CLIENT_COLOURS[colours.size] ?? OTHER_CLIENTS)
  const height = HEAD + FOOT + lanes.length * row

  /** Shows another time range, and switches to live mode if it reaches the present. */
  const show = (begin: number, end: number) => {
    const rangeMs = Math.min(ACTIVITY_SPAN_MS, Math.max(RANGE_MIN_MS, end - begin))
    const earliest = mesh.now - ACTIVITY_SPAN_MS + rangeMs
    setSection({ rangeMs, until: end >= mesh.now - rangeMs / 100 ? undefined : Math.max(end, earliest) })
  }
  const moved = useRef(show)
  moved.current = show

  useEffect(() => {
    if (holder.current === null) return
    const made = init(holder.current)
    chart.current = made
    const resize = new ResizeObserver(([entry]) => {
      if (entry !== undefined && Math.round(entry.contentRect.width) !== made.getWidth()) made.resize()
    })
    resize.observe(holder.current)
    made.on('click', ({ data }) => {
      const link = data instanceof Object && 'link' in data ? data.link : undefined
      if (typeof link === 'string') location.hash = link
    })
    made.on('datazoom', () => {
      const { dataZoom: [zoom] = [] } = made.getOption() as { dataZoom?: { startValue: number; endValue: number }[] }
      if (zoom !== undefined) moved.current(zoom.startValue, zoom.endValue)
    })
    return () => {
      resize.disconnect()
      made.dispose()
    }
  }, [])

  useEffect(() => {
    const made = chart.current
    if (made === undefined) return
    if (made.getHeight() !== height) made.resize({ height })
    const width = Math.max(200, made.getWidth())
    made.setOption(
      optionsOf(joinNarrow(bars, rangeMs / width), lanes, { from, to, now: mesh.now, row, clientColours: colours }),
    )
  })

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
      <Legend clients={[...colours].filter(([client]) => clients.includes(client))} />
      <div class="chart">
        {/* Not axis labels: the chart shortens a narrow one to nothing. */}
        <ul class="names" aria-label="Machines, from the top" style={{ paddingTop: `${HEAD}px` }}>
          {[...rows].map(([machine, count]) => (
            <li key={machine} title={machine} style={{ height: `${count * row}px` }}>
              {machine}
            </li>
          ))}
        </ul>
        <div
          ref={holder}
          class="timeline"
          style={{ height: `${height}px` }}
          role="img"
          aria-label={`Compiles from ${clockTime(from)} to ${clockTime(to)} on ${mesh.nodes.length} machines; the tables below show the same data`}
        />
      </div>
      <p class="hint">Drag to see earlier compiles, Ctrl+scroll to zoom. Select a bar for details.</p>
    </section>
  )
}

/** The shortest preset range that contains a bar. */
function rangeWithBars(known: TimelineLanes, now: number): number {
  const found = RANGES.find(([, ms]) => known.between(now - ms, now).length > 0)
  return found?.[1] ?? RANGES[0][1]
}

function Legend({ clients }: { readonly clients: readonly (readonly [name: string, colour: string])[] }) {
  const names = new Map(clients.map(([name, colour]) => [colour, colour === OTHER_CLIENTS ? 'others' : name]))
  return (
    <ul class="legend">
      {[...names].map(([colour, name]) => (
        <li key={colour}>
          <i class="dot" style={{ background: `var(--${colour})` }} />
          for {name}
        </li>
      ))}
      {(['cache', 'here', 'failed', 'running', 'guess'] as const).map((outcome) => (
        <li key={outcome}>
          <i class={`dot ${outcome}`} />
          {OUTCOME_LABELS[outcome]}
        </li>
      ))}
    </ul>
  )
}

interface Frame {
  readonly from: number
  readonly to: number
  readonly now: number
  readonly clientColours: ReadonlyMap<string, string>
  /** Height of a row. */
  readonly row: number
}

function optionsOf(bars: readonly PlacedBar[], lanes: readonly Lane[], { from, to, now, row, clientColours }: Frame) {
  const style = getComputedStyle(document.documentElement)
  const colour = (name: string) => style.getPropertyValue(`--${name}`).trim()
  const colours: { readonly [Each in BarOutcome]: string } = {
    peer: colour('peer'),
    cache: colour('cache'),
    here: colour('here'),
    failed: colour('failed'),
    running: colour('running'),
    guess: colour('guess'),
  }
  const [text, muted, line] = [colour('text'), colour('muted'), colour('line')]
  const ofClients = new Map([...clientColours].map(([client, name]) => [client, colour(name)]))
  const onBar = colour('on-bar')
  const places = new Map(lanes.map((lane, index) => [`${lane.row} ${lane.machine}`, index]))
  const renderItem: CustomSeriesRenderItem = (params, api) => {
    const bar = bars[params.dataIndex]
    if (bar === undefined) return null
    const [x = 0, y = 0] = api.coord([Math.max(from, bar.from), api.value(2)])
    const [end = 0] = api.coord([bar.to, api.value(2)])
    const wide = Math.max(2, end - x - 1)
    const label = wide > 40 && row >= 14 ? (bar.label.split('/').at(-1) ?? '') : ''
    const shape = { x, y: y - row / 2 + 1, width: wide, height: row - (row > 8 ? 2 : 1), r: 2 }
    const rect = {
      type: 'rect',
      shape,
      style: { fill: (bar.outcome === 'peer' && ofClients.get(bar.client)) || colours[bar.outcome] },
    } as const
    // The chart reuses its elements for other bars, and keeps a label unless it gets a new one.
    const fill = bar.outcome === 'guess' ? text : onBar
    return {
      ...rect,
      textContent: {
        type: 'text',
        style: { text: label, fill, fontSize: 10, width: Math.max(0, wide - 6), overflow: 'truncate', ellipsis: '…' },
      },
      textConfig: { position: 'insideLeft', distance: 4 },
    }
  }
  return {
    animation: false,
    grid: { left: 28, right: 26, top: HEAD, bottom: FOOT, outerBoundsMode: 'none' },
    tooltip: {
      confine: true,
      backgroundColor: colour('card'),
      borderColor: line,
      textStyle: { color: text, fontSize: 12 },
      formatter: ({ dataIndex }: { readonly dataIndex: number }) => tipOf(bars[dataIndex]),
    },
    dataZoom: [
      {
        type: 'inside',
        filterMode: 'none',
        startValue: from,
        endValue: to,
        minValueSpan: RANGE_MIN_MS,
        zoomOnMouseWheel: 'ctrl',
        preventDefaultMouseMove: false,
        throttle: 50,
      },
    ],
    xAxis: {
      type: 'time',
      min: now - ACTIVITY_SPAN_MS,
      max: now,
      axisLabel: { color: muted, hideOverlap: true },
      axisLine: { lineStyle: { color: line } },
      splitLine: { show: true, lineStyle: { color: line } },
    },
    yAxis: {
      type: 'category',
      inverse: true,
      data: lanes.map((_lane, index) => index),
      axisTick: { show: false },
      axisLine: { show: false },
      axisLabel: { show: false },
    },
    series: [
      {
        type: 'custom',
        renderItem,
        clip: true,
        progressive: 0, // Progressive rendering flickers.
        encode: { x: [0, 1], y: 2 },
        data: bars.map((bar) => ({
          value: [bar.from, bar.to, places.get(`${bar.row} ${bar.machine}`) ?? 0],
          link: bar.link,
        })),
      },
    ],
  }
}

/** Builds the tooltip from DOM nodes rather than HTML, because file names are untrusted. */
function tipOf(bar: PlacedBar | undefined): HTMLElement {
  const tip = document.createElement('div')
  if (bar === undefined) return tip
  const title = document.createElement('strong')
  title.textContent = bar.label
  const rest = document.createElement('div')
  rest.textContent = `${OUTCOME_LABELS[bar.outcome]}${bar.isRemote ? ` for ${bar.client}` : ''}, ${span(bar.to - bar.from)}, ${clockTime(bar.from)}`
  tip.append(title, rest)
  return tip
}
