import { readFileSync, writeFileSync } from 'node:fs'
import { createRequire, isBuiltin } from 'node:module'
import { basename, join } from 'node:path'
import type { BuildOptions, Plugin } from 'esbuild'
import { writeBytecode } from '../src/cli/bytecode.ts'
import { HEAP_FLAGS } from '../src/cli/package-folder.ts'

const NODE_MAJOR_MIN = 26

/** Entry points of what people and builds start. */
const PROGRAMS = ['src/cli/hg.ts', 'src/cli/hgbuild.ts']
/** Picks and loads a bundle of `hg` or `hgbuild`. */
const LOADER = 'src/cli/load-program.ts'
/** What builds wait for. They are CommonJS, because Node can run only scripts from saved bytecode. */
const SCRIPTS = ['src/cli/hgbuild.ts', 'src/cli/hg-node.ts', 'src/cli/hg-ci.ts']
/** Large packages that a node needs only for HTTP requests. Each is a file of its own. */
const LATE_PACKAGES = ['fastify', 'prom-client']
/** Started by bin/build-copy.js. */
const BUILDER = 'scripts/build-copy.ts'
/** Started by src/cache/remote/s3-bucket.ts. */
const S3_THREAD = 'src/cache/remote/s3/s3-thread.ts'
/** The modules that thread pools load. */
const THREAD_TASKS = [
  'src/base/data/hash-tasks.ts',
  'src/cache/store/blob-tasks.ts',
  'src/tools/cc/includes/scan-tasks.ts',
]
/** The program of those threads, which the library looks for in `entry/` beside its own code. */
const POOL_THREAD = 'tinypool/entry/worker.js'
/** Loaded by src/cli/terminal/text-width.ts. */
const UNICODE_WIDTH = 'src/cli/terminal/unicode-width.ts'

/**
 * Bundles each program to `NAME.js` in `folder`. What `hg` loads late goes to `pieces/`: `hg peers` does not read libp2p. The
 * others, which builds wait for, are one piece each: to open eight takes a quarter of their time. A program that an old Node is asked to run says so in one line instead of a syntax error.
 * False when the sources do not fit together; what is wrong has then been said on stderr.
 */
export async function bundlePrograms(packageFolder: string, folder: string): Promise<boolean> {
  const entryPoints = new Set([
    ...PROGRAMS,
    ...SCRIPTS,
    ...LATE_PACKAGES,
    LOADER,
    BUILDER,
    S3_THREAD,
    ...THREAD_TASKS,
    POOL_THREAD,
    UNICODE_WIDTH,
  ])
  const bundled = Promise.all([...entryPoints].map((program) => bundle(packageFolder, program, folder)))
  const fits = await bundled.then(
    () => true,
    () => false, // esbuild has said why.
  )
  if (!fits) return false
  for (const program of PROGRAMS) writeFileSync(join(folder, `${nameOf(program)}.js`), gate(nameOf(program)))
  return true
}

/** Compiles the bundles in `folder` that builds wait for. Only the running version of Node can use the result. */
export function compileBundles(folder: string): void {
  for (const script of SCRIPTS) writeBytecode(join(folder, 'pieces', `${nameOf(script)}.cjs`))
}

async function bundle(packageFolder: string, program: string, folder: string): Promise<void> {
  const { build } = await import('esbuild') // Late: a package that is bundled already does without it.
  await build({
    absWorkingDir: packageFolder,
    entryPoints: [entryPoint(packageFolder, program)],
    outdir: folder,
    chunkNames: 'pieces/[name]-[hash]',
    bundle: true,
    platform: 'node',
    target: `node${NODE_MAJOR_MIN}`,
    sourcemap: 'linked',
    logLevel: 'warning',
    ...([...SCRIPTS, ...LATE_PACKAGES].includes(program) ? SCRIPT_OPTIONS : moduleOptions(program)),
  })
}

function entryPoint(packageFolder: string, program: string): { readonly in: string; readonly out: string } {
  if (program !== POOL_THREAD) return { in: program, out: `pieces/${nameOf(program)}` }
  const library = createRequire(join(packageFolder, 'package.json')).resolve('tinypool/package.json')
  return { in: join(library, '../dist/entry/worker.js'), out: 'pieces/entry/worker' }
}

function moduleOptions(program: string): BuildOptions {
  return {
    format: 'esm',
    external: ['esbuild', '../nodes/start-node.ts'], // Only the bundle of hg-node.ts runs a node.
    plugins: program.startsWith('src/cli/') || program === S3_THREAD ? [BUILTINS_BY_REQUIRE, LAZY_NORMALIZER] : [],
    splitting: nameOf(program) === 'hg',
    banner: { js: REQUIRE },
  }
}

/**
 * Loads Node's own modules with `require`. An `import` reads all of a module's exports, including those that Node loads
 * only on demand: `node:http` alone then loads the whole `fetch` client. All importers share one ES module around it,
 * because esbuild would copy the exports for each of them.
 */
