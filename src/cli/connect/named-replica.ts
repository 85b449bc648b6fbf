import type { NetworkOptions } from '../command.ts'
import { sourceOf } from '../network.ts'

/**
 * Returns whether the user has given a replica's address: by an option, ETALON_URL or a context. A command that also
 * works offline must ask this, and not look at `--url`. A demo that was left in the default folder does not count.
 * @throws EtalonError `cli/unreadable`
 */
export const namesReplica = (options: NetworkOptions): boolean =>
  options.up !== undefined || (sourceOf(options).urls ?? sourceOf(options).context) !== undefined
