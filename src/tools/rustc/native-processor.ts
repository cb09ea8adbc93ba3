import { rm, writeFile } from 'node:fs/promises'
import { asBuffer } from '../../base/data/bytes.ts'
import { PRINTED_MAX_BYTES } from '../../base/limits/limits.ts'
import type { ToolComponents } from '../../execution/planning/components.ts'

/**
 * The processor and the features that `-C target-cpu=native` selects. It has a function compiled, because `--print` shows only
 * the features that Rust has names for. Rejects if rustc does not say.
 */
export async function nativeProcessor(
  { random, runInNode, temporaryFolder: cwd }: ToolComponents,
  driver: string,
): Promise<string> {
  const source = `${cwd}/hg-${random.hex(8)}.rs`
  await writeFile(source, 'pub fn probe() {}\n', { flag: 'wx' })
  try {
    const argv = [driver, '--crate-type=lib', '-Ctarget-cpu=native', '--emit=llvm-ir=-', source]
    const child = await runInNode(argv, { cwd, env: [], maxBytes: PRINTED_MAX_BYTES }, new AbortController().signal)
    const [attributes] = /"target-cpu"=.*/.exec(child ? asBuffer(child.stdout).toString() : '') ?? []
    if (attributes === undefined) throw new Error('rustc names no processor')
    return attributes
  } finally {
    await rm(source, { force: true })
  }
}
