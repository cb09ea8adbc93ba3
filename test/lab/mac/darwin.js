// Loaded first by every Node program of the simulated Mac: makes Node report macOS, and gives its sockets Darwin's errors.
import { ChildProcess } from 'node:child_process'
import dgram from 'node:dgram'
import fs, { readFileSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import net from 'node:net'
import os from 'node:os'

Object.defineProperty(process, 'platform', { value: 'darwin' })
Object.defineProperty(process, 'arch', { value: 'arm64' })
const SYSTEM = { platform: 'darwin', arch: 'arm64', machine: 'arm64', type: 'Darwin', release: '24.5.0' }
for (const [name, value] of Object.entries(SYSTEM)) os[name] = () => value

// CoreFoundation sets this while Node loads.
process.env.__CF_USER_TEXT_ENCODING ??= '0x1F5:0x0:0x0'

// Hides the load of other tests: without /proc, as on a Mac, a node takes its load from `os.cpus()`.
if (process.env.SIMULATED_LOAD === 'idle') {
  const [cores, read] = [os.cpus(), fs.readFileSync]
  os.cpus = () => cores.map((core) => ({ ...core, times: { user: 0, nice: 0, sys: 0, irq: 0, idle: Date.now() } }))
  fs.readFileSync = (path, ...rest) => read(/^\/proc\/(stat|self\/cgroup)$/.test(path) ? '/proc/none' : path, ...rest)
}
syncBuiltinESMExports()

/** Local Network privacy: a program without the permission has no route to the LAN. */
const isDenied = process.env.SIMULATED_LOCAL_NETWORK === 'denied'
const MULTICAST = /^(22[4-9]\.|23\d\.|ff)/i
const LOOPBACK = /^(127\.|::1$|localhost$)/

function systemError(syscall, code, address) {
  return Object.assign(new Error(`${syscall} ${code} ${address}`), { code, syscall, address })
}

const { bind, send } = dgram.Socket.prototype
const boundToGroup = new WeakSet()

dgram.Socket.prototype.bind = function (...args) {
  if (MULTICAST.test(args[0]?.address ?? args.find((arg) => typeof arg === 'string') ?? '')) boundToGroup.add(this)
  return bind.apply(this, args)
}

// Darwin takes the bound address for the source address, and no interface has a group's (xnu, `udp_output`).
dgram.Socket.prototype.send = function (...args) {
  const address = args.slice(1).find((arg) => typeof arg === 'string') ?? 'localhost'
  const code = boundToGroup.has(this) ? 'EADDRNOTAVAIL' : isDenied && !LOOPBACK.test(address) && 'EHOSTUNREACH'
  if (!code) return send.apply(this, args)
  const callback = args.find((arg) => typeof arg === 'function')
  if (callback !== undefined) process.nextTick(callback, systemError('send', code, address))
}

const { connect } = net.Socket.prototype

net.Socket.prototype.connect = function (...args) {
  const host = args.flat()[0]?.host ?? 'localhost'
  if (!isDenied || LOOPBACK.test(host)) return connect.apply(this, args)
  setImmediate(() => this.destroy(systemError('connect', 'EHOSTUNREACH', host)))
  return this
}

const { spawn } = ChildProcess.prototype
const PROBE_PROGRAM = /\/hybridgrid-probe-\w+\/\w+\.o\.exe$/
/** The magic number, CPU type, subtype and file type of a program for arm64. */
const MACH_O_PROGRAM = 'cffaedfe0c0000010000000002000000'

// Linux cannot run Mach-O. A probe of a compatible compiler that has linked is taken to pass; other programs still fail.
ChildProcess.prototype.spawn = function (options) {
  const isProbe = PROBE_PROGRAM.test(options.file) && readFileSync(options.file).toString('hex', 0, 16) === MACH_O_PROGRAM
  return spawn.call(this, isProbe ? { ...options, file: '/bin/echo', args: ['echo', 'passed'] } : options)
}
