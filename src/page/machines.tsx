import { Fragment } from 'preact'
import type { NodeActivity } from '../status/activity.ts'
import { busySlots, jobsOn, unavailableLabel } from '../status/machine-jobs.ts'
import type { WorkerStatus } from '../status/snapshot.ts'
import { counted, dayAndTime, distinctName, span } from './labels.ts'
import type { MeshView } from './store.ts'
import { Table } from './table.tsx'

/** The number of file names shown per machine. */
const FILES_SHOWN = 3

/** A table of the machines and their current work. Those that take none come first. */
export function Machines({ mesh: { nodes, nearby, lost, activity } }: { readonly mesh: MeshView }) {
  const isUnusual = ({ self, failing, unavailable }: WorkerStatus) => Number(Boolean(self || failing || unavailable))
  const sorted = nodes.toSorted((a, b) => isUnusual(b) - isUnusual(a))
  const names = new Map(nodes.map(({ id, name }) => [id, name]))
  return (
    <section class="card" aria-labelledby="details-title">
      <h2 id="details-title">Machines</h2>
      <Table
        columns={['Machine', 'Slots', 'Compiling', 'Other load', 'Compilers', 'Up']}
        side={['Other load', 'Compilers', 'Up']}
        rows={[
          ...lost.map(({ id, name, lostAt }) => (
            <tr key={id}>
              <th scope="row">{name}</th>
              <td colSpan={5} class="bad">
                lost contact at {dayAndTime(lostAt)}
              </td>
            </tr>
          )),
          ...sorted.map((node) => (
            <tr key={node.id}>
              <th scope="row">
                {distinctName(node.id, node.name, names)}
                <small>
                  {node.os} {node.arch}
                  {node.role === 'coordinator' ? ' · coordinator' : ''}
                </small>
              </th>
              <td>
                {node.failing ? (
                  <span class="bad">cannot compile</span>
                ) : (
                  (unavailableLabel(node) ??
                  (node.slots === 0 ? 'none offered' : `${busySlots(node, activity.values())} of ${node.slots} busy`))
                )}
              </td>
              <td class="files">{filesOn(node.id, activity.values())}</td>
              <td class="side">{node.load.toFixed(1)} cores</td>
              <td class="side compilers">
                <Compilers toolchains={node.toolchains} />
              </td>
              <td class="side">{span(node.upMs)}</td>
            </tr>
          )),
          ...nearby.map(({ id, name, hint }) => (
            <tr key={id}>
              <th scope="row">
                {name}
                <small>not joined</small>
              </th>
              <td colSpan={5}>{hint}</td>
            </tr>
          )),
        ]}
      />
    </section>
  )
}

/** Grouped by target: a cross compiler may have the same version as the native one. */
function Compilers({ toolchains }: Pick<WorkerStatus, 'toolchains'>) {
  if (toolchains.length === 0) return <>none</>
  const byTarget = Map.groupBy(toolchains, ({ target }) => target)
  const targets = Array.from(byTarget, ([target, all]) => [target, new Set(all.map(({ version }) => version))] as const)
  const count = targets.reduce((sum, [, versions]) => sum + versions.size, 0)
  return (
    <details>
      <summary>{counted(count, 'compiler')}</summary>
      {targets.map(([target, versions]) => (
        <Fragment key={target}>
          {[...versions].join(', ')}
          <small>for {target}</small>
        </Fragment>
      ))}
    </details>
  )
}

/** The files being compiled on a machine for any client, longest-running first. */
function filesOn(machine: string, activity: Iterable<NodeActivity>): string {
  const files = jobsOn(machine, activity).map(({ subject }) => subject.split('/').at(-1) ?? '')
  const more = files.length - FILES_SHOWN
  if (files.length === 0) return '–'
  return `${files.slice(0, FILES_SHOWN).join(', ')}${more > 0 ? ` and ${more} more` : ''}`
}
