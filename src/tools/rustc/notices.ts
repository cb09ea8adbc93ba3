import { asBuffer } from '../../base/bytes.ts'
import type { LauncherHello } from '../../scheduler/calls/launcher-connection.ts'

// rustc announces each output on stderr. cargo needs that only to start other crates before this one has ended, and it
// panics if it hears of one twice. The option that asks for notices cannot be left out, because it changes the outputs.

/** For both JavaScript and `grep -E`. */
const NOTICE = '^[{]("[$]message_type":"artifact",)?"artifact":'
const NOTICES = new RegExp(`${NOTICE}.*\n`, 'gm')

export function metadataNotice(path: string): string {
  return `${JSON.stringify({ $message_type: 'artifact', artifact: path, emit: 'metadata' })}\n`
}

export function withoutNotices(stderr: Uint8Array): Uint8Array {
  return Buffer.from(asBuffer(stderr).toString('latin1').replace(NOTICES, ''), 'latin1')
}

/** Descriptor 0 holds stdout meanwhile, because any higher one may be the jobserver's. */
const FILTER = `exec 0>&1; said=$("$@" 2>&1 >&0 </dev/null); code=$?; printf %s "$said" | grep -aEv '${NOTICE}' >&2; exit $code`

/** A call with its notices filtered out, for when cargo may have had them already. */
export function quietCommand({ compiler, args }: LauncherHello): readonly string[] {
  return ['/bin/sh', '-c', FILTER, 'sh', compiler, ...args]
}
