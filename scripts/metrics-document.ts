import { JobLog } from '../src/execution/calls/job-log.ts'
import { metrics } from '../src/status/metrics.ts'

const HEAD = '|Metric|Type|Meaning|\n|---|---|---|\n'

/** Rewrites the table of metrics at the end of `page`, from the registry that nodes use. */
export async function metricsDocument(page: string): Promise<string> {
  const unasked = () => {
    throw new Error('only names are wanted')
  }
  const registry = metrics({
    totals: new JobLog().totals,
    ahead: () => undefined,
    sampling: { checks: 0, mismatches: 0, cpuMs: 0, remoteCpuMs: 0 },
    status: unasked,
    process,
  })
  const rows = registry.getMetricsAsArray().map((metric) => {
    const { name, help, type, labelNames = [] } = metric as unknown as MetricFacts
    const labels = labelNames.length === 0 ? '' : `{${labelNames.join(', ')}}`
    return `|\`${name}${labels}\`|${type ?? typeOf(metric)}|${help}|\n`
  })
  return page.split(HEAD)[0] + HEAD + rows.join('')
}

interface MetricFacts {
  readonly name: string
  readonly help: string
  readonly type?: string
  readonly labelNames?: readonly string[]
}

function typeOf(metric: object): string {
  return metric.constructor.name.toLowerCase()
}
