import { render } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import type { LiveNews } from '../status/live-feed.ts'
import { busySlots } from '../status/machine-jobs.ts'
import { BuildView } from './build-page.tsx'
import { Builds } from './builds.tsx'
import { CompileView } from './compile-page.tsx'
import { Gains } from './gains.tsx'
import { Headers } from './headers.tsx'
import { counted } from './labels.ts'
import { Machines } from './machines.tsx'
import { type MeshView, NOTHING_YET, withNews } from './store.ts'
import { Timeline } from './timeline.tsx'
import { withToken } from './token.ts'
import { VisitorView } from './visitor.tsx'

// The page that every node serves at `/`.

function Page() {
  const [mesh, setMesh] = useState<MeshView>(NOTHING_YET)
  const [connected, setConnected] = useState(true)
  const [isRefused, setRefused] = useState(false)
  const [path, setPath] = useState(location.hash)
  const content = useRef<HTMLElement>(null)
  useEffect(() => {
    const events = new EventSource(withToken('/events'))
    events.onopen = () => setConnected(true)
    events.onerror = () => {
      setConnected(false)
      if (events.readyState !== EventSource.CLOSED) return
      // An EventSource does not tell the status that made it give up.
      fetch(withToken('/jobs/0/0')).then(
        ({ status }) => setRefused(status === 403),
        () => undefined, // The node has stopped.
      )
    }
    // The feed comes from the node that served this page, so it needs no validation.
    events.onmessage = ({ data }: MessageEvent<string>) =>
      setMesh((known) => withNews(known, JSON.parse(data) as LiveNews))
    const moved = () => {
      setPath(location.hash)
      scrollTo(0, 0)
      content.current?.focus() // As if a new page had been loaded.
    }
    addEventListener('hashchange', moved)
    return () => {
      events.close()
      removeEventListener('hashchange', moved)
    }
  }, [])
  const slots = mesh.nodes.reduce((sum, node) => sum + node.slots, 0)
  const running = mesh.nodes.reduce((sum, node) => sum + busySlots(node, mesh.activity.values()), 0)
  return (
    <>
      <header class="top">
        <a class="brand" href="#/">
          hybridgrid
        </a>
        <span role="status">{connected || isRefused ? '' : 'The node is not responding. Reconnecting…'}</span>
        {connected && (
          <span>
            {mesh.now === 0
              ? 'Loading…'
              : `${counted(mesh.nodes.length, 'machine')}, ${running} of ${slots} slots busy`}
            {mesh.lost.length > 0 && <span class="bad"> ({counted(mesh.lost.length, 'machine')} lost)</span>}
          </span>
        )}
      </header>
      <main ref={content} tabIndex={-1}>
        {isRefused ? <VisitorView /> : <View mesh={mesh} path={path} />}
      </main>
    </>
  )
}

/** How often an open build page reloads while the build runs. */
const BUILD_ASKED_MS = 5_000

function View({ mesh, path }: { readonly mesh: MeshView; readonly path: string }) {
  const [, kind, first, second] = /^#\/(builds|compiles)\/([\w-]+)(?:\/(\d+))?$/.exec(path) ?? []
  if (kind === 'builds' && first !== undefined) {
    const isRunning = [...mesh.activity.values()].some(({ builds }) =>
      builds.some(({ id, endedAt }) => id === first && endedAt === null),
    )
    return <BuildView id={first} round={isRunning ? Math.floor(mesh.now / BUILD_ASKED_MS) : 0} />
  }
  if (kind === 'compiles' && first !== undefined && second !== undefined)
    return <CompileView node={first} id={second} />
  if (mesh.now === 0) return null
  return (
    <>
      <h1 class="hidden">Machines and builds</h1>
      <Timeline mesh={mesh} />
      <Machines mesh={mesh} />
      <Builds mesh={mesh} />
      <Headers mesh={mesh} />
      <Gains mesh={mesh} />
    </>
  )
}

const root = document.getElementById('page')
if (root !== null) render(<Page />, root)
