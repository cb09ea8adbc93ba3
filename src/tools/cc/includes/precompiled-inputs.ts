import { absolutePath } from '../../../base/paths/file-name.ts'
import type { PathTable } from '../../../inputs/path-table.ts'
import type { Queries } from '../../../toolchain/queries.ts'
import type { Answer } from '../../../toolchain/toolchain-process.ts'
import type { Language } from '../calls/invocation.ts'

export interface PrecompiledInputsComponents {
  readonly files: Pick<PathTable, 'lookup' | 'content'>
  readonly queries: Queries
}

export interface PrecompiledQuery {
  /** Precompiled headers, as the command line names them. */
  readonly names: readonly string[]
  /** The compiler as it was invoked. */
  readonly compiler: string
  /** The language of the including source. clang may crash on a precompiled header for another language. */
  readonly language: Language
  readonly cwd: string
  readonly pass: number
}

// Finds the files that clang's precompiled headers were built from. clang checks them all when it uses such a header,
// and fails if one is missing or has a different modification time or size.

/** Returns the inputs, or undefined if unknown. Running clang takes about 30 ms. */
export async function precompiledInputs(
  components: PrecompiledInputsComponents,
  query: PrecompiledQuery,
): Promise<InputPaths | undefined> {
  const answers = await Promise.all(query.names.map((name) => inputsOf(components, name, query)))
  return answers.every((paths): paths is InputPaths => Boolean(paths?.length)) ? answers.flat() : undefined
}

async function inputsOf(
  { files, queries }: PrecompiledInputsComponents,
  name: string,
  { compiler, language, cwd, pass }: PrecompiledQuery,
): Promise<InputPaths | undefined> {
  const entry = files.lookup(absolutePath(cwd, name), pass)
  const content = files.content(entry)
  if (content === undefined) return undefined
  return queries.ask({
    kind: 'precompiled header',
    inputs: [content.digest],
    dependsOn: 'nothing',
    argv: [compiler, ...DEPENDENCY_ARGS, '-x', language, '-include-pch', entry.path, EMPTY],
    parse: (run) =>
      run().then(
        (answer) => answer && inputsIn(answer),
        () => [],
      ),
  })
}

/** Empty if clang did not report them. */
type InputPaths = readonly string[]

/** Ignores the exit code: clang fails if the options differ from the header's, but still lists the inputs. */
function inputsIn({ stdout }: Answer): InputPaths {
  const [, ...words] = [...stdout.matchAll(WORD)].map(([word, quoted]) => quoted ?? word)
  const paths = words.filter((word) => word !== '\\' && word !== EMPTY)
  return paths.every((input) => input.startsWith('/')) ? paths : [] // The base of a relative path is unknown.
}

/** Arguments that print the dependencies of an empty source that uses the header, in `-MV` format. */
const DEPENDENCY_ARGS = '-cc1 -fsyntax-only -fno-validate-pch -dependency-file - -sys-header-deps -MT x -MV'.split(' ')
const EMPTY = '/dev/null'

/** `x: /usr/include/stdio.h "/home/a b/c.h" \` */
const WORD = /"([^"\n]+)"|\S+/g
