import { copyFileSync, existsSync, mkdirSync, renameSync } from 'node:fs'
import { join } from 'node:path'

/**
 * A folder in which one run of all tests keeps what its nodes learned of the compilers of this machine. To ask each of them takes a new
 * node seconds.
 */
const KEPT = process.env['HG_TEST_COMPILERS'] ?? ''
const NAME = 'toolchains.json'

/** Lets a node whose state folder is `home`, and that has not begun yet, know what others learned. It still looks whether that holds. */
export function bringKnownCompilers(home: string): void {
  if (KEPT === '' || !existsSync(join(KEPT, NAME)) || existsSync(join(home, NAME))) return
  mkdirSync(home, { recursive: true, mode: 0o700 })
  copyFileSync(join(KEPT, NAME), join(home, NAME))
}

/** Keeps what the node of `home` has learned, unless there is a list already: that of the runner is complete. */
export function keepKnownCompilers(home: string): void {
  if (KEPT === '' || !existsSync(KEPT) || existsSync(join(KEPT, NAME)) || !existsSync(join(home, NAME))) return
  const fresh = join(KEPT, `${NAME}.${process.pid}`)
  copyFileSync(join(home, NAME), fresh)
  renameSync(fresh, join(KEPT, NAME))
}
