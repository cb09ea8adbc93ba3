// Bundled by itself, so that text-width.ts can load it on demand without waiting for an `import()`.
export { default as stringWidth } from 'string-width'
