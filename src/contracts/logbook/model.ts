/** The contract's records and pure rules, for code that reads its state or predicts its results. It has no handlers. */

export { DCC_ITEMS_MAX } from './dcc.ts'
export { PAYLOAD_LENGTH_MAX } from './entries.ts'
export {
  type ChainRecord,
  type DccItem,
  type DccRecord,
  type DccSignatureState,
  type DccStatus,
  dccStatus,
  logbookKeys,
} from './records.ts'
