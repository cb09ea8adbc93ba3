// Loaded first by every Node program of a simulated machine: makes `node:os` report that machine's cores.
const os = require('node:os')

const cores = Number(process.env.REPLAY_CORES)
const core = { model: 'simulated', speed: 0, times: { user: 0, nice: 0, sys: 0, idle: 0, irq: 0 } }
os.availableParallelism = () => cores
os.cpus = () => Array(cores).fill(core)
require('node:module').syncBuiltinESMExports()
