import { printable } from '../../base/data/printable.ts'
import type { Paint } from './paint.ts'
import { padding, textWidth } from './text-width.ts'

/** A cell with a style, which does not count towards the column's width. */
export interface PaintedCell {
  readonly text: string
  readonly paint: (text: string) => string
}
export type TableCell = string | PaintedCell

/** Formats rows as aligned columns. The last cell of a row is not padded. */
export function textTable(rows: readonly (readonly TableCell[])[]): string {
  const widths: number[] = []
  for (const row of rows) {
    row.forEach((cell, column) => {
      widths[column] = Math.max(widths[column] ?? 0, textWidth(textOf(cell)))
    })
  }
  return rows
    .map((row) => `${row.map((cell, column) => shown(row, cell, widths[column] ?? 0, column)).join('  ')}\n`)
    .join('')
}

function shown(row: readonly TableCell[], cell: TableCell, width: number, column: number): string {
  const text = textOf(cell)
  const painted = typeof cell === 'string' ? text : cell.paint(text)
  return column === row.length - 1 ? painted : painted + padding(text, width)
}

function textOf(cell: TableCell): string {
  return printable(typeof cell === 'string' ? cell : cell.text)
}

/** A two-column table of muted names and their values. */
export function factTable(
  facts: readonly (readonly [name: string, value: TableCell])[],
  { muted }: Pick<Paint, 'muted'>,
): string {
  return textTable(facts.map(([name, value]) => [{ text: name, paint: muted }, value]))
}
