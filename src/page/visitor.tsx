import { isWorkerList } from '../status/snapshot.ts'
import { useFetched } from './fetched.ts'
import { Machines } from './machines.tsx'
import { byMembership, NOTHING_YET } from './store.ts'

/** What everybody but the node's user sees. */
export function VisitorView() {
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
      {workers.is === 'there' && <Machines mesh={{ ...NOTHING_YET, ...byMembership(workers.value) }} />}
    </>
  )
}
