import type { CustomSeriesRenderItem } from 'echarts'
import { CustomChart } from 'echarts/charts'
import { DataZoomInsideComponent, GridComponent, TooltipComponent } from 'echarts/components'
import { type ECharts, init, use } from 'echarts/core'
import { CanvasRenderer } from 'echarts/renderers'
import { useEffect, useRef } from 'preact/hooks'
import { ACTIVITY_SPAN_MS } from '../base/limits/limits.ts'
import { clockTime, OUTCOME_LABELS, span } from './labels.ts'
import { joinNarrow, type PlacedBar, type RowLayout } from './lanes.ts'

use([CustomChart, GridComponent, TooltipComponent, DataZoomInsideComponent, CanvasRenderer])

/** Padding above the first row, and room for the time axis below the last. */
export const HEAD = 8
const FOOT = 28
/** The zoom limit; in a shorter range, one compile is wider than the chart. */
export const RANGE_MIN_MS = 2_000

interface ChartInit {
  readonly bars: readonly PlacedBar[]
  readonly layout: RowLayout
  readonly from: number
  readonly to: number
  readonly now: number
  /** The names of the clients' colours. */
  readonly colours: ReadonlyMap<string, string>
  readonly nameOf: (machine: string) => string
  readonly onMove: (from: number, to: number) => void
  readonly onSelect: (bar: PlacedBar) => void
}

/** Draws the bars of the timeline. */
export function Chart(given: ChartInit) {
  const holder = useRef<HTMLDivElement>(null)
  const chart = useRef<ECharts | undefined>(undefined)
  /** What the chart shows now, for its listeners. */
  const drawn = useRef(given)
  const { layout, from, to } = given
  const lanes = [...layout.rows].flatMap(([machine, count]) =>
    Array.from({ length: count }, (_, row) => `${row} ${machine}`),
  )
  const height = HEAD + FOOT + lanes.length * layout.rowHeight

  useEffect(() => {
    if (holder.current === null) return
    const made = init(holder.current)
    chart.current = made
    const resize = new ResizeObserver(([entry]) => {
      if (entry !== undefined && Math.round(entry.contentRect.width) !== made.getWidth()) made.resize()
    })
    resize.observe(holder.current)
    made.on('click', ({ dataIndex }) => {
      const bar = drawn.current.bars[dataIndex]
      if (bar !== undefined) drawn.current.onSelect(bar)
    })
    made.on('datazoom', () => {
      const { dataZoom: [zoom] = [] } = made.getOption() as { dataZoom?: { startValue: number; endValue: number }[] }
      if (zoom !== undefined) drawn.current.onMove(zoom.startValue, zoom.endValue)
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
    drawn.current = { ...given, bars: joinNarrow(given.bars, (to - from) / Math.max(200, made.getWidth())) }
    made.setOption(optionsOf(drawn.current, lanes))
  })

  return (
    <div
      ref={holder}
      class="timeline"
      style={{ height: `${height}px` }}
      role="img"
      aria-label={`Compiles from ${clockTime(from)} to ${clockTime(to)}; the button below lists them`}
      // The chart would swallow every turn of the wheel, although it zooms only with Ctrl.
      onWheelCapture={(event) => event.ctrlKey || event.stopPropagation()}
    />
  )
}

function optionsOf({ bars, layout, from, to, now, colours, nameOf }: ChartInit, lanes: readonly string[]) {
  const row = layout.rowHeight
  const style = getComputedStyle(document.documentElement)
  const names = ['text', 'muted', 'line', 'card', 'on-bar', ...Object.keys(OUTCOME_LABELS), ...colours.values()]
  const palette = Object.fromEntries(names.map((name) => [name, style.getPropertyValue(`--${name}`).trim()]))
  const { text = '', muted, line, card, 'on-bar': onBar = '' } = palette
  const places = new Map(lanes.map((lane, index) => [lane, index]))
  const renderItem: CustomSeriesRenderItem = (params, api) => {
    const bar = bars[params.dataIndex]
    if (bar === undefined) return null
    const [x = 0, y = 0] = api.coord([Math.max(from, bar.from), api.value(2)])
    const [end = 0] = api.coord([bar.to, api.value(2)])
    const wide = Math.max(2, end - x - 1)
    const label = wide > 40 && row >= 14 ? (bar.label.split('/').at(-1) ?? '') : ''
    const shape = { x, y: y - row / 2 + 1, width: wide, height: row - (row > 8 ? 2 : 1), r: 2 }
    // The chart reuses its elements for other bars, and keeps a label unless it gets a new one.
    const fill = bar.outcome === 'guess' ? text : onBar
    return {
      type: 'rect',
      shape,
      style: { fill: palette[(bar.outcome === 'peer' && colours.get(bar.client)) || bar.outcome] ?? '' },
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
      backgroundColor: card,
      borderColor: line,
      textStyle: { color: text, fontSize: 12 },
      formatter: ({ dataIndex }: { readonly dataIndex: number }) => tipOf(bars[dataIndex], nameOf),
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
        data: bars.map((bar) => [bar.from, bar.to, places.get(`${bar.row} ${bar.machine}`) ?? 0]),
      },
    ],
  }
}

/** Builds the tooltip from DOM nodes rather than HTML, because file names are untrusted. */
function tipOf(bar: PlacedBar | undefined, nameOf: ChartInit['nameOf']): HTMLElement {
  const tip = document.createElement('div')
  if (bar === undefined) return tip
  const title = document.createElement('strong')
  title.textContent = bar.label
  const rest = document.createElement('div')
  rest.textContent = `${OUTCOME_LABELS[bar.outcome]}${bar.isRemote ? ` for ${nameOf(bar.client)}` : ''}, ${span(bar.to - bar.from)}, ${clockTime(bar.from)}`
  tip.append(title, rest)
  return tip
}
