import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { isJobList } from '../../src/status/job-listing.ts'
import { describeResult } from '../lab/command.ts'
import { eventually } from '../lab/eventually.ts'
import type { Host } from '../lab/host.ts'
import { createLab, type Lab } from '../lab/lab.ts'
import { launchNode } from '../lab/mesh.ts'
import { askNode, flushNodes, nodesReady } from '../lab/nodes.ts'
import { macMissing } from '../lab/simulated-mac.ts'
import { appleTool } from '../setup/apple-linker.ts'
import { MAC_TOOLS } from '../setup/mac-tools.ts'
import { copyTree, debianSource, debianSourceMissing } from './builds/debian-source.ts'

/** On a busy machine. */
const COMMAND_MAX_MS = 300_000
const STEP_MAX_MS = 60_000

const APPLE_LD = appleTool('ld')
/** Apple's `ar` records its members' times, and its linker copies them into the debug map. lld records none. */
const LINKERS = [
  { name: 'ld64.lld', options: '', ar: 'ar', skip: false },
  {
    name: "Apple's ld64",
    options: `-fuse-ld=ld --ld-path=${APPLE_LD} -mlinker-version=956`,
    ar: appleTool('ar'),
    skip: APPLE_LD === undefined && "needs Apple's ld64, which `npm run test:system` installs with micromamba",
  },
] as const

const returning = (name: string, value: number) => `int ${name}(void) { return ${value}; }\n`
const stub = (version: number) =>
  `--- !tapi-tbd\ntbd-version: 4\ntargets: [ arm64-macos ]\ninstall-name: /opt/libstub.dylib\n` +
  `current-version: ${version}\nexports:\n  - targets: [ arm64-macos ]\n    symbols: [ _stub ]\n...\n`

const SMALL = {
  'main.c': 'int native(void), member(void), stub(void);\nint main(void) { return native() + member() + stub(); }\n',
  'native.c': returning('native', 1),
  'member.c': returning('member', 2),
  'other.c': returning('member', 3),
  'lib/libstub.tbd': stub(1),
}
const SMALL_LINK = '-O3 -flto -g main.o native.o -Lfirst -Llib -lmember -lstub -o program'

