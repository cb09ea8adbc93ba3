import { resolve } from 'node:path'
import { sha256 } from '../../../base/digest.ts'
import type { CompatibleClient } from './qualified-compilers.ts'

/** Variables that select the SDK or the deployment version. */
const SELECTS_TARGET = /^(?:SDKROOT|DEVELOPER_DIR|TOOLCHAINS|MACOSX_DEPLOYMENT_TARGET)$/
/** Variables without which a compiler, a linker or a program may not work. Probes get no others. */
const NEEDED = /^(?:PATH|HOME|SYSTEMROOT|INCLUDE|LIB|LIBRARY_PATH|LD_LIBRARY_PATH|NIX_\w+)$/

const TAKES_PATH = /^(?:-isysroot|--sysroot)$/
const JOINED_PATH = /^(-isysroot|--sysroot=|--gcc-[a-z-]+=)(.+)$/

/** A build's compiler as probes call it: from another directory, and without the build's other variables. */
export function probeClient(client: CompatibleClient): CompatibleClient {
  const { compiler, cwd, env } = client
  return {
    ...client,
    compiler: resolve(cwd, compiler),
    targetArgs: absoluteArgs(client),
    env: new Map([...env].filter(([name]) => SELECTS_TARGET.test(name) || NEEDED.test(name))),
  }
}

/** Identifies a build's compiler and target in verdicts. */
export function clientKey(client: CompatibleClient): string {
  const variables = [...client.env].filter(([name]) => SELECTS_TARGET.test(name)).sort()
  return sha256(JSON.stringify([client.toolchain.id, absoluteArgs(client), variables]))
}

function absoluteArgs({ targetArgs, cwd }: CompatibleClient): readonly string[] {
  return targetArgs.map((arg, at) =>
    TAKES_PATH.test(targetArgs[at - 1] ?? '')
      ? resolve(cwd, arg)
      : arg.replace(JOINED_PATH, (_, option: string, path: string) => option + resolve(cwd, path)),
  )
}
