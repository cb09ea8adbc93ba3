import { PEERS_MAX } from '../base/limits/limits.ts'
import { isMeshBuilds, type MeshBuilds } from '../status/activity.ts'
import { type BuildStatus, buildProgress, resultOf } from '../status/history/builds.ts'
import { type Kept, useFetched } from './hooks.ts'
import { counted, countsByPlace, dayAndTime, durationOf, savedTime, shortFolder, span } from './labels.ts'
import type { MeshView } from './store.ts'
import { Table } from './table.tsx'

const SHOWN = 20
/** How many peers the list names for each build. A build's own page names all. */
const PEERS_LISTED = 4
/** A build with no reported end after this long is assumed to have been killed. */
const DEAD_AFTER_MS = 6 * 3_600_000

type MeshBuild = MeshBuilds[number]

/** Lists the running builds with their progress, then the latest finished ones, or on request all that nodes list. */
export function Builds({
  mesh,
  listsAll: [listsAll, setListsAll],
}: {
  readonly mesh: MeshView
  readonly listsAll: Kept<boolean>
}) {
  const earlier = useFetched(listsAll ? '/builds' : undefined, isMeshBuilds) ?? []
  const recent = [...mesh.activity.values()].flatMap(({ name, builds }) =>
    builds.map((build) => ({ ...build, node: name })),
  )
  const byId = new Map(
    [...earlier.filter(({ endedAt }) => endedAt !== null), ...recent].map((build) => [build.id, build]),
  )
  const all = [...byId.values()].sort((a, b) => b.startedAt - a.startedAt)
  const running = all.filter(({ endedAt, startedAt }) => endedAt === null && mesh.now - startedAt < DEAD_AFTER_MS)
  const ended = all.filter(({ endedAt }) => endedAt !== null).slice(0, listsAll ? undefined : SHOWN)
  const silent = mesh.nodes.filter(({ id }) => !mesh.answered.has(id)).map(({ name }) => name)
  return (
    <section class="card" aria-labelledby="builds-title">
      <h2 id="builds-title">Builds</h2>
      {running.map((build) => (
        <Running key={build.id} build={build} now={mesh.now} />
      ))}
      {silent.length > 0 && (
        <p class="muted">
          Builds may be missing, because{' '}
          {silent.length > PEERS_LISTED ? `${silent.length} machines` : silent.join(', ')} did not answer.
        </p>
      )}
      {all.length + silent.length === 0 && (
        <p class="muted">
          Nothing was built in the last {listsAll ? '30 days' : 'hour'}. Start one with <code>hgbuild make</code>.
        </p>
      )}
      <Table
        columns={['Build', 'Started', 'Duration', 'Compiles', 'Where', 'Saved']}
        side={['Started', 'Compiles', 'Saved']}
        rows={ended.map((build) => <Ended key={build.id} build={build} />)}
        rowsShown={ended.length}
      />
      <button type="button" class="more" aria-expanded={listsAll} onClick={() => setListsAll(!listsAll)}>
        {listsAll ? 'Hide earlier builds' : 'Show earlier builds'}
      </button>
    </section>
  )
}

function BuildLink({ build: { id, command } }: { readonly build: BuildStatus }) {
  return (
    <a class="command" title={command} href={`#/builds/${id}`}>
      {command}
    </a>
  )
}

function Ended({ build }: { readonly build: MeshBuild }) {
  const result = resultOf(build)
  return (
    <tr>
      <th scope="row">
        <BuildLink build={build} />
        {result !== 'ok' && <span class="bad"> {result === 'unknown' ? 'result unknown' : result}</span>}
        <small title={build.cwd}>
          {build.node}: {shortFolder(build.cwd)}
        </small>
      </th>
      <td class="side">{dayAndTime(build.startedAt)}</td>
      <td>{durationOf(build)}</td>
      <td class="side">{build.compiles}</td>
      <td>
        <Shares build={build} node={build.node} peersMax={PEERS_LISTED} />
      </td>
      <td class="side">{savedTime(build)}</td>
    </tr>
  )
}

function Running({ build, now }: { readonly build: MeshBuild; readonly now: number }) {
  const progress = buildProgress(build, now)
  return (
    <div class="under-way">
      <BuildLink build={build} />{' '}
      <span class="muted">
        {build.node}: {shortFolder(build.cwd)}
      </span>
      <div class="row">
        <progress aria-label={`Progress of ${build.command}`} {...(progress && { value: progress.share })} max={1} />
        <span>
          {progress && `${build.compiles} of `}
          {counted(progress?.total ?? build.compiles, 'compile')}, {span(now - build.startedAt)}
          {progress?.leftMs === undefined ? '' : `, about ${span(progress.leftMs)} left`}
        </span>
      </div>
      <small>{countsByPlace(build, build.node, PEERS_LISTED)}</small>
    </div>
  )
}

interface SharesInit {
  readonly build: BuildStatus
  readonly node: string
  readonly peersMax?: number
}

/** The shares of remote, cached and local compiles, as a stacked bar with a caption. */
export function Shares({ build, node, peersMax = PEERS_MAX }: SharesInit) {
  const { compiles, remote, cached, here } = build
  if (compiles === 0) return <span class="muted">no compiles</span>
  return (
    <div class="shares">
      <div class="stack" aria-hidden="true">
        {Object.entries({ peer: remote, cache: cached, here }).map(([kind, count]) => (
          <i key={kind} style={{ background: `var(--${kind})`, width: `${(100 * count) / compiles}%` }} />
        ))}
      </div>
      <small>{countsByPlace(build, node, peersMax)}</small>
    </div>
  )
}
