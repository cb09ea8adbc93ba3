// Loaded first by a node that is to behave as on sixteen cores. It lists the requests to its scan thread in a file.
import { appendFileSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import os from 'node:os'
import { Worker } from 'node:worker_threads'

const CORES = 16
const [core] = os.cpus()
os.availableParallelism = () => CORES
os.cpus = () => Array.from({ length: CORES }, () => core)
syncBuiltinESMExports()

const { postMessage } = Worker.prototype
Worker.prototype.postMessage = function (request, ...rest) {
  const kind = typeof request === 'string' ? 'check' : 'scan'
  this.once('message', () => appendFileSync(`${process.env.HG_HOME}/thread-requests`, `${kind}\n`))
  return postMessage.call(this, request, ...rest)
}
Worker.prototype.setMaxListeners(0)
