import { asBuffer } from '../../base/data/bytes.ts'
import type { LauncherHello } from '../../execution/calls/launcher-connection.ts'

// rustc announces each output on stderr. cargo needs that only to start other crates before this one has ended, and it
// panics if it hears of one twice. The option that asks for notices cannot be left out, because it changes the outputs.

/** For both JavaScript and `grep -E`. */
const NOTICE = '^[{]("[$]message_type":"artifact",)?"artifact":'
const NOTICES = new RegExp(`${NOTICE}.*\n`, 'gm')

export function metadataNotice(path: string): string {
  return `${JSON.stringify({ $message_type: 'artifact', artifact: path, emit: 'metadata' })}\n`
}

export function announcesMetadata(stderr: Uint8Array): boolean {
  return asBuffer(stderr).includes('"emit":"metadata"}')
}

export function withoutNotices(stderr: Uint8Array): Uint8Array {
  return Buffer.from(asBuffer(stderr).toString('latin1').replace(NOTICES, ''), 'latin1')
}

/** For cargo's lints, rustc lists the unused dependencies of every crate. cargo itself renders that. */
export function listsOnlyUnusedCrates(stderr: Uint8Array): boolean {
  return /^\{"\$message_type":"unused_extern",.*\n$/.test(asBuffer(stderr).toString())
}

/** Descriptor 0 holds stdout meanwhile, because any higher one may be the jobserver's. */
const FILTER = `exec 0>&1; said=$("$@" 2>&1 >&0 </dev/null); code=$?; printf %s "$said" | grep -aEv '${NOTICE}' >&2; exit $code`

/** A call with its notices filtered out, for when cargo may have had them already. `announced` is metadata that it knows of. */
export function quietCommand({ compiler, args }: LauncherHello, announced?: string): readonly string[] {
  return [...(announced ? keepingTimeOf(announced) : []), '/bin/sh', '-c', FILTER, 'sh', compiler, ...args]
}

const CHANGED = 'hgbuild: a source of this crate changed while it was being compiled; if the build fails, run it again'
const KEEP_TIME = `cp -p "$0" "$0.hg" 2>/dev/null || exec "$@"; "$@"; code=$?
if cmp -s "$0" "$0.hg"; then touch -r "$0.hg" "$0"; else echo '${CHANGED}' >&2; fi; rm -f "$0.hg"; exit $code`

/** The prefix for a second attempt. If its metadata were newer than the crates that were compiled from the first, cargo would rebuild them. */
export function keepingTimeOf(metadata: string): readonly string[] {
  return ['/bin/sh', '-c', KEEP_TIME, metadata]
}
