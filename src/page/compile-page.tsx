import { shellLine } from '../base/data/shell-line.ts'
import { isJobPage, type JobPage } from '../status/activity.ts'
import { REMOTE_EXPLANATION, reasonsOfJob, showsAsFailed } from '../status/reasons.ts'
import { useFetched, useTitle } from './hooks.ts'
import { dayAndTime, describePlace, span } from './labels.ts'
import { Prose, Why } from './prose.tsx'
import { lastSeen, type MeshView } from './store.ts'
import { ShareCell } from './table.tsx'

/** Phases that would round to 0 ms are hidden. */
const SHOWN_MIN_MS = 0.5

/** Phases in the order in which a compile passes through them. */
const PHASES = [
  ['treeMs', 'Scan inputs'],
  ['lookupMs', 'Look up in the cache'],
  ['preprocessMs', 'Preprocess'],
  ['waitMs', 'Wait for a slot'],
  ['remoteMs', 'Remote'],
  ['queueMs', '… queued'],
  ['sandboxMs', '… preparing the sandbox'],
  ['compileMs', '… compiling'],
  ['localMs', 'Local'],
  ['callMs', 'The build waited'],
] as const

export function CompileView({
  node,
  id,
  mesh,
}: {
  readonly node: string
  readonly id: string
  readonly mesh: MeshView
}) {
  const page = useFetched(`/jobs/${node}/${id}`, isJobPage)
  if (page === undefined) return <p class="muted">Loading…</p>
  if (page !== null) return <Compile page={page} />
  const { name = '', jobs = [] } = lastSeen(mesh).find((each) => each.id === node) ?? {}
  const job = jobs.find((each) => each.id === Number(id))
  return job ? <Compile page={{ name, job, cwd: '', words: [] }} /> : <p>This compile is no longer in the history.</p>
}

function Compile({ page: { name, job, cwd, words } }: { readonly page: NonNullable<JobPage> }) {
  useTitle(job.subject)
  const total = job.phases['totalMs'] ?? 0
  const { local: here, missed: miss, noTree } = reasonsOfJob(job)
  const phases = PHASES.map(([key, label]) => ({ label, ms: job.phases[key] ?? 0 })).filter(
    ({ ms }) => ms >= SHOWN_MIN_MS,
  )
  return (
    <>
      <p>
        <a href={job.build === null ? '#/' : `#/builds/${job.build}`}>
          {job.build === null ? '← All machines' : '← The build'}
        </a>
      </p>
      <section class="card">
        <h1>{job.subject}</h1>
        <p class="muted">
          {describePlace(job, name)}, {span(total)}, {dayAndTime(job.startedAt)}
        </p>
        {showsAsFailed(job) && <p class="bad">It failed{job.exitCode ? ` with exit code ${job.exitCode}` : ''}.</p>}
        <ul class="advice">
          {job.peer !== null && <Reason title={`Why it ran on ${job.peer}`} why={REMOTE_EXPLANATION} />}
          {here && <Reason title={`Why it ran locally on ${name}`} {...here} />}
          {miss && <Reason title="Why it missed the cache" {...miss} />}
          {noTree && <Reason title="Why its headers are not known in advance" {...noTree} />}
        </ul>
        <table>
          <caption>Where the time went</caption>
          <tbody>
            {phases.map(({ label, ms }) => (
              <tr key={label}>
                <th scope="row">{label}</th>
                <td>{span(ms)}</td>
                <ShareCell share={ms / Math.max(1, total)} />
              </tr>
            ))}
          </tbody>
        </table>
        {words.length > 0 && (
          <>
            <h2 class="next">Command</h2>
            <p class="muted">in {cwd}</p>
            <pre>{shellLine(words, cwd)}</pre>
          </>
        )}
      </section>
    </>
  )
}

function Reason({ title, why, remedy }: { readonly title: string; readonly why: string; readonly remedy?: string }) {
  return (
    <li>
      <strong>{title}</strong>
      <Why text={why} />
      {remedy && <Prose text={remedy} />}
    </li>
  )
}
