import { baseName, inFolder, withSuffix } from '../../../base/paths/file-name.ts'
import { FAMILIES } from '../families/families.ts'
import type { ClassifiedOption, CompileInvocation } from './invocation.ts'

export interface ProfileContext extends Pick<CompileInvocation, 'family' | 'mode' | 'source' | 'output'> {
  readonly cwd: string
  readonly options: readonly ClassifiedOption[]
}

/**
 * Every file that `-fprofile-use=PATH`, `-fauto-profile=PATH` and similar options may read. The compiler's choice
 * depends on which files exist, so all of them are inputs, including missing ones.
 */
export function profileInputs(said: readonly string[], context: ProfileContext): readonly string[] {
  if (said.length === 0) return []
  const named = said.filter((path) => path !== '')
  if (FAMILIES[context.family].outputs.profileFormat === 'profdata') {
    return [...new Set(['default.profdata', ...named.flatMap((path) => [path, `${path}/default.profdata`])])]
  }
  return [...new Set([...named, 'fbdata.afdo', ...countFiles(context)])]
}

/**
 * The paths where gcc may look for `.gcda` files: beside the output, or in a directory named by an option. There, gcc
 * 11 and 12 mangle the full path of a relative output into the file name; other versions keep the path as it is.
 */
export function countFiles({ mode, source, output, cwd, options }: ProfileContext): readonly string[] {
  const owns = mode === 'link' ? ofProgram(output, source) : [withSuffix(output, SUFFIX)]
  const folders = options.flatMap(({ args: [arg = ''] }) => FOLDER.exec(arg)?.[1] ?? [])
  return owns.flatMap((own) => [
    own,
    ...folders.flatMap((it) => [`${it}/${own}`, `${it}/${mangled(inFolder(cwd, own))}`]),
  ])
}

/** gcc uses the last of these options; we consider all of them. */
const FOLDER = /^-fprofile-(?:dir|generate|use)=(.+)$/s

const SUFFIX = '.gcda'

/** `prog-main.gcda`, unless the program and the source have the same name. gcc 10 uses only the source's name. */
function ofProgram(output: string, source: string): readonly string[] {
  const program = output.replace(/\.(?:out|exe)$/, '')
  const own = withSuffix(baseName(source), SUFFIX)
  return [`${program}-${own}`, withSuffix(output, SUFFIX), own]
}

/** `/w/out/a.gcda` as `#w#out#a.gcda`; `..` becomes `^`. */
function mangled(path: string): string {
  return path
    .split('/')
    .map((part) => (part === '..' ? '^' : part))
    .join('#')
}
