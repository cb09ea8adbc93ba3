import { type BuildCommands, commandGroups, commandsText } from '../status/command-listing.ts'
import { span } from './labels.ts'
import { Prose } from './prose.tsx'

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
