import { span } from './labels.ts'
import type { MeshView } from './store.ts'
import { Table } from './table.tsx'

const CLIENTS_SHOWN = 4

/** The CPU time that each machine was spared and has given, in the last seven days. */
export function Gains({ mesh }: { readonly mesh: MeshView }) {
  const machines = [...mesh.activity.values()]
    .flatMap(({ id, name, week }) => {
      const clients = Object.entries(week?.cpuMsByClient ?? {}).sort(([, a], [, b]) => b - a)
      const givenMs = clients.reduce((sum, [, ms]) => sum + ms, 0)
      const { cache = 0, peer = 0 } = week?.savedCpuMs ?? {}
      return cache + peer + givenMs > 0 ? { id, name, cache, peer, givenMs, clients } : []
    })
    .sort((a, b) => b.cache + b.peer + b.givenMs - (a.cache + a.peer + a.givenMs))
  if (machines.length === 0) return null
  const total = (by: 'cache' | 'peer') => span(machines.reduce((sum, machine) => sum + machine[by], 0))
  const time = (ms: number) => (ms > 0 ? span(ms) : '–')
  return (
    <section class="card" aria-labelledby="gains-title">
      <h2 id="gains-title">CPU time in the last 7 days</h2>
      <p class="muted">
        In all, the cache saved {total('cache')} of CPU time, and peers saved {total('peer')}.
      </p>
      <Table
        columns={['Machine', 'Saved by the cache', 'Saved by peers', 'Worked for others']}
        rows={machines.map(({ id, name, cache, peer, givenMs, clients }) => (
          <tr key={id}>
            <th scope="row">{name}</th>
            <td>{time(cache)}</td>
            <td>{time(peer)}</td>
            <td class="files">
              {time(givenMs)}
              <small>
                {clients
                  .slice(0, CLIENTS_SHOWN)
                  .map(([client, ms]) => `${span(ms)} for ${client}`)
                  .join(', ')}
                {clients.length > CLIENTS_SHOWN && ` and ${clients.length - CLIENTS_SHOWN} more`}
              </small>
            </td>
          </tr>
        ))}
      />
    </section>
  )
}