const BUILTINS_BY_REQUIRE: Plugin = {
  name: 'builtins-by-require',
  setup(build) {
    build.onResolve({ filter: /^[a-z][a-z0-9_:/]*$/ }, ({ path, kind, namespace }) =>
      isBuiltin(path) && kind === 'import-statement'
        ? { path, namespace: namespace === 'shared' ? 'builtin' : 'shared' }
        : undefined,
    )
    build.onLoad({ filter: /^/, namespace: 'shared' }, ({ path }) => ({
      contents: `export * from '${path}'; export default require('${path}')`,
    }))
    build.onLoad({ filter: /^/, namespace: 'builtin' }, ({ path }) => ({
      contents: `module.exports = require('${path}')`,
    }))
  },
}

/** On loading, meow sorts a table of licenses to normalize a package.json, which takes 50 ms. This defers that until it is used. */
const LAZY_NORMALIZER: Plugin = {
  name: 'lazy-normalizer',
  setup(build) {
    build.onLoad({ filter: /meow.build.dependencies\.js$/ }, ({ path }) => ({
      contents: readFileSync(path, 'utf8').replace(
        'var normalizeExports = requireNormalize();',
        'var normalizeExports = (...args) => requireNormalize()(...args);',
      ),
    }))
  },
}

/** libp2p sorts a peer's addresses and protocols only to compare them. The first `localeCompare` takes 20 ms to load its tables. */
const PLAIN_SORTING: Plugin = {
  name: 'plain-sorting',
  setup(build) {
    build.onLoad({ filter: /peer-store.dist.src.utils.(?:to-peer-pb|dedupe-addresses)\.js$/ }, ({ path }) => ({
      contents: readFileSync(path, 'utf8').replace(
        /return (\S+)\.localeCompare\((\S+)\);/g,
        'return ($1 > $2) - ($1 < $2);',
      ),
    }))
  },
}

const SEPARATE_PACKAGES: Plugin = {
  name: 'separate-packages',
  setup(build) {
    build.onResolve({ filter: new RegExp(`^(?:${LATE_PACKAGES.join('|')})$`) }, ({ path, kind }) =>
      kind === 'import-statement' || kind === 'dynamic-import' ? { path: `./${path}.cjs`, external: true } : undefined,
    )
  },
}

const SCRIPT_OPTIONS: BuildOptions = {
  format: 'cjs',
  outExtension: { '.js': '.cjs' },
  plugins: [LAZY_NORMALIZER, PLAIN_SORTING, SEPARATE_PACKAGES],
  minifyWhitespace: true, // The source stays in memory.
  lineLimit: 200,
  supported: { 'dynamic-import': false },
  define: { 'import.meta': '__meta' },
  banner: {
    js: `'use strict'; const __meta = { filename: __filename, dirname: __dirname, url: require('node:url').pathToFileURL(__filename).href };`,
  },
}

function nameOf(program: string): string {
  return basename(program, '.ts')
}

/** Packages in the older format ask for others through `require`, which a module does not have. */
const REQUIRE = `import { createRequire as requireFor } from 'node:module'; const require = requireFor(import.meta.url);`

/**
 * In words that a Node of any age can read; `import()` is the newest of them (Node 10). What `hgbuild` was to run it then
 * runs without the mesh: for want of a Node no build fails.
 */
function gate(name: string): string {
  const load = `import('./pieces/load-program.js').then(function (loader) { return loader.loadProgram('${name}') })`
  return `if (parseInt(process.versions.node, 10) >= ${NODE_MAJOR_MIN}) {
  ${name === 'hg' ? RESET_HEAP_FLAGS : ''}${load}
} else {
  process.stderr.write('${name}: needs Node ${NODE_MAJOR_MIN} or newer; this is v' + process.versions.node + '. The prebuilt packages include Node: see docs/usage.md\\n')
  process.exitCode = 1
${name === 'hgbuild' ? RUN_PLAINLY : ''}}
`
}

/** V8 has sized its heap by now. While any flag differs from its default, it rejects all bytecode, even Node's own. */
const RESET_HEAP_FLAGS = `if (process.execArgv.indexOf('${HEAP_FLAGS[0]}') >= 0) process.getBuiltinModule('node:v8').setFlagsFromString('${HEAP_FLAGS.join(' ').replace(/=\d+/g, '=0')}')
  `

/** `--trace` alone has a value. The guard keeps launchers that may still stand in PATH from asking for the mesh. */
const RUN_PLAINLY = `
  var words = process.argv.slice(2)
  var mayFallBack = process.env.HG_FALLBACK !== 'off'
  while (words.length > 0 && words[0].charAt(0) === '-') {
    if (words[0] === '--no-fallback') mayFallBack = false
    words.splice(0, words[0] === '--trace' ? 2 : 1)
  }
  if (mayFallBack && words.length > 0) import('child_process').then(runPlainly)
  function runPlainly(processes) {
    process.env.HG_LAUNCHER_ACTIVE = '1'
    var child = processes.spawn(words[0], words.slice(1), { stdio: 'inherit' })
    child.on('error', function (error) {
      process.stderr.write('hgbuild: ' + words[0] + ': ' + error.message + '\\n')
      process.exitCode = 127
    })
    child.on('exit', function (code, signal) {
      if (signal === null) process.exitCode = code
      else process.kill(process.pid, signal)
    })
  }
`
