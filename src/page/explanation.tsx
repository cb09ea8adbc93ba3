import { type BuildCommands, commandGroups, commandsText } from '../status/command-listing.ts'
import {
  type Explanation,
  lookAheadText,
  NO_CHANGE,
  percent,
  slotsText,
  TIME_PARTS,
} from '../status/explanation/explanation.ts'
import { span } from './labels.ts'
import { Prose } from './prose.tsx'
import { ShareCell, Table } from './table.tsx'

/** What `hg why` says about a build's time and its machines. */
export function Explained({ time, machines, lookAhead, bestChange }: Explanation) {
  const wallMs = TIME_PARTS.reduce((sum, [part]) => sum + time[part], 0)
  return (
    <>
      <section class="card">
        <h2>{bestChange === null ? 'Best change' : `Best change, saving up to ${span(bestChange.gainMs)}`}</h2>
        <div class="advice">
          <Prose text={bestChange?.why ?? NO_CHANGE} />
          {bestChange && <Prose text={bestChange.remedy} />}
        </div>
        <table>
          <caption>How the build spent its time</caption>
          <tbody>
            {TIME_PARTS.filter(([part]) => time[part] > 0).map(([part, label]) => (
              <tr key={part}>
                <th scope="row">{label}</th>
                <td>{span(time[part])}</td>
                <td>{percent(time[part] / wallMs)}</td>
                <ShareCell share={time[part] / wallMs} />
              </tr>
            ))}
          </tbody>
        </table>
      </section>
      <section class="card">
        <h2>How busy the machines were</h2>
        {lookAhead && <Prose text={lookAheadText(lookAhead, span)} />}
        <Table
          columns={['Machine', 'Slots', 'Compiles', 'Busy', 'Why idle']}
          side={['Slots', 'Compiles']}
          rows={machines.map(({ name, self, slots, compiles, busy, whyIdle }) => (
            <tr key={`${self} ${name}`}>
              <th scope="row">{name}</th>
              <td class="side">{slotsText({ self, slots })}</td>
              <td class="side">{compiles}</td>
              <td>{percent(busy)}</td>
              <td class="files">{whyIdle ?? '–'}</td>
            </tr>
          ))}
        />
      </section>
    </>
  )
}

/** What `--cache-commands` did for a build, and why its costliest commands were not cached. */
export function OtherCommands({ commands }: { readonly commands: BuildCommands }) {
  return (
    <section class="card">
      <h2>Other commands</h2>
      <p>{commandsText(commands, span)}</p>
      <ul class="advice">
        {commandGroups(commands.uncached).map(({ reason, why, remedy, commands: uncached }) => (
          <li key={reason}>
            <strong>Not cached: {why}</strong>
            {remedy && <Prose text={remedy} />}
            {uncached.map(({ command, cause, ms }, index) => (
              <span key={index}>
                {span(ms)} <code>{command}</code> {cause !== null && <small>Cause: {cause}</small>}
              </span>
            ))}
          </li>
        ))}
      </ul>
    </section>
  )
}
