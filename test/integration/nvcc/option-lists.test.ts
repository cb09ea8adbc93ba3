import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { PLACEHOLDERS, parseDryRun } from '../../../src/tools/nvcc/dry-run.ts'
import { OPTIONS } from '../../../src/tools/nvcc/options.ts'
import { shellWords } from '../../../src/tools/nvcc/shell-words.ts'
import { readDeviceStep } from '../../../src/tools/nvcc/steps/device-step.ts'
import { programsMissing } from '../../lab/support.ts'
import { cudaMissing, NVCC } from '../../setup/cuda-toolkit.ts'

const skip = cudaMissing() || programsMissing('g++')

/** Options that are left out on purpose: they use other files, give another product, or only print. */
const UNLISTED = {
  nvcc: `cuda optix-ir ltoir preprocess device-link link lib run objdir-as-tempdir output-directory libdevice-directory
    target-directory use-local-env force-cl-env-setup dont-use-profile dryrun verbose verbose2 fdevice-syntax-only
    fdevice-time-trace keep keep-dir save-temps clean-targets time input-drive-prefix dependency-drive-prefix drive-prefix
    no-align-double source-in-ptx qpp-config compile-as-tools-patch list-gpu-code list-gpu-arch host-linker-script
    augment-host-linker-script relocatable-link host-relocatable-link sanitize fdevice-sanitize skip-ptx-semantics-check
    jobserver help version options-file`,
  ptxas: `device-debug generate-line-info suppress-debug-info gpu-name machine input-as-string output-file jobserver
    list-version list-arch verbose2 help version options-file`,
  fatbinary: `32 cmdline tileir-cmdline create debug device-c embedded-fatbin ident image image2 image3 link help version
    options-file`,
}

function run(program: string, ...args: readonly string[]) {
  return spawnSync(join(dirname(NVCC), program), args, { cwd: tmpdir(), encoding: 'utf8' })
}

test('every option in the help of nvcc, ptxas and fatbinary is classified', { skip }, () => {
  const passedBy = (name: string) => (option: string) =>
    ['', '=1', '=true', '=ca'].some((value) => OPTIONS.get(name)?.value?.test(option + value))
  const isListed = {
    nvcc: (option: string) => OPTIONS.has(option),
    ptxas: passedBy('-Xptxas'),
    fatbinary: passedBy('-Xfatbin'),
  }
  for (const program of ['nvcc', 'ptxas', 'fatbinary'] as const) {
    const options = run(program, '--help').stdout.match(/^--[\w-]+/gm) ?? assert.fail(program)
    const unlisted = UNLISTED[program].split(/\s+/)
    assert.deepEqual(
      options.filter((option) => !isListed[program](option) && !unlisted.includes(option.slice(2))),
      [],
    )
  }
})

test('the steps of every listed option are understood', { skip }, () => {
  const withoutRole = [...new Set(Array.from(OPTIONS.values()).flatMap(({ name, role }) => (role ? [] : name)))]
  const values = ['true', 'false', '32', 'max', 'inline', 'all-warnings']
  const lines = withoutRole.flatMap((name) => {
    const { value } = OPTIONS.get(name) ?? {}
    if (value === undefined) return name
    // Options that take any text are for the host compiler or the linker.
    return value.test('') ? [] : values.filter((each) => value.test(each)).map((each) => `${name}=${each}`)
  })
  const unknown: string[] = []
  let steps = 0
  for (const line of [...lines, '-lineinfo', '-dc -dlto -gen-opt-lto', '-dc -gencode=arch=compute_90,code=lto_90']) {
    const files = [PLACEHOLDERS.source, '-o', PLACEHOLDERS.output]
    const { status, stderr } = run('nvcc', '--dryrun', '-arch=sm_80', ...line.split(' '), '-c', ...files)
    if (status !== 0) continue // The option does not take that value.
    if (parseDryRun(stderr) === undefined) unknown.push(line)
    for (const [, program = '', args = ''] of stderr.matchAll(/^#\$ (?:"\$CICC_PATH\/)?(cicc|ptxas)"? (.*)$/gm)) {
      const unlisted = readDeviceStep([program, ...(shellWords(args) ?? [])])?.unlisted ?? [args]
      if (unlisted.length > 0) unknown.push(`${line}: ${program} ${unlisted.join(' ')}`)
      steps += 1
    }
  }
  assert.deepEqual(unknown, [])
  assert(steps > withoutRole.length)
})
