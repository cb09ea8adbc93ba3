import type { ActionResult } from './action-result.ts'
import type { LocalStore } from './mesh/cache-entry.ts'

/** The first output of every entry that `--cache-commands` stores. No compile can write to this path. */
export const COMMAND_ENTRY_NAME = '/dev/null/command'

function isCommandEntry({ outputs }: ActionResult): boolean {
  return outputs.some(({ path }) => path === COMMAND_ENTRY_NAME)
}

/** The local store as the peers of an open mesh see it. Such an entry says which files to write, so strangers must supply none. */
export function withoutCommandEntries({ results, blobs }: LocalStore): LocalStore {
  return {
    blobs,
    results: {
      find(key) {
        const found = results.find(key)
        return found && !isCommandEntry(found) ? found : undefined
      },
      discard: (key) => results.discard(key),
      store: async (key, result) => !isCommandEntry(result) && results.store(key, result),
    },
  }
}
