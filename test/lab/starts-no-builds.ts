import type { BuildStarter } from '../../src/agent/build-launcher.ts'

/** Starts no builds, so that every launcher starts Node. */
export const STARTS_NO_BUILDS: BuildStarter = {
  remember: () => undefined,
  forLaunchers: () => undefined,
  serve: async () => undefined,
  stop: async () => undefined,
}
