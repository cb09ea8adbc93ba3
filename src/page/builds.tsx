import { PEERS_MAX } from '../base/limits/limits.ts'
import { type BuildStatus, buildProgress } from '../status/history/builds.ts'
import { countsByPlace, dayAndTime, savedTime, shortFolder, span } from './labels.ts'
import type { MeshView } from './store.ts'

const SHOWN = 20
/** How many peers the list names for each build. A build's own page names all. */
const PEERS_LISTED = 4

/** Lists the running builds with their progress, then the latest finished ones. */
export function Builds({ mesh }: { readonly mesh: MeshView }) {
  const all = [...mesh.activity.values()]
    .flatMap(({ name, builds }) => builds.map((build) => ({ node: name, build })))
    .sort((a, b) => b.build.startedAt - a.build.startedAt)
  const running = all.filter(({ build }) => build.endedAt === null && mesh.now - build.startedAt < DEAD_AFTER_MS)
  const ended = all.filter(({ build }) => build.endedAt !== null).slice(0, SHOWN)
  return (
    <section class="card" aria-labelledby="builds-title">
      <h2 id="builds-title">Builds</h2>
      {running.map(({ node, build }) => (
        <Running key={build.id} node={node} build={build} now={mesh.now} />
      ))}
      {all.length === 0 && (
        <p class="muted">
          Nothing was built in the last hour. Start one with <code>hgbuild make</code>.
        </p>
      )}
      {ended.length > 0 && (
        <table>
          <thead>
            <tr>
              <th scope="col">Build</th>
              <th scope="col" class="side">
                Started
              </th>
              <th scope="col">Duration</th>
              <th scope="col" class="side">
                Compiles
              </th>
              <th scope="col">Where</th>
              <th scope="col" class="side">
                Saved
              </th>
            </tr>
          </thead>
          <tbody>
            {ended.map(({ node, build }) => (
              <tr key={build.id}>
                <th scope="row">
                  <a class="command" title={build.command} href={`#/builds/${build.id}`}>
                    {build.command}
                  </a>
                  {build.exitCode !== 0 && (
                    <span class="bad"> {build.exitCode === null ? 'interrupted' : 'failed'}</span>
                  )}
                  <small title={build.cwd}>
                    {node}: {shortFolder(build.cwd)}
                  </small>
                </th>
                <td class="side">{dayAndTime(build.startedAt)}</td>
                <td>{span((build.endedAt ?? 0) - build.startedAt)}</td>
                <td class="side">{build.compiles}</td>
                <td>
                  <Shares build={build} node={node} peersMax={PEERS_LISTED} />
                </td>
                <td class="side">{savedTime(build)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </section>
  )
}

/** A build with no reported end after this long is assumed to have been killed. */
const DEAD_AFTER_MS = 6 * 3_600_000

function Running({ node, build, now }: { readonly node: string; readonly build: BuildStatus; readonly now: number }) {
  const progress = buildProgress(build, now)
  return (
    <div class="under-way">
      <a class="command" title={build.command} href={`#/builds/${build.id}`}>
        {build.command}
      </a>{' '}
      <span class="muted">
        {node}: {shortFolder(build.cwd)}
      </span>
      <div class="row">
        <progress aria-label={`Progress of ${build.command}`} {...(progress && { value: progress.share })} max={1} />
        <span>
          {build.compiles}
          {progress ? ` of ${progress.total}` : ''} compiles, {span(now - build.startedAt)}
          {progress?.leftMs === undefined ? '' : `, about ${span(progress.leftMs)} left`}
        </span>
      </div>
      <small>{countsByPlace(build, node, PEERS_LISTED)}</small>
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
          <i key={kind} class={kind} style={{ width: `${(100 * count) / compiles}%` }} />
        ))}
      </div>
      <small>{countsByPlace(build, node, peersMax)}</small>
    </div>
  )
}
