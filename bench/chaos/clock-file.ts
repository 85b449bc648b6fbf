import { join } from 'node:path'

/** The file that holds the error of a replica's clock, ms. Empty if the clock is right. */
export const clockFileOf = (replicaFolder: string): string => join(replicaFolder, 'clock-error')
