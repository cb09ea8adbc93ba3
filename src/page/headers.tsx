import { isHeaderCostList } from '../status/header-listing.ts'
import { useFetched } from './hooks.ts'
import { shortFolder, span } from './labels.ts'
import type { MeshView } from './store.ts'
import { Table } from './table.tsx'

const SHOWN = 50

/** The headers whose changes have cost this machine's builds most. It is fetched again whenever a build has ended. */
export function Headers({ mesh }: { readonly mesh: MeshView }) {
  const ends = [...mesh.activity.values()].flatMap(({ builds }) => builds.map(({ endedAt }) => endedAt ?? 0))
  const fetched = useFetched('/headers', isHeaderCostList, Math.max(0, ...ends))
  const changed = (fetched ?? []).filter(({ changes }) => changes > 0).slice(0, SHOWN)
  if (changed.length === 0) return null
  return (
    <section class="card" aria-labelledby="headers-title">
      <h2 id="headers-title">Headers that caused compiles on this machine</h2>
      <p class="muted">
        <code>hg headers FILE</code> shows through which includes the sources reach one.
      </p>
      <Table
        columns={['Header', 'Time spent', 'Changes', 'The next change']}
        side={['Changes']}
        rows={changed.map(({ path, changes, spentMs, readersMs }) => (
          <tr key={path}>
            <th scope="row" title={path}>
              {shortFolder(path)}
            </th>
            <td>{span(spentMs)}</td>
            <td class="side">{changes}</td>
            <td>{span(readersMs)}</td>
          </tr>
        ))}
      />
    </section>
  )
}
