import { unlink } from 'node:fs'
import { asBuffer } from '../../../base/data/bytes.ts'
import { sha256 } from '../../../base/data/digest.ts'
import { SOURCE_MAX_BYTES } from '../../../base/limits/limits.ts'
import type { Call } from '../../../execution/calls/call.ts'
import { fileFinder } from '../../../execution/privacy/scanned-files.ts'
import { disk } from '../../../inputs/reads.ts'
import { readingOptions } from '../calls/reading-options.ts'
import type { CcComponents } from '../components.ts'
import { FAMILIES } from '../families/families.ts'
import { preprocessorArgs } from '../plans/input-queries.ts'
import { runCompiler } from '../plans/local-preprocessor.ts'
import type { ResultCheck } from '../plans/result-check.ts'
import { hiddenFromText } from '../preprocessed/hidden-from-text.ts'
import type { PreprocessedCompile } from './attempts.ts'
import type { EarlierCompile } from './earlier-compiles.ts'
import { hasUnclearPragma, isColourOption, usesPositions } from './key-rules.ts'
import { type KeyedCompile, manifestOf } from './manifest.ts'
import { textComparer } from './same-text.ts'
import { type TextDigest, textDigest } from './text-digest.ts'

/** Beyond this, gcc may run out of numbers for source locations, at a point that depends on every line. */
const TEXT_MAX_BYTES = 16 * 1024 * 1024

/** Preprocesses a compile for its second keys. Undefined if the text does not show all that the compiler would see. */
export async function preprocessForKeys(
  components: CcComponents,
  call: Call,
  compile: KeyedCompile,
  check: Pick<ResultCheck, 'watchInputs' | 'areInputsUnchanged'>,
  earlier: readonly EarlierCompile[],
): Promise<PreprocessedCompile | undefined> {
  const { invocation, description, rules, sources, rename } = compile
  const { family, dependency } = invocation
  if (sources.files.reduce((sum, { bytes }) => sum + bytes, 0) > 2 * TEXT_MAX_BYTES) return undefined
  const ruleFile = description.outputs?.[1] && dependency ? components.temporaryFile('.d') : undefined
  const listing = (ruleFile && dependency?.args.with(dependency.args.indexOf('-MF') + 1, ruleFile)) || []
  const options = readingOptions(invocation).filter((arg) => !isColourOption(family, arg))
  const quiet = FAMILIES[family].driver.warnsOfUnusedOptions ? ['-Qunused-arguments'] : []
  const lookups = compile.renamesFiles ? ['-dI'] : []
  const args = preprocessorArgs(invocation, ['-E', '-dD', ...lookups, ...quiet, ...listing], options)
  check.watchInputs()
  const child = await runCompiler(components, call, args, TEXT_MAX_BYTES).catch(() => undefined) // It was cancelled.
  const dependencies = ruleFile === undefined ? undefined : components.files.read(ruleFile, SOURCE_MAX_BYTES)
  if (ruleFile !== undefined) unlink(ruleFile, () => undefined) // A run that failed may not have written it.
  if (child?.exitCode !== 0 || child.overflowed || (ruleFile !== undefined && dependencies === undefined))
    return undefined

  const text = asBuffer(child.stdout).toString('latin1')
  if (hasUnclearPragma(text) || hiddenFromText(invocation, { text, precompiled: [] }) !== undefined) return undefined
  const find = fileFinder(sources, { cwd: call.hello.cwd, realPath: (path) => disk.realPath(path) ?? path })
  const renamingSearchPath = compile.renamesFiles ? invocation.options.flatMap(({ path }) => path ?? []) : undefined
  const declaresBuiltinsLate = FAMILIES[family].preprocessed.missesOptionPragmas
  const read = await textDigest({ text, sources, find, rename, rules, renamingSearchPath, declaresBuiltinsLate })
  // While a guess is preprocessed, other recipes may create a header and remove it again.
  const isDoubtful = read?.testsForHeaders && call.guess?.asked !== undefined
  if (read === undefined || isDoubtful || !(await check.areInputsUnchanged())) return undefined
  for (const { changes } of earlier) components.secondKeyAttempts?.effects.learn(changes, read.opened)
  const { positions, macros } = read
  const movable = sha256(`${read.digest} ${sha256(child.stderr)}`)
  const isBound = child.stderr.length > 0 || rules.computesPositions || usesPositions(text, invocation)
  return {
    exact: isBound || rules.hasDebugInfo ? sha256([movable, ...positions].join()) : undefined,
    movable: isBound ? undefined : movable,
    positions,
    macros,
    dependencies,
    earlier: child.stderr.length > 0 ? undefined : sameEarlier(compile, read, { earlier, isBound }),
  }
}

/** A result with messages does not fit the manifest, because they may depend on any macro. */
const NO_MESSAGES = { outputs: new Map(), stdout: new Uint8Array(), stderr: new Uint8Array() }

/** Prefers a compile whose lines have not moved, because the object may record them. */
function sameEarlier(
  present: KeyedCompile,
  text: TextDigest,
  { earlier, isBound }: { readonly earlier: readonly EarlierCompile[]; readonly isBound: boolean },
): PreprocessedCompile['earlier'] {
  const { sources, rules } = present
  const compare = textComparer({ text, files: sources.files, rules })
  let found: PreprocessedCompile['earlier']
  for (const compile of earlier) {
    const moved = compare(compile)
    if (moved === undefined) continue
    if (moved.length === 0) return manifestOf({ ...present, ...compile }, NO_MESSAGES)
    const hasMoved = (name: string) => moved.some((file) => file === text.named.get(name))
    const positions = new Map([...text.positions].filter(([name]) => !hasMoved(name)))
    if (!isBound) found ??= manifestOf({ ...present, ...compile, positions }, NO_MESSAGES)
  }
  return found
}
