/**
 * The etalon client for Node and browsers. It submits transactions, and verifies receipts and state against the genesis
 * document.
 * @module etalon/client
 */

export type { EcdsaScheme } from '../base/crypto/ecdsa.js'
export { type CryptoSuite, nobleSuite } from '../base/crypto/index.js'
export type { PaillierSecret } from '../base/crypto/paillier.js'
export { EtalonError } from '../base/errors.js'
export type { FirmwareChange } from '../metrology/formats/firmware.js'
export { inputHashStatement, type SignedInputHash, saltedInputHash } from '../metrology/rules/attestation.js'
export type { BatchLegalVerdict } from '../metrology/rules/pki/batch-verdict.js'
export type { LegalVerdict } from '../metrology/rules/pki/record-verdict.js'
export type { BareRecord, RecordFormat, RecordInput } from '../metrology/rules/pki/signed-record.js'
export {
  type BatchStatement,
  batchStatement,
  type LeafRecord,
  leafStatement,
  possessionStatement,
  recordStatement,
  rotationStatement,
  timedRecordStatement,
} from '../metrology/rules/pki/statements.js'
export { contributionStatement } from '../metrology/rules/privacy/statements.js'
export { rawDataStatement, type SignedRawData } from '../metrology/rules/raw-data-statement.js'
export type { RecoveryLink } from '../protocol/chain/recovery.js'
export { parseGenesis } from '../protocol/codec/genesis.js'
export type { ProvenBlockDocument } from '../protocol/codec/proven-block.js'
export type { EventDocument, ReceiptDocument } from '../protocol/codec/proven-receipt.js'
export { formatProvenReceipt, type ProvenReceipt, type ReceiptFile } from '../protocol/codec/proven-receipt.js'
export { formatReceiptCode, parseReceiptCode } from '../protocol/codec/receipt-code.js'
export type {
  CertificateDocument,
  FinalityDocument,
  ProvenRecordDocument,
  RecoveryDocument,
  RecoverySignatureDocument,
  ViewLinkDocument,
} from '../protocol/codec/view-links.js'
export type { StateProof } from '../protocol/ports.js'
export type {
  BlockHeader,
  ContractEvent,
  Digest,
  Finality,
  FinalityCertificate,
  Genesis,
  GenesisOrganization,
  Height,
  KeyType,
  Member,
  NetworkParameters,
  ProvenRecord,
  Receipt,
  Recovery,
  RecoverySignature,
  ReplicaId,
  ReplicaInfo,
  ReplicaSignature,
  Role,
  SealedHeader,
  TimeMs,
  View,
  ViewId,
  ViewLink,
} from '../protocol/types/index.js'
export type { CallerOptions, CallOptions, QueryOptions, WaitOptions } from './calls/call-options.js'
export type { ContractCalls, ContractHandle } from './calls/contract-handle.js'
export { OutcomeUnknownError } from './calls/outcome-unknown.js'
export { type Call, type EncodedTransaction, encodeCall, type Identity } from './calls/transaction.js'
export type { MethodArgs, MethodResult, QueryArgs, QueryResult } from './calls/typed.js'
export type { ReceiptContent, ReceiptFacts, VerifiedReceipt } from './calls/verified-receipt.js'
export { type ClientOptions, EtalonClient } from './client.js'
export {
  commitArguments,
  commitReading,
  declarationStatement,
  type FuelReading,
  measuredVolume,
  type RefuelOpening,
  revealArguments,
  type TankLevels,
} from './fuel.js'
export type { ReportedStatus } from './generated/status.js'
export { type ClientSigner, ed25519Signer, type MemberKey, p256Signer, readMemberKey } from './keys.js'
export { LightClient, type ProvenRecovery } from './light-client.js'
export {
  exportLog,
  type LogChain,
  type LogExport,
  type LogFilter,
  listLog,
  logChain,
  readLogExport,
} from './logbook.js'
export type { ReplicaAttestation } from './measuring/attestation-answers.js'
export type { AttestedMeasurement, MeasureOptions, ProgramMeasurement } from './measuring/measure-program.js'
export { measuringLog } from './measuring/measuring.js'
export {
  type Disclosure,
  type DocumentPlace,
  discloseFields,
  type Field,
  generateRecipientKey,
  type OpenedDocument,
  openEnvelope,
  type Recipient,
  type SaltedField,
  sealDocument,
  verifyDisclosure,
} from './privacy/confidential.js'
export { encryptReading, openProduct, paillierPublicPart } from './privacy/paillier.js'
export type { BlocksOptions } from './reads/block-stream.js'
export {
  type ChainEnd,
  type ChainedEvent,
  chainedEvent,
  type EventChain,
  type EventPlace,
  endOfChain,
  eventsOfChain,
} from './reads/event-chain.js'
export type { ConfirmedQuery } from './reads/queries.js'
export type { QuorumState } from './reads/quorum-read.js'
export type { ReadOptions } from './reads/reads.js'
export type { VerifiedState } from './reads/state-answer.js'
export { type ProvenState, readStateFile, type StateFile } from './reads/state-file.js'
export type { TransactionContent } from './reads/transaction-content.js'
export {
  type AnchoringReceipt,
  type CurrentVerdict,
  currentVerdict,
  type JudgedRecord,
  judgeAnchored,
  judgedRecords,
} from './records/anchored-key.js'
export {
  type BatchRecordFile,
  type BatchRecordVerdict,
  readBatchRecord,
} from './records/batch-record.js'
export {
  anchoredRootStateKey,
  type FleetBatch,
  type FleetEntry,
  fleetBatchOf,
  fleetLeaf,
} from './records/fleet-batch.js'
export {
  type FleetProofs,
  type FleetRecordFile,
  type FleetRecordVerdict,
  fleetRecordFile,
  readFleetRecord,
} from './records/fleet-record.js'
export { keyReasonText } from './records/key-reason.js'
export {
  batchOf,
  type Entitlement,
  entitlementOf,
  instrumentStateKey,
  isInBatch,
  type RecordBatch,
} from './records/pki.js'
export { anchoredRecords, type RecordFilter } from './records/records.js'
export { type SignedTime, signedTimeOfReceipt, signedTimeOfRecord } from './records/signed-time.js'
export type { ApprovalNotice, UncheckedApproval } from './records/type-approval.js'
export type { BillVerdict } from './series/bill.js'
export type { SeriesSegment } from './series/counters.js'
export type { SeriesCharge, SeriesEnergy } from './series/energy.js'
export { makesIncomplete, SERIES_FINDINGS, type SeriesFinding, type SeriesFindingCode } from './series/findings.js'
export type { SignatureCheck } from './series/records.js'
export type { BillLine } from './series/sources.js'
export { type SeriesSum, sumSeries } from './series/sum.js'
export { readSeries, type SeriesOptions, type SeriesVerdict } from './series/verdict.js'
export { signWith } from './sign-with.js'
export type { ChannelTiming } from './transport/channel.js'
export { Channel, type Submitted, type WebSocketLike } from './transport/channel.js'
export type { ClientClock, Environment } from './transport/environment.js'
