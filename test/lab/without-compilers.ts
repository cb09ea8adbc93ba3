/** Hides the drivers, the assembler, the directories of gcc and LLVM, and the lists of conda environments. */
const HIDE = `
set -e
for file in /usr/bin/*gcc* /usr/bin/*g++* /usr/bin/*clang* /usr/bin/as; do
  if [ -f "$file" ]; then mount --bind /dev/null "$file"; fi
done
for folder in /usr/local/bin /usr/lib/gcc /usr/libexec/gcc /usr/lib/llvm-* /root/.conda /home/*/.conda; do
  if [ -d "$folder" ]; then mount -t tmpfs -o size=64k hidden "$folder"; fi
done
exec "$@"`

/** A command as it runs on this machine if no compiler were installed. Needs root. */
export function withoutCompilers(command: readonly string[]): readonly string[] {
  return ['unshare', '--mount', '--propagation', 'private', 'sh', '-c', HIDE, 'sh', ...command]
}

/** Puts a copy with one more byte in the place of each driver that is named in $1, and of its duplicates. */
const ALTER = `
set -e
mount -t tmpfs copies /mnt
for file in $(for name in $1; do
  driver=$(realpath "$(command -v "$name")")
  find "$(dirname "$driver")" -type f -size "$(stat -c %s "$driver")c"
done | sort -u); do
  copy=/mnt/$(basename "$file")
  cp "$file" "$copy" && echo >> "$copy" && mount --bind "$copy" "$file"
done
umount /mnt
shift
exec "$@"`

/** A command as it runs if these compilers were other builds of the same version, with other toolchain ids. Needs root. */
export function withOtherBuilds(drivers: readonly string[], command: readonly string[]): readonly string[] {
  return ['unshare', '--mount', '--propagation', 'private', 'sh', '-c', ALTER, 'sh', drivers.join(' '), ...command]
}
