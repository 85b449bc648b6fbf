import type { Action } from '../tools/action.js'
import { adopt, finalize, followLink, found, prune, writeRun } from './ledger.js'
import { catchUp, install, logRegency, logStop, sendStop, sendStopData, stopData } from './regency.js'
import { answer, conclude, crash, loseDisk, mark, resume, sync, voidMark } from './restarts.js'
import { certify, logAccept, prepare, sendAccept, sendWrite, write } from './voting.js'

/** Everything that can happen. */
export const ACTIONS: readonly Action[] = [
  ...[write, sendWrite, prepare, logAccept, sendAccept, certify],
  ...[logStop, sendStop, install, catchUp, logRegency, stopData, sendStopData],
  ...[finalize, writeRun, prune, followLink, found, adopt],
  ...[sync, crash, mark, resume, voidMark, loseDisk, answer, conclude],
]
