import { useState } from 'preact/hooks'
import { type BuildPage, isBuildPage } from '../status/activity.ts'
import type { ReasonGroup } from '../status/explanation/explanation.ts'
import { resultOf } from '../status/history/builds.ts'
import type { JobStatus } from '../status/job-listing.ts'
import { showsAsFailed } from '../status/reasons.ts'
import { linkOf } from './bars.ts'
import { type Advice, criticalPath, localReasons, reasonsMissed, slowest } from './build-insight.ts'
import { Shares } from './builds.tsx'
import { Explained, OtherCommands } from './explanation.tsx'
import { useFetched, useTitle } from './hooks.ts'
import { capital, counted, dayAndTime, describePlace, durationOf, savedTime, shortFolder, span } from './labels.ts'
import { Prose, Why } from './prose.tsx'
import { lastSeen, type MeshView } from './store.ts'
import { Table } from './table.tsx'

const LISTED = 15
/** The number of example files shown with a reason. */
const EXAMPLES = 3

/** How often the page reloads while its build runs. */
const RELOAD_MS = 5_000

/** The page of one build. If its machine does not answer, it shows what the events have told. */
export function BuildView({ id, mesh }: { readonly id: string; readonly mesh: MeshView }) {
  const isRunning = [...mesh.activity.values()].some(({ builds }) =>
    builds.some((build) => build.id === id && build.endedAt === null),
  )
  const [seen] = lastSeen(mesh).flatMap((node) =>
    node.builds
      .filter((build) => build.id === id)
      .map((build) => ({ ...node, build, jobs: node.jobs.filter((job) => job.build === id) })),
  )
  const page = useFetched(`/builds/${id}`, isBuildPage, isRunning || seen ? Math.floor(mesh.now / RELOAD_MS) : 0)
  if (page === undefined) return <p class="muted">Loading…</p>
  if (page !== null) return <Build page={page} />
  if (seen === undefined) return <p>Build not found. It may be too old, or its machine may be offline.</p>
  return (
    <>
      <p class="bad">{seen.name} does not answer. This is what it reported last.</p>
      <Build page={seen} />
    </>
  )
}

function Build({ page: { id, name, build, jobs, explanation, commands } }: { readonly page: NonNullable<BuildPage> }) {
  useTitle(build.command)
  const compiles = jobs.filter(({ compile }) => compile)
  const links = jobs.filter(({ link }) => link)
  const linksCached = links.filter(({ cache }) => cache !== null).length
  const failed = jobs.filter((job) => (job.compile || job.link) && showsAsFailed(job))
  const result = resultOf(build)
  return (
    <>
      <p>
        <a href="#/">← All machines</a>
      </p>
      <section class="card">
        <h1>{build.command}</h1>
        <p class="muted">
          {name}: {build.cwd}, {dayAndTime(build.startedAt)}
        </p>
        <dl class="facts">
          <Fact name="Duration" value={durationOf(build)} />
          {result !== 'running' && result !== 'ok' && (
            <Fact name="Result" value={result === 'failed' ? `failed (exit code ${build.exitCode})` : result} />
          )}
          <Fact name="Compiles" value={String(build.compiles)} />
          <Fact
            name="Cache hits"
            value={build.compiles === 0 ? '–' : `${Math.floor((100 * build.cached) / build.compiles)} %`}
          />
          {links.length > 0 && <Fact name="Links" value={`${links.length} (${linksCached} cached)`} />}
          <Fact name="Time saved (estimate)" value={savedTime(build)} />
        </dl>
        <Shares build={build} node={name} />
        <p class="muted">
          Time saved is the total compile time divided by the number of cores on {name}, minus the build's duration.
        </p>
      </section>
      <JobsCard title="What failed" node={id} name={name} jobs={failed} />
      {explanation && <Explained {...explanation} />}
      <AdviceList
        title={`Why compiles ran locally on ${name}`}
        node={id}
        advice={localReasons(compiles).filter(({ jobs }) => !jobs.every(showsAsFailed))}
        groups={explanation?.local}
      />
      <AdviceList
        title="Why compiles missed the cache"
        node={id}
        advice={reasonsMissed(compiles)}
        groups={explanation?.misses}
      />
      {commands && <OtherCommands commands={commands} />}
      <section class="card">
        <h2>Critical path</h2>
        <p class="muted">
          The compiler calls that the build waited for, estimated from their start and end times. Other commands are not
          listed.
        </p>
        <Jobs node={id} name={name} jobs={slowestInOrder(criticalPath(jobs))} />
      </section>
      <AllCompiles node={id} name={name} jobs={compiles} />
      <JobsCard title="Slowest links" node={id} name={name} jobs={slowest(links, LISTED)} />
    </>
  )
}

