/**
 * Operating system detection. Code outside this folder does not read `process.platform`, except for
 * net/system-lookup.ts.
 */

export const IS_WINDOWS: boolean = process.platform === 'win32'
export const IS_LINUX: boolean = process.platform === 'linux'

/** Returns the reason why a production replica must not run on this system, or `undefined` on Linux. */
export function whyOnlyForTrials(platform: NodeJS.Platform = process.platform): string | undefined {
  if (platform === 'linux') return undefined
  if (platform === 'darwin') {
    return 'on macOS, LevelDB does not use F_FULLFSYNC, so a power failure can undo writes that it has synced'
  }
  if (platform === 'win32') {
    return 'on Windows, Node cannot sync a folder, so a power failure can bring back a replaced log or key file'
  }
  return `etalon was never tested on ${platform}`
}
