import { delimiter } from 'node:path'
import type { CompilerRunner } from '../../../action/runner.ts'
import { messageOf } from '../../../base/errors.ts'
import type { Logger } from '../../../base/log.ts'
import { asBlobDigest } from '../../../cache/digest.ts'
import type { BlobStore } from '../../../cache/store/blob-store.ts'
import { decompress } from '../../../protocols/compression.ts'
import type { MeshSession } from '../../../protocols/mesh.ts'
import { decodeProgramRequest, PROGRAM_PROTOCOL, type ProgramRequest, totalBytes } from '../../../protocols/program.ts'
import { receiveBytes } from '../../../protocols/transfer.ts'
import { compilerFamily, isCxxDriver } from '../../../toolchain/compiler-names.ts'
import { makesFor, readTarget, type Target } from '../../../toolchain/targets.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import { programFolders } from '../../../toolchain/toolchain-driver.ts'
import { askForContents, split } from '../../../worker/tree-intake.ts'
import { type RequestHandler, refused, type WorkRequest } from '../../../worker/worker-tool.ts'
import type { WorkerHost } from '../../host.ts'
import { isShippedVariable } from '../calls/environment.ts'
import { readProgramCall } from '../programs/program-call.ts'

export interface ProgramRequestsComponents extends Pick<WorkerHost, 'inputs'> {
  /** Its sandbox shows this machine's own headers. Made when the first program is asked for. */
  readonly runner: () => Promise<Pick<CompilerRunner, 'run'>>
  readonly compilers: {
    find(target: Target, tool: string, runner: Pick<CompilerRunner, 'run'>): Promise<Toolchain | undefined>
  }
  readonly blobs: Pick<BlobStore, 'read' | 'write'>
}

/** The worker's half of `--target`: compiles and links with this machine's compiler and libraries. Spec: docs/protocols/program.md */
export function programRequests(components: ProgramRequestsComponents): RequestHandler {
  const read = (session: MeshSession, request: ProgramRequest): WorkRequest => ({
    unaskedBytes: request.sentBytes,
    async validate() {
      const { args, cwd, folders, outputs } = request
      const runner = await components.runner()
      const target = readTarget(request.target)
      const toolchain = target && (await components.compilers.find(target, request.tool, runner))
      if (toolchain === undefined) return 'toolchain-missing'
      if (!isAllowed(request, toolchain)) return 'arguments-refused'
      const env = [`PATH=${programFolders(toolchain).join(delimiter)}`, `PWD=${cwd}`, ...request.env]
      return async (receiving) => {
        const { contents, release } = await (request.sentBytes === 0
          ? byDigest(components, session, request, receiving)
          : inline(session, request, receiving))
        const command = { compiler: toolchain.driver, args, cwd, env, folders, outputs, mayRecordPaths: true }
        const run = async (signal: AbortSignal) => {
          const all = await contents()
          const files = request.files.map(({ path }, at) => ({ path, bytes: all[at] ?? new Uint8Array() }))
          return runner.run({ ...command, files }, signal)
        }
        return { run, ...(release && { release }) }
      }
    },
  })
  return {
    protocol: PROGRAM_PROTOCOL,
    open: (session) => ({ read: (frame) => read(session, decodeProgramRequest(frame)) }),
  }
}

/** By the same rules as at the client. The request must name all that the call may write, so that the runner checks those paths. */
function isAllowed({ tool, args, env, outputs }: ProgramRequest, { family }: Toolchain): boolean {
  if (!env.every(isShippedVariable) || args.some((word) => word.startsWith('@'))) return false
  const call = readProgramCall(tool, family, args)
  if ('refused' in call) return false
  return call.outputs.length === outputs.length && call.outputs.every((path) => outputs.includes(path))
}

interface ReceivedFiles {
  /** In the order of the request's files. */
  contents(): Promise<readonly (Uint8Array | undefined)[]>
  readonly release?: () => void
}

