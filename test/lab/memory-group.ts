import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { groupOf } from './cpu-group.ts'

/** A control group whose members the kernel ends if they need more than `bytes`. Undefined if none can be made. */
export function memoryGroup(name: string, bytes: number): ReturnType<typeof groupOf> | undefined {
  try {
    const version1 = /^\d+:memory:(.*)$/m.exec(readFileSync('/proc/self/cgroup', 'utf8'))?.[1]
    const folder = join('/sys/fs/cgroup', ...(version1 === undefined ? [] : ['memory', version1]), name)
    mkdirSync(folder)
    writeFileSync(join(folder, version1 === undefined ? 'memory.max' : 'memory.limit_in_bytes'), String(bytes))
    return groupOf([folder])
  } catch {
    return undefined
  }
}
