import { oncePerObject } from '../../base/collections/memoize.ts'
import type { NamedPaths } from '../../execution/calls/named-paths.ts'
import { gccStylePaths } from '../shared/named-paths.ts'
import { type Argument, readArguments } from './options.ts'

/** The paths of any command line of nvcc, whose options have long names, `=` and lists. */
export const nvccPaths = oncePerObject(
  (args: readonly string[]): NamedPaths => gccStylePaths(readArguments(args).flatMap(inGccStyle)),
)

function inGccStyle({ words, option, value }: Argument): readonly string[] {
  if (option?.role === 'compiles') return ['-c']
  if (option === undefined || value === undefined) return option ? [option.name] : words
  if (option.name === '-Xcompiler' || option.name === '-Xlinker') return value.split(/[, ]/)
  return value.split(',').flatMap((each) => (option.role === 'options-file' ? `@${each}` : [option.name, each]))
}
