/** The names of pino's log levels, by the numbers used in the file. Reading a log does not need pino itself. */
export const LOG_LEVELS: ReadonlyMap<number, string> = new Map([
  [10, 'trace'],
  [20, 'debug'],
  [30, 'info'],
  [40, 'warn'],
  [50, 'error'],
  [60, 'fatal'],
])
