import type { ComponentChild } from 'preact'
import { useState } from 'preact/hooks'

const ROWS_SHOWN = 8

/** A table that shows only its first rows until it is expanded, so that a large mesh does not bury what follows. */
export function ShortTable({
  head,
  rows,
}: {
  readonly head: ComponentChild
  readonly rows: readonly ComponentChild[]
}) {
  const [isExpanded, setExpanded] = useState(false)
  return (
    <>
      <table>
        <thead>{head}</thead>
        <tbody>{isExpanded ? rows : rows.slice(0, ROWS_SHOWN)}</tbody>
      </table>
      {rows.length > ROWS_SHOWN && (
        <button type="button" class="more" aria-expanded={isExpanded} onClick={() => setExpanded(!isExpanded)}>
          {isExpanded ? 'Show fewer' : `Show all ${rows.length}`}
        </button>
      )}
    </>
  )
}
