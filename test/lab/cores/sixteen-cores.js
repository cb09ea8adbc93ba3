// Loaded first by a node that is to behave as on sixteen cores. It lists the work of its scan thread and launchers in a file.
import { appendFileSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { Socket } from 'node:net'
import os from 'node:os'
import { MessagePort } from 'node:worker_threads'

const CORES = 16
const [core] = os.cpus()
os.availableParallelism = () => CORES
os.cpus = () => Array.from({ length: CORES }, () => core)
syncBuiltinESMExports()

const note = (kind) => appendFileSync(`${process.env.HG_HOME}/offloaded`, `${kind}\n`)

/** The type of a `stat` command in launcher-messages.ts, and the start of its first path. */
const STAT_COMMAND = '\x50/'
const { write } = Socket.prototype
Socket.prototype.write = function (frame, ...rest) {
  const isFrame = Buffer.isBuffer(frame) && frame.length > 6 && frame.readUInt32LE() === frame.length - 4
  if (isFrame && frame.toString('latin1', 4, 6) === STAT_COMMAND) this.once('data', () => note('check'))
  return write.call(this, frame, ...rest)
}

const { postMessage } = MessagePort.prototype
MessagePort.prototype.postMessage = function (request, ...rest) {
  if (request?.task?.searchPath) note('scan')
  return postMessage.call(this, request, ...rest)
}
