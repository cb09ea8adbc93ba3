import type { CompileInvocation } from '../../../compiler/calls/invocation.ts'
import { isModuleInterface } from '../../../compiler/calls/module-map.ts'
import { isClangInterface } from '../../../compiler/calls/module-options.ts'
import { FAMILIES } from '../../../compiler/families/families.ts'
import type { Overwriting } from '../../../compiler/families/family.ts'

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
