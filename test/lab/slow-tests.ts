/** Set by `npm run test:all`. CONTRIBUTING.md lists what that adds to `npm run test:system`. */
export const RUNS_SLOW_TESTS = process.env['HG_SLOW_TESTS'] !== undefined

/** The `skip` option of a test that `npm run test:system` leaves out. */
export const SLOW = !RUNS_SLOW_TESTS && 'slow, so only `npm run test:all` runs it'
