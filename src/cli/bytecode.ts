import { readFileSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname } from 'node:path'
import { Script } from 'node:vm'
import { crc32 } from 'node:zlib'
import { ifThere } from '../base/files/if-there.ts'

// The build compiles the programs that a new machine waits for. Node's compile cache is empty there, and later holds
// only top-level code, although compiling functions takes a quarter of a node's start.
//
// A bytecode file is a CRC-32 of the source and the bytecode, and then the bytecode. V8 checks its own version and
// flags, but of the source only the length, and damaged bytecode would crash it.

const CHECKSUM_BYTES = 4

/** Compiles all functions of a CommonJS file for the running Node, and saves the bytecode beside it. */
export function writeBytecode(file: string): void {
  const { setFlagsFromString } = process.getBuiltinModule('node:v8')
  const source = readFileSync(file)
  setFlagsFromString('--no-lazy')
  const script = new Script(asFunction(source), { filename: file })
  setFlagsFromString('--lazy') // The bytecode is valid for the flags with which it is saved.
  const bytecode = script.createCachedData()
  writeFileSync(bytecodeFile(file), Buffer.concat([checksumOf(source, bytecode), bytecode]))
}

/** Returns a function that runs a CommonJS file from its bytecode. Undefined if there is none that fits. */
export function loadBytecode(file: string): (() => void) | undefined {
  const saved = ifThere(() => readFileSync(bytecodeFile(file)))
  if (saved === undefined) return undefined
  const source = readFileSync(file)
  const cachedData = saved.subarray(CHECKSUM_BYTES)
  if (!checksumOf(source, cachedData).equals(saved.subarray(0, CHECKSUM_BYTES))) return undefined
  const script = new Script(asFunction(source), { filename: file, cachedData })
  if (script.cachedDataRejected) return undefined
  return () => script.runInThisContext()(createRequire(file), file, dirname(file))
}

function bytecodeFile(file: string): string {
  return `${file}.${process.version}-${process.platform}-${process.arch}.bytecode`
}

function asFunction(source: Buffer): string {
  return `(function (require, __filename, __dirname) {${source.toString()}\n})`
}

function checksumOf(source: Buffer, bytecode: Buffer): Buffer {
  const checksum = Buffer.alloc(CHECKSUM_BYTES)
  checksum.writeUInt32BE(crc32(bytecode, crc32(source)))
  return checksum
}
