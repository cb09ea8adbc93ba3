import { isClangInterface } from '../../../toolchain/formats/outputs.ts'
import { FAMILIES } from '../families/families.ts'
import type { Overwriting } from '../families/family.ts'
import type { CompileInvocation } from './invocation.ts'
import { isModuleInterface } from './module-map.ts'

/** When the compiler writes into an existing file at `path`, instead of replacing it with a new one. */
export function whenWrittenInto({ family, mode, output, dependency }: WrittenBy, path: string): Overwriting {
  const { overwrites } = FAMILIES[family].outputs
  if (path === dependency?.path) return 'always'
  if (path === output) {
    if (mode === 'dependencies') return 'always'
    return mode === 'link' ? 'never' : overwrites[mode]
  }
  if (path.endsWith('.dwo')) return overwrites.dwo
  return path.endsWith('.dia') || isModuleInterface(path) || isClangInterface(path) ? 'never' : 'always'
}

type WrittenBy = Pick<CompileInvocation, 'family' | 'mode' | 'output' | 'dependency'>
