// Loaded first by every Node program of the simulated PC: its node announces Windows. `process.platform` remains Linux,
// because it selects paths, pipes and programs that exist only on Windows.
import { syncBuiltinESMExports } from 'node:module'
import os from 'node:os'

os.platform = () => 'win32'
syncBuiltinESMExports()
