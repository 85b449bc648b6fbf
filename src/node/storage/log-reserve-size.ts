import type { Genesis } from '../../protocol/types/index.ts'

/** Space reserved in the log for everything except batches: values, certificates and other records. */
const RESERVE_REST_BYTES = 1024 * 1024

/** Returns the disk space to reserve for a compacted log, which holds at most one full proposal per open height. */
export const reserveBytesOf = ({ parameters: { window, proposalBytesMax } }: Genesis): number =>
  window * proposalBytesMax + RESERVE_REST_BYTES
