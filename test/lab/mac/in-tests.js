// Makes the tests see macOS. Tools such as TypeScript and Biome must still find their native programs for Linux.
if (!process.argv[1]?.includes('/node_modules/')) await import('./darwin.js')
