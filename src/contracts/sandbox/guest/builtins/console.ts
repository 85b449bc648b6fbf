/** Installs a `console` that discards all output, unless a debug run has already supplied a real one. */

const METHODS =
  'assert clear count countReset debug dir error group groupCollapsed groupEnd info log table time timeEnd timeLog trace warn'

const ignore = (): void => undefined
const silent: Record<string, () => void> = {}
for (const method of METHODS.split(' ')) silent[method] = ignore

globalThis.console ??= silent as unknown as Console
