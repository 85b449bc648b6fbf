import { RELEASE } from '../base/release.ts'
import { BUILD } from '../platform/build-identity.ts'

/** Returns what `--version` prints. Commander prints it before it has seen the other options. */
export const versionText = (args: readonly string[]): string =>
  args.includes('--json') ? JSON.stringify({ release: RELEASE, build: BUILD }) : RELEASE
