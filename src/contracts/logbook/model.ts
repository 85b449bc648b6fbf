/** The contract's records and pure rules, for code that reads its state or predicts its results. It has no handlers. */

export {
  type ChainRecord,
  DCC_ITEMS_MAX,
  type DccItem,
  type DccRecord,
  type DccSignatureState,
  type DccStatus,
  dccStatus,
  logbookKeys,
  PAYLOAD_LENGTH_MAX,
} from './records.ts'
