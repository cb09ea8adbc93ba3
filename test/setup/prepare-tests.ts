import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fillPackage } from '../../scripts/packages/fill-package.ts'
import { PACKAGE_TARGETS } from '../../scripts/packages/package-targets.ts'
import { PREPARED, TESTED_TARGETS } from './prepared-packages.ts'
import { windowsCompiler } from './windows-compiler.ts'
import { windowsMake } from './windows-make.ts'

// Before tests: makes each package once, since the compiler first builds a C library for each kind of machine. That takes minutes, and stays.

const folder = mkdtempSync(join(tmpdir(), 'hg-packages-'))
try {
  windowsCompiler()
  await windowsMake()
  for (const name of TESTED_TARGETS) {
    const target = PACKAGE_TARGETS[name]
    if (target !== undefined) await fillPackage(join(import.meta.dirname, '../..'), join(folder, name), target)
  }
  writeFileSync(PREPARED, '')
} finally {
  rmSync(folder, { recursive: true, force: true })
}
