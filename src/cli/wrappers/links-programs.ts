import { spawnSync } from 'node:child_process'
import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '../../base/files/temporary-folder.ts'
import { isCxxDriver } from '../../toolchain/compiler-names.ts'

/** Needs the C library's headers and must link, so it fails on a cross compiler without its target's library. */
const HELLO = '#include <stdio.h>\nint main(void) { return puts("hello") < 0; }\n'

/** Whether this compiler command can compile and link a small test program. False if the compiler is missing. */
export function linksPrograms([compiler = '', ...args]: readonly string[], env: NodeJS.ProcessEnv): boolean {
  using folder = mkdtempDisposableSync(join(temporaryFolder('.'), 'hybridgrid-target-'))
  const source = join(folder.path, isCxxDriver(compiler) ? 'hello.cc' : 'hello.c')
  writeFileSync(source, HELLO)
  const { status } = spawnSync(compiler, [...args, source, '-o', join(folder.path, 'hello')], {
    env: { ...env, HG_LAUNCHER_ACTIVE: '1' }, // If the compiler is one of our wrappers, bypass the mesh.
    stdio: 'ignore',
  })
  return status === 0
}