/** The slowest jobs of a critical path, in their original order. */
function slowestInOrder(path: readonly JobStatus[]): readonly JobStatus[] {
  const matter = new Set(slowest(path, LISTED))
  return path.filter((job) => matter.has(job))
}

function Fact({ name, value }: { readonly name: string; readonly value: string }) {
  return (
    <div>
      <dt>{name}</dt>
      <dd>{value}</dd>
    </div>
  )
}

interface AdviceInit {
  readonly title: string
  readonly node: string
  readonly advice: readonly Advice[]
  /** The explanation of a finished build knows more: causes, advice, and the calls that the page does not list. */
  readonly groups: readonly ReasonGroup[] | undefined
}

function AdviceList({ title, node, advice, groups }: AdviceInit) {
  if (advice.length === 0) return null
  const merged = advice.map((each) => ({
    ...each,
    count: each.jobs.length,
    ...groups?.find(({ code }) => code === each.code),
  }))
  return (
    <section class="card">
      <h2>{title}</h2>
      <ul class="advice">
        {merged.map(({ title: name, why, remedy, count, jobs }) => (
          <li key={name}>
            <strong>
              {capital(name)}: {counted(count, 'compile')}
            </strong>
            <Why text={why} />
            <Prose text={remedy} />
            <small>
              {jobs.slice(0, EXAMPLES).map((job, index) => (
                <>
                  {index > 0 && ', '}
                  <JobLink node={node} job={job} />
                </>
              ))}
              {count > EXAMPLES && ` and ${count - EXAMPLES} more`}
            </small>
          </li>
        ))}
      </ul>
    </section>
  )
}

/** An absolute path is shortened, since most of it is the same for all files of a build. */
function JobLink({ node, job }: { readonly node: string; readonly job: JobStatus }) {
  const { subject } = job
  return (
    <>
      <a href={linkOf(node, job)} title={subject}>
        {subject.startsWith('/') ? shortFolder(subject) : subject}
      </a>
      {showsAsFailed(job) && <span class="bad"> failed</span>}
    </>
  )
}

interface JobsInit {
  readonly node: string
  readonly name: string
  readonly jobs: readonly JobStatus[]
}

function JobsCard({ title, ...init }: JobsInit & { readonly title: string }) {
  if (init.jobs.length === 0) return null
  return (
    <section class="card">
      <h2>{title}</h2>
      <Jobs {...init} />
    </section>
  )
}

/** A searchable list of a build's compiles, slowest first. */
function AllCompiles({ jobs, ...init }: JobsInit) {
  const [sought, setSought] = useState('')
  if (jobs.length === 0) return null
  const found = jobs.filter(({ subject }) => subject.includes(sought))
  return (
    <section class="card">
      <header class="row">
        <h2>Slowest files</h2>
        {jobs.length > LISTED && (
          <input
            type="search"
            placeholder="Find a file"
            aria-label="Find a file"
            value={sought}
            onInput={({ currentTarget }) => setSought(currentTarget.value)}
          />
        )}
      </header>
      {found.length === 0 && <p class="muted">No matching files.</p>}
      <Jobs {...init} jobs={slowest(found)} />
    </section>
  )
}

function Jobs({ node, name, jobs }: JobsInit) {
  const rows = jobs.map((job) => (
    <tr key={job.id}>
      <th scope="row">
        <JobLink node={node} job={job} />
      </th>
      <td class="files">{describePlace(job, name)}</td>
      <td>{span(job.phases['totalMs'] ?? 0)}</td>
    </tr>
  ))
  return <Table columns={['File', 'Where', 'Duration']} rows={rows} rowsShown={LISTED} />
}
