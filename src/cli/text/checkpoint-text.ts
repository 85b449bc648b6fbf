import { hasWhole } from '../../apps/operations/index.ts'
import type { CopiedCheckpoint } from '../../node/services/index.ts'

/** Returns a card's row for each checkpoint that a backup or a restore has tried to copy. */
export const checkpointRows = (checkpoints: readonly CopiedCheckpoint[]): readonly (readonly [string, string])[] =>
  checkpoints.map(({ log, height, size, state }) => [
    'checkpoint',
    `${log} at block ${height}, ${state === 'whole' ? `${size} bytes` : state}`,
  ])

/** Returns a warning for each checkpoint that a backup lacks. */
export function checkpointWarnings(checkpoints: readonly CopiedCheckpoint[]): readonly string[] {
  return checkpoints
    .filter(({ state }) => state !== 'whole')
    .map(({ log, height, state }) => {
      const effect = hasWhole(checkpoints, log)
        ? 'A service can start from the other one'
        : 'To rebuild its service, you need a peer that has the checkpoint, or all blocks'
      return `warning: the backup lacks the stable checkpoint of ${log} at block ${height}, which is ${state}. ${effect}`
    })
}
