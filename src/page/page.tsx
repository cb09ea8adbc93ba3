import { render } from 'preact'
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { busySlots } from '../status/machine-jobs.ts'
import { isWorkerList } from '../status/snapshot.ts'
import { BuildView } from './build-page.tsx'
import { Builds } from './builds.tsx'
import { CompileView } from './compile-page.tsx'
import { type FeedState, followFeed } from './feed.ts'
import { Gains } from './gains.tsx'
import { Headers } from './headers.tsx'
import { useFetched } from './hooks.ts'
import { counted } from './labels.ts'
import { Machines } from './machines.tsx'
import { byMembership, type MeshView, NOTHING_YET, withNews } from './store.ts'
import { type Section, Timeline } from './timeline.tsx'

// The page that every node serves at `/`.

function Page() {
  const [mesh, setMesh] = useState<MeshView>(NOTHING_YET)
  const [state, setState] = useState<FeedState>('live')
  const [path, setPath] = useState(location.hash)
  const content = useRef<HTMLElement>(null)
  useEffect(() => {
    followFeed((news) => setMesh((known) => withNews(known, news)), setState)
    addEventListener('hashchange', () => {
      setPath(location.hash)
      content.current?.focus({ preventScroll: true }) // As if a new page had been loaded.
    })
  }, [])
  const slots = mesh.nodes.reduce((sum, node) => sum + node.slots, 0)
  const running = mesh.nodes.reduce((sum, node) => sum + busySlots(node, mesh.activity.values()), 0)
  return (
    <>
      <header class="top">
        <a class="brand" href="#/">
          hybridgrid
        </a>
        <span role="status" class="bad">
          {state === 'silent' ? 'The node is not responding. Reconnecting…' : ''}
        </span>
        {state === 'live' && (
          <span>
            {mesh.now === 0
              ? 'Loading…'
              : `${counted(mesh.nodes.length, 'machine')}, ${running} of ${counted(slots, 'slot')} busy`}
            {mesh.lost.length > 0 && <span class="bad"> ({counted(mesh.lost.length, 'machine')} lost)</span>}
          </span>
        )}
      </header>
      <main ref={content} tabIndex={-1}>
        {state === 'refused' ? <VisitorView /> : <View mesh={mesh} path={path} />}
      </main>
    </>
  )
}

function View({ mesh, path }: { readonly mesh: MeshView; readonly path: string }) {
  const [, kind, first = '', second] = /^#\/(builds|compiles)\/([\w-]+)(?:\/(\d+))?$/.exec(path) ?? []
  // The overview comes back as it was left.
  const section = useState<Section>()
  const listsAllBuilds = useState(false)
  const scrolled = useRef(0)
  useLayoutEffect(() => {
    scrollTo(0, kind === undefined ? scrolled.current : 0)
  }, [path])
  if (kind === 'builds') return <BuildView id={first} mesh={mesh} />
  if (kind === 'compiles' && second !== undefined) return <CompileView node={first} id={second} mesh={mesh} />
  if (mesh.now === 0) return null
  return (
    <div
      onClickCapture={() => {
        scrolled.current = scrollY
      }}
    >
      <h1 class="hidden">Machines and builds</h1>
      <Timeline mesh={mesh} section={section} />
      <Machines mesh={mesh} />
      <Builds mesh={mesh} listsAll={listsAllBuilds} />
      <Headers mesh={mesh} />
      <Gains mesh={mesh} />
    </div>
  )
}

/** What everybody but the node's user sees. */
function VisitorView() {
  const workers = useFetched('/workers', isWorkerList)
  return (
    <>
      <section class="card">
        <h1>Builds are private</h1>
        <p>
          Only the user who runs this node can see them. To open your own node’s page, follow the link that{' '}
          <code>hybridgrid node status</code> prints.
        </p>
      </section>
      {workers && <Machines mesh={{ ...NOTHING_YET, ...byMembership(workers) }} />}
    </>
  )
}

const root = document.getElementById('page')
if (root !== null) render(<Page />, root)
