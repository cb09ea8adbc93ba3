import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { asInDocker } from '../lab/container.ts'
import { macCodePath } from '../lab/simulated-mac.ts'
import { labMissing, programsMissing } from '../lab/support.ts'
import { inOwnNetwork } from './own-network.ts'

// `npm run test:as -- mac|docker [LEVEL...]`: runs `npm test` on Linux under an imitation of another system. Needs root.

const ROOT = join(import.meta.dirname, '../..')

/** Each returns a command prefix, and may put files into `folder`. */
const IMITATIONS: Readonly<Record<string, (folder: string) => readonly string[]>> = {
  /** Docker's default capabilities, no namespaces or mounts, and no control groups to write. */
  docker: (folder) => [...withMount('-rt', 'tmpfs', 'none', '/sys/fs/cgroup'), ...asInDocker(folder)],

  /** The tests and hybridgrid take their code for macOS, `cc` is clang, and the temporary directory is behind a link. */
  mac: (folder) => {
    const { program } = macCodePath(folder, [])
    symlinkSync('/usr/bin/clang', join(folder, 'cc'))
    symlinkSync(tmpdir(), join(folder, 'T'))
    return [
      ...withMount('--bind', join(program, 'dist'), join(ROOT, 'dist')),
      ...asInDocker(folder),
      'env',
      `PATH=${folder}:${process.env['PATH']}`,
      `TMPDIR=${join(folder, 'T')}/`,
      `NODE_OPTIONS=--import=${pathToFileURL(join(ROOT, 'test/lab/mac/in-tests.js'))}`,
    ]
  },
}

function withMount(...args: readonly string[]): readonly string[] {
  const script = `mount ${args.map((_, at) => `"$${at + 1}"`).join(' ')} && shift ${args.length} && exec "$@"`
  return ['unshare', '--mount', 'sh', '-c', script, 'sh', ...args]
}

function main([name = '', ...levels]: readonly string[]): number {
  const imitate = IMITATIONS[name]
  const obstacle = labMissing() || (name === 'mac' && programsMissing('clang'))
  if (imitate === undefined || obstacle) {
    console.error(`error: ${obstacle || `name a system: ${Object.keys(IMITATIONS).join(' or ')}`}`)
    return 2
  }
  const folder = mkdtempSync(join(tmpdir(), 'hg-as-'))
  try {
    const [program = '', ...args] = inOwnNetwork([
      ...imitate(folder),
      process.execPath,
      'test/runner/run.ts',
      ...levels,
    ])
    return spawnSync(program, args, { cwd: ROOT, stdio: 'inherit' }).status ?? 1
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

process.exitCode = main(process.argv.slice(2))