suite('links on the simulated Mac', { skip: macMissing() }, () => {
  let lab: Lab
  let mac: Host
  before(async () => {
    lab = createLab({ hosts: 1, macs: [1] })
    mac = lab.host(1)
    launchNode(mac)
    await nodesReady(mac.home)
  })
  after(() => lab.destroy())

  async function shell(cwd: string, script: string): Promise<string> {
    const result = await mac.run(['sh', '-ec', script], { cwd, timeoutMs: COMMAND_MAX_MS })
    assert.equal(result.exitCode, 0, describeResult(result))
    return result.stdout + result.stderr
  }

  async function project(name: string, files: Readonly<Record<string, string>>, script: string): Promise<string> {
    const folder = join(mac.folder, name.replace(/\W/g, '-'))
    for (const below of ['lib', 'first']) mkdirSync(join(folder, below), { recursive: true })
    for (const [path, text] of Object.entries(files)) writeFileSync(join(folder, path), text)
    await shell(folder, script)
    return folder
  }

  let linksSeen = 0
  /** Links under `hgbuild`, and returns where the program came from. */
  async function link(cwd: string, command: string): Promise<'cache' | 'linker'> {
    await shell(cwd, `hgbuild ${command}`)
    linksSeen += 1
    await flushNodes(mac.home)
    const jobs = await askNode(mac.home, 'jobs', isJobList, { last: 99 })
    const links = jobs.filter((job) => job.link).toSorted((a, b) => a.startedAt - b.startedAt)
    const last = links[linksSeen - 1] ?? assert.fail('the link is not in the job log')
    return last.cache === null ? 'linker' : 'cache'
  }

  const verdictOn = (linker: string) =>
    eventually('the probe has ended', STEP_MAX_MS, async () => {
      const lines = readFileSync(join(mac.home, 'logs/node.log'), 'utf8').split('\n')
      return lines.find((line) => line.includes('its probe') && line.includes(linker))
    })

  let lua: Promise<string> | undefined
  async function compiledLua(): Promise<string> {
    const tree = join(mac.folder, 'lua')
    await copyTree(await debianSource('lua5.4', '5.4'), tree)
    await shell(
      join(tree, 'src'),
      'rm -f luac.c; cc -O0 -flto -g -DLUA_USE_POSIX -c *.c; mv lua.o main.obj; ar rc liblua.a *.o; mv main.obj lua.o',
    )
    return join(tree, 'src')
  }

  for (const { name, options, ar, skip } of LINKERS) {
    test(`${name}: the first link of lua is stored, and the second comes from the cache`, {
      skip: skip || debianSourceMissing(),
    }, async () => {
      lua ??= compiledLua()
      const folder = await lua
      const command = `cc ${options} -O3 -flto -g -o lua lua.o liblua.a -lm`
      assert.equal(await link(folder, command), 'linker')
      const linked = readFileSync(join(folder, 'lua'))
      assert.match(await verdictOn(options === '' ? 'ld64.lld' : `${APPLE_LD}`), /passed/)
      await shell(folder, 'rm lua; touch *.o')
      assert.equal(await link(folder, command), 'cache')
      assert.ok(readFileSync(join(folder, 'lua')).equals(linked))
    })

    test(`${name}: a hit is what a new link gives, and any change to an input links again`, { skip }, async () => {
      const archive = (object: string) => `rm -f lib/libmember.a; ${ar} rcs lib/libmember.a ${object}`
      const folder = await project(
        name,
        SMALL,
        `cc -O3 -flto -g -c main.c; cc -g -c native.c member.c other.c; rmdir first; ${archive('member.o')}`,
      )
      const command = `cc ${options} ${SMALL_LINK}`
      const expect = async (source: 'cache' | 'linker', change: string) => {
        await shell(folder, change)
        assert.equal(await link(folder, command), source, change)
        await shell(folder, `mv program given; ${command}; cmp program given`)
      }
      await expect('linker', 'true')
      await verdictOn(options === '' ? 'ld64.lld' : `${APPLE_LD}`)
      await expect('cache', `touch -d 2030-01-02 *.o; ${archive('member.o')}`)
      assert.doesNotMatch(await shell(folder, 'dsymutil given'), /timestamp|native\.o|member\.o/)

      await expect('linker', 'cc -g -O1 -c native.c')
      await expect('linker', `cp other.o member.o; ${archive('member.o')}`)
      await expect('linker', "sed -i 's/current-version: 1/current-version: 2/' lib/libstub.tbd")
      await expect('linker', `mkdir first; ${ar} rcs first/libmember.a other.o`)
      await expect('cache', 'rm -r first')
    })
  }

  test("the C++ driver's links are cached too", async () => {
    const script = 'cc -O3 -flto -g -c main.c; cc -g -c native.c member.c; ar rcs lib/libmember.a member.o'
    // The SDK has no C++ library, and the linker gets a name of its own for the log.
    const folder = await project(
      'cxx',
      SMALL,
      `${script}; cp -rs ${MAC_TOOLS}/SDK .; cp lib/libstub.tbd SDK/usr/lib/libc++.tbd; ln -s ${MAC_TOOLS}/bin/ld64.lld .`,
    )
    const command = `c++ -isysroot ${folder}/SDK --ld-path=${folder}/ld64.lld ${SMALL_LINK}`
    assert.equal(await link(folder, command), 'linker')
    assert.match(await verdictOn(folder), /passed its probe/)
    assert.equal(await link(folder, command), 'cache')
  })

  test('a library that only an object asks for is in the key', async () => {
    const files = { ...SMALL, 'auto.s': '.linker_option "-lmember"\n' }
    const script = 'cc -O3 -flto -c main.c; cc -c native.c member.c other.c auto.s; ar rcs lib/libmember.a member.o'
    const folder = await project('autolink', files, script)
    const command = 'cc -O3 -flto main.o native.o auto.o -Lfirst -Llib -lstub -o program'
    assert.equal(await link(folder, command), 'linker')
    await verdictOn('ld64.lld')
    assert.equal(await link(folder, command), 'cache')
    await shell(folder, 'ar rcs first/libmember.a other.o')
    assert.equal(await link(folder, command), 'linker')
    assert.equal(await link(folder, command), 'cache')
    await shell(folder, 'rm first/libmember.a; ar rcs first/libmember.a member.o')
    assert.equal(await link(folder, command), 'linker')
  })

  test('a link is not stored if a library that it read is deleted before it ends', async () => {
    const files = { ...SMALL, 'auto.s': '.linker_option "-lmember"\n', 'faulty.c': FAULTY_LINKER }
    const script = 'cc -O3 -flto -c main.c; cc -c native.c member.c auto.s; ar rcs first/libmember.a member.o'
    const folder = await project('vanishing', files, script)
    const real = `-DREAL="${join(MAC_TOOLS, 'bin/ld64.lld')}"`
    execFileSync('gcc', ['-DDELETES', real, 'faulty.c', '-o', 'faulty-ld'], { cwd: folder })
    const command = `cc --ld-path=${folder}/faulty-ld -O3 -flto main.o native.o auto.o -Lfirst -Llib -lstub -o program`
    assert.equal(await link(folder, command), 'linker')
    assert.match(await verdictOn(folder), /passed/)
    linksSeen += 1
    const again = await mac.run(['sh', '-c', `hgbuild ${command}`], { cwd: folder, timeoutMs: COMMAND_MAX_MS })
    assert.notEqual(again.exitCode, 0, describeResult(again))
  })

  for (const [fault, why] of [
    ['REJECTS', /failed: unknown option/],
    ['VARIES', /different programs/],
  ] as const) {
    test(`a linker that ${fault.toLowerCase()} fails the probe: links succeed, and none is cached`, async () => {
      const script = 'cc -O3 -flto -g -c main.c; cc -g -c native.c member.c; ar rcs lib/libmember.a member.o'
      const folder = await project(fault, { ...SMALL, 'faulty.c': FAULTY_LINKER }, script)
      const real = `-DREAL="${join(MAC_TOOLS, 'bin/ld64.lld')}"`
      execFileSync('gcc', [`-D${fault}`, real, 'faulty.c', '-o', 'faulty-ld'], { cwd: folder })
      const command = `cc --ld-path=${folder}/faulty-ld ${SMALL_LINK}`
      assert.equal(await link(folder, command), 'linker')
      assert.match(await verdictOn(folder), why)
      assert.equal(await link(folder, command), 'linker')
      assert.ok(existsSync(join(folder, 'program')))
    })
  }

  test('an ELF link is cached there too, by the search that Linux uses', async () => {
    const cc = `/usr/lib/llvm-19/bin/clang -O3 -flto -g`
    const folder = await project('elf', { 'main.c': returning('main', 0) }, `${cc} -c main.c`)
    const command = `${cc} -fuse-ld=lld main.o -o program`
    assert.equal(await link(folder, command), 'linker')
    assert.equal(await link(folder, command), 'cache')
    await shell(folder, './program')
    assert.deepEqual(readdirSync(folder).sort(), ['first', 'lib', 'main.c', 'main.o', 'program'])
  })
})

/** Starts lld, but does not know `-dependency_info`, deletes a library afterwards, or writes its process id into the program. */
const FAULTY_LINKER = `
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>
int main(int count, char **given) {
  char *args[256] = {REAL}, path[32];
  memcpy(args + 1, given + 1, (count - 1) * sizeof *args);
  for (int at = 1; at < count; at++) {
    if (strcmp(given[at], "-dependency_info") != 0) continue;
#ifdef REJECTS
    fputs("unknown option\\n", stderr);
    return 1;
#elif defined DELETES
    int status;
    if (fork() == 0) break;
    wait(&status);
    unlink("first/libmember.a");
    return WEXITSTATUS(status);
#else
    sprintf(path, "/%d", getpid());
    args[count] = "-rpath";
    args[count + 1] = path;
#endif
  }
  return execv(REAL, args);
}
`
