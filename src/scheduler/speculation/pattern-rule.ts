import { baseName, withSuffix } from '../../compiler/calls/file-name.ts'
import type { CompileInvocation } from '../../compiler/calls/invocation.ts'

/** A command line with the name of its source left open, as in make's `%.o: %.c`. */
export type PatternRule = Pick<CompileInvocation, 'args' | 'source' | 'output'>

/** No word of a command line can hold it. */
const STEM = '\0'

/** The name of a file without folder and suffix. */
export function stemOf(path: string): string {
  return withSuffix(baseName(path), '')
}

/** The rule that a call may have come from; undefined where its output is not named after its source. */
export function patternRule(call: PatternRule): PatternRule | undefined {
  const stem = stemOf(call.source)
  const rule = reworded(call, (word) => withoutStem(word, stem))
  return rule.source.includes(STEM) && rule.output.includes(STEM) ? rule : undefined
}

/** The call that a rule makes for the source of this stem. */
export function applied(rule: PatternRule, stem: string): PatternRule {
  return reworded(rule, (word) => word.split(STEM).join(stem))
}

function reworded({ args, source, output }: PatternRule, change: (word: string) => string): PatternRule {
  return { args: args.map(change), source: change(source), output: change(output) }
}

/** `x.c`, CMake's `app.dir/x.c.o` and automake's `.deps/libapp_la-x.Tpo` are named after `x`; `linux.h` and `x.dir/y.o` are not. */
function withoutStem(word: string, stem: string): string {
  const at = word.lastIndexOf(`${stem}.`)
  const isNamed = at > word.lastIndexOf('/') && !/[a-z\d]/i.test(word.charAt(at - 1))
  return isNamed ? word.slice(0, at) + STEM + word.slice(at + stem.length) : word
}
