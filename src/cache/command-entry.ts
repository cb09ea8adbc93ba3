/** The first output of every entry that `--cache-commands` stores. No compile can write to this path. */
export const COMMAND_ENTRY_NAME = '/dev/null/command'
