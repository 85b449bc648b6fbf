/** Opens, checks and backs up the data folder. */

export { administratorsOf } from './administrators.ts'
export {
  configuredRuntime,
  createBareLedger,
  openComparedLedger,
  openConfiguredLedger,
  openStoredLedger,
  partialRuntime,
  withLedgerCopy,
} from './configured-ledger.ts'
export { openDivergenceStore } from './divergence-store.ts'
export { format2GenesisHash } from './format-2-genesis.ts'
export { genesisBlock, genesisHashOption } from './genesis-block.ts'
export { backUpLedger, readLedgerCopy } from './ledger-backup.ts'
export { reserveBytesOf } from './log-reserve-size.ts'
export {
  addedVersions,
  hasContractsOf,
  lacksCustomContracts,
  missingContractsText,
  noteContracts,
  noted,
} from './missing-contracts.ts'
export { beginRun, type Run, readRunNote, refuseUnreadable } from './run-note.ts'
