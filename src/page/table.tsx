import type { ComponentChild } from 'preact'
import { useState } from 'preact/hooks'

interface TableInit {
  readonly columns: readonly string[]
  /** The columns that phones do not show. Their cells need the class `side`. */
  readonly side?: readonly string[]
  readonly rows: readonly ComponentChild[]
  readonly rowsShown?: number
}

/** A table that shows only its first rows until it is expanded, so that a large mesh does not bury what follows. */
export function Table({ columns, side = [], rows, rowsShown = 8 }: TableInit) {
  const [isExpanded, setExpanded] = useState(false)
  if (rows.length === 0) return null
  return (
    <>
      <table>
        <thead>
          <tr>
            {columns.map((name) => (
              <th key={name} scope="col" class={side.includes(name) ? 'side' : undefined}>
                {name}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>{isExpanded ? rows : rows.slice(0, rowsShown)}</tbody>
      </table>
      {rows.length > rowsShown && (
        <button type="button" class="more" aria-expanded={isExpanded} onClick={() => setExpanded(!isExpanded)}>
          {isExpanded ? 'Show fewer' : `Show all ${rows.length}`}
        </button>
      )}
    </>
  )
}

/** A cell with a bar, for a share from 0 to 1. */
export function ShareCell({ share }: { readonly share: number }) {
  return (
    <td class="wide">
      <i class="phase" style={{ width: `${Math.min(100, 100 * share)}%` }} />
    </td>
  )
}
