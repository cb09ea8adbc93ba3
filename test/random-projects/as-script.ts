import { dirname } from 'node:path/posix'
import { BUILD_TOOLS_FOLDER } from '../setup/build-tools.ts'
import type { Scenario } from './scenario.ts'

/** A scenario as a script, to be run in an empty folder: plainly, and with `GRID='hgbuild --quiet'`. */
export function asScript({ files, links, steps }: Scenario): string {
  const folders = new Set([...files.keys(), ...links.keys()].map(dirname).filter((folder) => folder !== '.'))
  const lines = [
    '#!/bin/sh',
    "# In an empty folder: once as it is, once with GRID='hgbuild --quiet'. All must end the same.",
  ]
  if (steps.some((step) => step.includes('$TOOLS'))) lines.push(`TOOLS='${BUILD_TOOLS_FOLDER}'`)
  if (folders.size > 0) lines.push(`mkdir -p ${[...folders].join(' ')}`)
  for (const [path, text] of files) {
    const ended = text === '' || text.endsWith('\n')
    lines.push(ended ? `cat >${path} <<'END'\n${text}END` : `printf %s '${text.replaceAll("'", "'\\''")}' >${path}`)
    if (text.startsWith('#!')) lines.push(`chmod +x ${path}`)
  }
  for (const [path, target] of links) lines.push(`ln -s ${target} ${path}`)
  return `${[...lines, 'set -x', ...steps].join('\n')}\n`
}
