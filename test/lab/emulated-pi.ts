import assert from 'node:assert/strict'
import { once } from 'node:events'
import { cpSync } from 'node:fs'
import { createServer, type Socket } from 'node:net'
import { basename, join } from 'node:path'
import { createInterface } from 'node:readline'
import { agentAddress } from '../../src/base/launcher/agent-address.ts'
import { PI_IMAGE } from '../setup/pi-image.ts'
import { type CommandResult, describeResult, mustRun } from './command.ts'
import { flushScript } from './flush-script.ts'
import type { Host } from './host.ts'

/** The machine runs as long as its test. */
const UP_MAX_MS = 3_600_000

/** Hands the host's cable over to the guest, and becomes the rest of the command. */
const BRIDGE = `
ip address flush dev eth0
ip tuntap add guest mode tap
ip link add cable up type bridge mcast_snooping 0
for port in eth0 guest; do ip link set $port master cable up; done
exec "$@"`

const MACHINE = [
  'qemu-system-aarch64 -M virt -cpu cortex-a76 -smp 2 -m 3G -display none -monitor none -no-reboot',
  '-netdev tap,id=lan,ifname=guest,script=no,downscript=no -device virtio-net-device,netdev=lan',
  '-device virtio-blk-device,drive=disk -initrd initrd -serial unix:console',
].flatMap((line) => line.split(' '))

/** Random addresses and the kernel's hardening make each start of clang three times as slow under qemu. */
const KERNEL_OPTIONS = 'console=ttyAMA0 loglevel=1 panic=-1 norandmaps mitigations=off kpti=0 init_on_alloc=0'

type Ended = Pick<CommandResult, 'exitCode' | 'stdout' | 'stderr'>

/** A whole arm64 machine under qemu, with the Pi 5's processor and page size. It takes the address of a lab's host. */
export class EmulatedPi {
  readonly #console: Socket
  readonly #lines: AsyncIterator<string>

  private constructor(console: Socket) {
    this.#console = console
    this.#lines = createInterface({ input: console })[Symbol.asyncIterator]()
  }

  /** Boots it with a copy of the package `deb` in `/`. */
  static async boot(host: Host, deb: string): Promise<EmulatedPi> {
    const initramfs = join(host.folder, 'initramfs')
    cpSync(join(PI_IMAGE, 'initramfs'), initramfs, { recursive: true })
    cpSync(join(import.meta.dirname, 'pi/init.sh'), join(initramfs, 'init'))
    cpSync(deb, join(initramfs, basename(deb)))
    await mustRun(['sh', '-c', 'find . | cpio -o -H newc >../initrd'], { cwd: initramfs })
    const server = createServer().listen(join(host.folder, 'console')).unref()
    const disk = ['-drive', `id=disk,if=none,format=raw,snapshot=on,file=${join(PI_IMAGE, 'disk')}`]
    const kernel = ['-kernel', join(PI_IMAGE, 'vmlinuz'), '-append', `${KERNEL_OPTIONS} address=${host.address}`]
    host.reserveCpuForEmulation()
    const qemu = host.spawn(['sh', '-ec', BRIDGE, 'sh', ...MACHINE, ...disk, ...kernel], { timeoutMs: UP_MAX_MS })
    const failed = qemu.ended.then((result) => assert.fail(describeResult(result)))
    const [socket] = await Promise.race([once(server, 'connection'), failed])
    server.close()
    const pi = new EmulatedPi(socket)
    await pi.#answer()
    return pi
  }

  /** Runs a command line in a user's home directory. Commands must not overlap. */
  run(line: string, user: 'pi' | 'root' = 'pi'): Promise<Ended> {
    this.#console.write(`${user} ${Buffer.from(line).toString('base64')}\n`)
    return this.#answer()
  }

  /** Has the user's node finish its deferred work, during which it may answer `hg` too late. */
  async flush(): Promise<void> {
    const script = flushScript(agentAddress('/home/pi/.local/state/hybridgrid', 'linux'))
    const { stdout, stderr } = await this.run(`/usr/lib/hybridgrid/node_modules/node/bin/node <<'END'\n${script}\nEND`)
    assert.match(stdout, /"flushed":true/, stderr)
  }

  async #answer(): Promise<Ended> {
    const printed: string[] = []
    for (let line = await this.#lines.next(); !line.done; line = await this.#lines.next()) {
      const [, code, ...streams] = /^@ (\d+) (\S*) (\S*)$/.exec(line.value) ?? []
      const [stdout = '', stderr = ''] = streams.map((stream) => Buffer.from(stream, 'base64').toString())
      if (code !== undefined) return { exitCode: Number(code), stdout, stderr }
      printed.push(line.value)
    }
    throw new Error(`the Pi has stopped:\n${printed.join('\n')}`)
  }
}
