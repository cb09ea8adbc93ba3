// Loaded first by a node that is to announce another architecture than its peers on this machine.
import { syncBuiltinESMExports } from 'node:module'
import os from 'node:os'

os.arch = () => (process.arch === 'arm64' ? 'x64' : 'arm64')
syncBuiltinESMExports()
