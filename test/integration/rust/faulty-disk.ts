import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'

// Preloaded into a worker, which then misreads one word in the libraries and objects that it has compiled.

fs.readSync = new Proxy(fs.readSync, {
  apply(read, self, args) {
    const count: number = Reflect.apply(read, self, args)
    const [, bytes] = args
    if (Buffer.isBuffer(bytes) && ['!<arch>', '\x7fELF'].some((magic) => bytes.indexOf(magic) === 0))
      bytes.write(bytes.toString('latin1').replaceAll('RIGHT-WORD', 'WRONG-WORD'), 'latin1')
    return count
  },
})
syncBuiltinESMExports()