/** All files follow the request. They are unpacked only when there is a slot. */
async function inline(session: MeshSession, request: ProgramRequest, signal: AbortSignal): Promise<ReceivedFiles> {
  const packed = await receiveBytes(session, request.sentBytes, signal)
  return { contents: async () => split(await decompress(packed, totalBytes(request.files)), request.files) }
}

/** The client sends only the files that this node's store lacks. */
async function byDigest(
  { blobs, inputs }: ProgramRequestsComponents,
  session: MeshSession,
  { files }: ProgramRequest,
  signal: AbortSignal,
): Promise<ReceivedFiles> {
  const release = inputs.take(totalBytes(files))
  if (release === undefined) throw refused('busy')
  try {
    const contents: (Uint8Array | undefined)[] = []
    const lacking = []
    for (const [number, { digest, bytes }] of files.entries()) {
      if (digest === undefined) throw refused('malformed')
      contents[number] = await blobs.read(asBlobDigest(digest))
      if (contents[number] === undefined) lacking.push({ number, digest, bytes })
      else if (contents[number].length !== bytes) throw refused('malformed')
    }
    const received = lacking.length === 0 ? [] : await askForContents(session, lacking, signal)
    for (const [at, { number, digest }] of lacking.entries()) {
      contents[number] = received[at]
      if (received[at] !== undefined) await blobs.write(asBlobDigest(digest), received[at])
    }
    return { contents: async () => contents, release }
  } catch (error) {
    release()
    throw error
  }
}

/**
 * Chooses the compiler that builds programs for a target. It must first have linked a test program, which needs its
 * target's C library. `tool` is the name that the client called, which selects the language and the family.
 */
export async function programCompiler(
  { log, queries, toolchains }: Pick<WorkerHost, 'log' | 'queries' | 'toolchains'>,
  target: Target,
  tool: string,
  runner: Pick<CompilerRunner, 'run'>,
): Promise<Toolchain | undefined> {
  const family = compilerFamily(tool)
  const able = toolchains
    .all()
    .filter((each) => makesFor(each.target, target) && isCxxDriver(each.driver) === isCxxDriver(tool))
    .filter((each) => family === undefined || each.family === family)
    .toSorted((a, b) => Number(a.family === 'clang') - Number(b.family === 'clang'))
  for (const toolchain of able) {
    const parse = () => canLink(log, toolchain, runner)
    const { id, driver } = toolchain
    if (await queries.ask({ kind: 'links', inputs: [id], dependsOn: 'unobservable', argv: [driver], parse }))
      return toolchain
  }
  return undefined
}

async function canLink(log: Logger, toolchain: Toolchain, runner: Pick<CompilerRunner, 'run'>): Promise<boolean> {
  const { driver } = toolchain
  const cxx = isCxxDriver(driver)
  const path = cxx ? 'hello.cc' : 'hello.c'
  const env = [`PATH=${programFolders(toolchain).join(delimiter)}`, 'LC_ALL=C']
  const files = [{ path, bytes: Buffer.from(cxx ? HELLO_CXX : HELLO) }]
  const request = { compiler: driver, args: [path, '-o', PROGRAM], cwd: '/hybridgrid', env, files, outputs: [PROGRAM] }
  let why: string | undefined
  try {
    const { exitCode, stderr, outputs } = await runner.run(request, new AbortController().signal)
    if (exitCode === 0 && outputs.length === 1) return true
    why = Buffer.from(stderr).toString().trim().split('\n')[0]
  } catch (error) {
    why = messageOf(error)
  }
  log.info('a compiler makes no whole programs', { compiler: driver, why })
  return false
}

/** It has a suffix, because compilers for Windows would add one. */
const PROGRAM = 'hello.exe'
const HELLO = '#include <stdio.h>\nint main(void) { return puts("hello") < 0; }\n'
const HELLO_CXX = '#include <iostream>\nint main() { std::cout << "hello" << std::endl; }\n'
