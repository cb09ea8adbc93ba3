import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { CompileInvocation } from '../../../../../src/tools/cc/calls/invocation.ts'
import { hidesWarnings } from '../../../../../src/tools/cc/preprocessed/hidden-warnings.ts'
import { regionsOf } from '../../../../../src/tools/cc/preprocessed/source-layout.ts'

function hidesNullabilityWarnings(call: Pick<CompileInvocation, 'args' | 'language'>, text: string): boolean {
  return hidesWarnings({ ...call, family: 'clang' }, text, regionsOf(text, call.args), () => undefined)
}

const ANNOTATED = 'void f(int *_Nonnull p);\n'
const inHeader = (flags: string) => `# 1 "a.m"\n# 1 "a.h" ${flags}\n${ANNOTATED}# 2 "a.m" 2\n`

test('preprocessed text hides the nullability warnings of project headers', () => {
  assert.ok(hidesNullabilityWarnings({ args: [], language: 'objective-c' }, inHeader('1')))
  const afterSystemHeader = '# 1 "a.h" 1\n# 1 "s.h" 1 3\n# 2 "a.h" 2\nNS_ASSUME_NONNULL_BEGIN\n# 2 "a.m" 2\n'
  assert.ok(hidesNullabilityWarnings({ args: [], language: 'objective-c' }, afterSystemHeader))
})

test('there are no nullability warnings to hide in system headers and the main file', () => {
  assert.ok(!hidesNullabilityWarnings({ args: [], language: 'objective-c' }, inHeader('1 3') + ANNOTATED))
})

test('there are no nullability warnings to hide if the last option about them turns them off', () => {
  const off = '-Wno-nullability-completeness'
  assert.ok(!hidesNullabilityWarnings({ args: [off], language: 'objective-c' }, inHeader('1')))
  for (const on of ['-Werror=', '-Wfatal-errors=', '-Wfatal-errors-']) {
    const args = [off, `${on}nullability-completeness`]
    assert.ok(hidesNullabilityWarnings({ args, language: 'objective-c' }, inHeader('1')), on)
  }
})

test('C has the same annotations, but the nonnull attribute is not one of them', () => {
  const call = { args: [], language: 'c' } as const
  assert.ok(hidesNullabilityWarnings(call, inHeader('1')))
  assert.ok(!hidesNullabilityWarnings(call, inHeader('1').replace('_Nonnull', '__attribute__((nonnull))')))
})
