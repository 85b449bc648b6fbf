import type { Action } from '../tools/action.ts'
import { adopt, finalize, followLink, found, prune, writeRun } from './ledger.ts'
import { catchUp, install, logRegency, logStop, sendStop, sendStopData, stopData } from './regency.ts'
import { answer, conclude, crash, loseDisk, mark, resume, sync, voidMark } from './restarts.ts'
import { certify, logAccept, prepare, sendAccept, sendWrite, write } from './voting.ts'

/** Everything that can happen. */
export const ACTIONS: readonly Action[] = [
  ...[write, sendWrite, prepare, logAccept, sendAccept, certify],
  ...[logStop, sendStop, install, catchUp, logRegency, stopData, sendStopData],
  ...[finalize, writeRun, prune, followLink, found, adopt],
  ...[sync, crash, mark, resume, voidMark, loseDisk, answer, conclude],
]
