/**
 * The etalon client for Node and browsers. It submits transactions, and verifies receipts and state against the genesis
 * document.
 * @module etalon/client
 */

export type { BillVerdict } from '../apps/bills/series/bill.js'
export type { SeriesSegment } from '../apps/bills/series/counters.js'
export type { SeriesCharge, SeriesEnergy } from '../apps/bills/series/energy.js'
export {
  makesIncomplete,
  SERIES_FINDINGS,
  type SeriesFinding,
  type SeriesFindingCode,
} from '../apps/bills/series/findings.js'
export type { SignatureCheck } from '../apps/bills/series/records.js'
export type { BillLine } from '../apps/bills/series/sources.js'
export { type SeriesSum, sumSeries } from '../apps/bills/series/sum.js'
export { readSeries, type SeriesOptions, type SeriesVerdict } from '../apps/bills/series/verdict.js'
export {
  commitArguments,
  commitReading,
  declarationStatement,
  type FuelReading,
  measuredVolume,
  type RefuelOpening,
  revealArguments,
  type TankLevels,
} from '../apps/fuel/commitments.js'
export {
  exportLog,
  type LogChain,
  type LogExport,
  type LogFilter,
  listLog,
  logChain,
  readLogExport,
} from '../apps/logbook/logbook.js'
export type { ReplicaAttestation } from '../apps/measuring/client/attestation-answers.js'
export type {
  AttestedMeasurement,
  MeasureOptions,
  ProgramMeasurement,
} from '../apps/measuring/client/measure-program.js'
export { measuringLog } from '../apps/measuring/client/measuring.js'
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
} from '../apps/privacy/confidential.js'
export { encryptReading, openProduct, paillierPublicPart } from '../apps/privacy/paillier.js'
export {
  type AnchoringReceipt,
  type CurrentVerdict,
  currentVerdict,
  type JudgedRecord,
  judgeAnchored,
  judgedRecords,
} from '../apps/records/anchored-key.js'
export {
  type BatchRecordFile,
  type BatchRecordVerdict,
  readBatchRecord,
} from '../apps/records/batch-record.js'
export { type DatedState, readDatedState as readStateFile } from '../apps/records/coverage.js'
export {
  anchoredRootStateKey,
  type FleetBatch,
  type FleetEntry,
  fleetBatchOf,
  fleetLeaf,
} from '../apps/records/fleet-batch.js'
export {
  type FleetProofs,
  type FleetRecordFile,
  type FleetRecordVerdict,
  fleetRecordFile,
  readFleetRecord,
} from '../apps/records/fleet-record.js'
export { keyReasonText } from '../apps/records/key-reason.js'
export {
  batchOf,
  type Entitlement,
  entitlementOf,
  instrumentStateKey,
  isInBatch,
  type RecordBatch,
} from '../apps/records/pki.js'
export { anchoredRecords, type RecordFilter } from '../apps/records/records.js'
export { type SignedTime, signedTimeOfReceipt, signedTimeOfRecord } from '../apps/records/signed-time.js'
export type { ApprovalNotice, UncheckedApproval } from '../apps/records/type-approval.js'
export { type RecordVerdicts, verifyRecord } from '../apps/records/verify-record.js'
export type { EcdsaScheme } from '../base/crypto/ecdsa.js'
export { type CryptoSuite, defaultSuite, nobleSuite } from '../base/crypto/index.js'
export type { PaillierSecret } from '../base/crypto/paillier.js'
export { EtalonError } from '../base/errors.js'
export type { CallerOptions, CallOptions, QueryOptions, WaitOptions } from '../client/calls/call-options.js'
export type { ContractCalls, ContractHandle } from '../client/calls/contract-handle.js'
export { OutcomeUnknownError } from '../client/calls/outcome-unknown.js'
export { type Call, type EncodedTransaction, encodeCall, type Identity } from '../client/calls/transaction.js'
export type { MethodArgs, MethodResult, QueryArgs, QueryResult } from '../client/calls/typed.js'
export type { ReceiptContent, ReceiptFacts, VerifiedReceipt } from '../client/calls/verified-receipt.js'
export type { CoreClient } from '../client/client.js'
export type { ClientOptions } from '../client/client-options.js'
export type { ReportedStatus } from '../client/generated/status.js'
export { type ClientSigner, ed25519Signer, type MemberKey, p256Signer, readMemberKey } from '../client/keys.js'
export { LightClient, type ProvenRecovery } from '../client/light-client.js'
export type { LogHandle } from '../client/log/log-handle.js'
export { NoReplyError } from '../client/log/no-reply.js'
export type { BlocksOptions } from '../client/reads/block-stream.js'
export {
  type ChainEnd,
  type ChainedEvent,
  type ChainFilter,
  chainedEvent,
  type EventChain,
  type EventPlace,
  endOfChain,
  eventsOfChain,
} from '../client/reads/event-chain.js'
export type { ConfirmedQuery } from '../client/reads/queries.js'
export type { QuorumState } from '../client/reads/quorum-read.js'
export type { ReadOptions } from '../client/reads/reads.js'
export type { VerifiedState } from '../client/reads/state-answer.js'
export type { ProvenState, StateFile } from '../client/reads/state-file.js'
export type { TransactionContent } from '../client/reads/transaction-content.js'
export { signWith } from '../client/sign-with.js'
export type { ChannelTiming } from '../client/transport/channel.js'
export { Channel, type Submitted } from '../client/transport/channel.js'
export type { WebSocketLike } from '../client/transport/dial.js'
export type { ClientClock, Environment } from '../client/transport/environment.js'
export type { FirmwareChange } from '../metrology/formats/firmware.js'
export { inputHashStatement, type SignedInputHash, saltedInputHash } from '../metrology/rules/attestation.js'
export type { BatchLegalVerdict } from '../metrology/rules/pki/batch-verdict.js'
export { casesOf, type SuspensionCase } from '../metrology/rules/pki/cases.js'
export { legalStatusAt } from '../metrology/rules/pki/legal-status.js'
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
export type { ChainLinks } from '../protocol/codec/chain-page.js'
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
export { EtalonClient } from './etalon-client.js'
