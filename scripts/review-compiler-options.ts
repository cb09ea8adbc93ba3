import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { unknownOptions } from './compiler-options.ts'
import { wrappedNames } from './wrapped-names.ts'

// An option that no table knows keeps a compile local. For a new compiler:
// - `node scripts/review-compiler-options.ts clang-99` lists what it says of such options (without a name: gcc and clang)
// - those that read or write a file, load code or look at the machine get a row in src/tools/cc/option-allowlist
// - those that are not worth supporting go into unsupported.ts there
// - `node scripts/review-compiler-options.ts --harmless -fNAME -mNAME=` puts the others into harmless-names.ts

const LIST = join(import.meta.dirname, '../src/tools/cc/option-allowlist/harmless-names.ts')

const args = process.argv.slice(2)
if (args[0] === '--harmless') addHarmless(args.slice(1))
else for (const compiler of args.length > 0 ? args : ['gcc', 'clang']) listUnknown(compiler)

function listUnknown(compiler: string): void {
  for (const { name, says } of unknownOptions(compiler)) console.log(`${compiler} ${name}\t${says}`)
}

/** Adds names such as `-fstrict-aliasing` to the list of their first letter. */
function addHarmless(options: readonly string[]): void {
  const lists = readFileSync(LIST, 'utf8').replaceAll(/(?<='-(\w)': names\(`\n)[^`]*/g, (list, letter: string) => {
    const added = options.filter((name) => name[1] === letter).map((name) => name.slice(2))
    return wrappedNames([...new Set([...list.trim().split(/\s+/), ...added])].sort())
  })
  writeFileSync(LIST, lists)
}
