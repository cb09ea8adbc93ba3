// Runs scripts/build-copy.ts: bundled, or from source if the package was installed without running scripts. Node does
// not strip types inside node_modules, hence the hook. If Node is too old, this does nothing and the commands report
// that.
if (Number.parseInt(process.versions.node, 10) >= 26) {
  const { existsSync, readFileSync } = await import('node:fs')
  const bundled = new URL('../dist/pieces/build-copy.js', import.meta.url)
  if (existsSync(bundled)) {
    await import(bundled.href)
  } else {
    const { registerHooks, stripTypeScriptTypes } = await import('node:module')
    process.removeAllListeners('warning') // Silences the ExperimentalWarning.
    registerHooks({
      load: (url, context, next) => {
        if (!url.endsWith('.ts')) return next(url, context)
        const source = stripTypeScriptTypes(readFileSync(new URL(url), 'utf8'))
        return { format: 'module', shortCircuit: true, source }
      },
    })
    await import('../scripts/build-copy.ts')
  }
}
