import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { CompilerFamily } from '../../../../../src/toolchain/toolchain.ts'
import { type TreeBench, treeBench } from '../trees/tree-rig.ts'

function benchOf(family: CompilerFamily, files: Readonly<Record<string, string>>): TreeBench {
  const bench = treeBench(files)
  bench.world.family = family
  return bench
}

/** The files of the tree apart from the source, with `revised` if its key is new; or why there is none, and the cause. */
async function inputs(bench: TreeBench, ...args: readonly string[]): Promise<string> {
  const built = await bench.build(...args, '-c', 'src/a.c')
  if (built.kind === 'unfit') return `${built.why}: ${built.cause}`
  const paths = built.tree.files.slice(1).map(({ path }) => path)
  return [...paths.sort(), ...(built.isRevised ? ['revised'] : [])].join(' ')
}

describe('#embed', () => {
  test('is looked for in the working directory too', async () => {
    const bench = benchOf('clang', { '/ws/src/a.c': '#embed "assets/x" limit(4)\n', '/ws/assets/x': '' })
    assert.equal(await inputs(bench), '/ws/assets/x revised')
  })

  test('is looked for beside the target of a symlinked file', async () => {
    const bench = benchOf('clang', { '/real/a.c': '#if __has_embed("x")\n#endif\n', '/real/x': '' })
    bench.files.link('/ws/src/a.c', '/real/a.c')
    assert.equal(await inputs(bench), '/real/x revised')
  })

  test('leaves no tree if a macro names the file', async () => {
    const bench = benchOf('clang', { '/ws/src/a.c': '#define ASSET(x) #x\n#embed ASSET(logo)\n' })
    assert.equal(await inputs(bench), 'computed-probe: /ws/src/a.c')
  })
})

test('a header that is tested for and then included through a macro has its own macros followed', async () => {
  const bench = benchOf('clang', {
    '/ws/src/a.c':
      '#define BOARD "board.h"\n#define PINS "pins.h"\n#if __has_include("board.h")\n#include BOARD\n#endif\n',
    '/ws/src/board.h': '#include PINS\n',
    '/ws/src/pins.h': '',
  })
  assert.equal(await inputs(bench), '/ws/src/board.h /ws/src/pins.h')
})

test('clang may take a backslash in a name for a slash', async () => {
  const files = { '/ws/src/a.c': '#include "sub\\x.h"\n#include <absent\\y.h>\n', '/ws/src/sub/x.h': '' }
  assert.equal(await inputs(benchOf('clang', files)), '/ws/src/sub/x.h')
  assert.equal(await inputs(benchOf('clang', { ...files, '/ws/src/sub\\x.h': '' })), 'unspeakable-name: sub\\x.h')
  assert.equal(await inputs(benchOf('gcc', files)), '')
})

test('gcc also looks beside the target of a symlinked system header', async () => {
  const linked = (family: CompilerFamily) => {
    const files = { '/ws/src/a.c': '#include <api.h>\n', '/pkg/api.h': '#include "detail.h"\n', '/pkg/detail.h': '' }
    const bench = benchOf(family, files)
    bench.files.link('/ws/prefix/api.h', 'step.h')
    bench.files.link('/ws/prefix/step.h', '../../pkg/api.h')
    return bench
  }
  assert.equal(await inputs(linked('gcc'), '-isystem', 'prefix'), '/pkg/api.h /pkg/detail.h revised')
  assert.equal(await inputs(linked('gcc'), '-Iprefix'), '/pkg/api.h')
  assert.equal(await inputs(linked('clang'), '-isystem', 'prefix'), '/pkg/api.h')
})

test('for MSVC targets, a header is looked for beside the files that lead to its includer', async () => {
  const files = { '/ws/src/a.c': '#include "sub/b.h"\n', '/ws/src/sub/b.h': '#include "c/c.h"\n', '/ws/src/c/c.h': '' }
  const bench = benchOf('clang', files)
  assert.equal(await inputs(bench, '--target=x86_64-pc-windows-msvc'), '/ws/src/c/c.h /ws/src/sub/b.h revised')
  assert.equal(await inputs(bench), '/ws/src/sub/b.h')
})

test('a header that clang tests for by one name and includes by another leaves no tree', async () => {
  const source = '#if __has_include("b/x.h")\n#include "a/x.h"\n#endif\n'
  const bench = benchOf('clang', { '/ws/src/a.c': source, '/ws/src/a/x.h': '#include "y.h"\n' })
  bench.files.link('/ws/src/b/x.h', '../a/x.h')
  assert.equal(await inputs(bench), 'several-names: /ws/src/b/x.h')
})

test('a lookup in the value of -D leaves no tree', async () => {
  const bench = benchOf('gcc', { '/ws/src/a.c': '' })
  assert.equal(await inputs(bench, '-DX=__has_include(<x.h>)'), 'computed-probe: -DX=__has_include(<x.h>)')
  assert.equal(await inputs(bench, '-DX=".incbin "'), 'assembler-include: -DX=".incbin "')
  assert.equal(await inputs(bench, '-DX=config.include_path'), '')
})

test('an import in a header costs no tree, since no option enables modules', async () => {
  const files = { '/ws/src/a.c': '#include "b.h"\n', '/ws/src/b.h': '#ifdef MODULES\nimport boost.b;\n#endif\n' }
  assert.equal(await inputs(benchOf('gcc', files), '-x', 'c++'), '/ws/src/b.h')
})

test('an .incbin in a macro counts only if the macro is used', async () => {
  const macros = '_Pragma("once")\n#define EMBED(path) asm(".incbin \\"" path "\\"")\n#define LOGO EMBED("logo")\n'
  const using = (text: string) => benchOf('gcc', { '/ws/src/a.c': `#include "m.h"\n${text}`, '/ws/src/m.h': macros })
  assert.equal(await inputs(using('#ifdef EMBED\n#endif\n')), '/ws/src/m.h')
  for (const text of ['EMBED("x");', 'LOGO;', 'PASTE(EM, BED)("x");'])
    assert.equal(await inputs(using(text)), 'assembler-include: /ws/src/m.h', text)
  assert.equal(await inputs(using('X;'), '-DX=LOGO'), 'assembler-include: /ws/src/m.h')
})
