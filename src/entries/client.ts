/**
 * The etalon client for Node and browsers. It submits transactions, and verifies receipts and state against the genesis
 * document.
 * @module etalon/client
 */

export type { BillVerdict } from '../apps/bills/series/bill.ts'
export type { SeriesSegment } from '../apps/bills/series/counters.ts'
export type { SeriesCharge, SeriesEnergy } from '../apps/bills/series/energy.ts'
export {
  makesIncomplete,
  SERIES_FINDINGS,
  type SeriesFinding,
  type SeriesFindingCode,
} from '../apps/bills/series/findings.ts'
export type { SignatureCheck } from '../apps/bills/series/records.ts'
export type { BillLine } from '../apps/bills/series/sources.ts'
export { type SeriesSum, sumSeries } from '../apps/bills/series/sum.ts'
export { readSeries, type SeriesOptions, type SeriesVerdict } from '../apps/bills/series/verdict.ts'
export {
  commitArguments,
  commitReading,
  declarationStatement,
  type FuelReading,
  measuredVolume,
  type RefuelOpening,
  revealArguments,
  type TankLevels,
} from '../apps/fuel/commitments.ts'
export {
  exportLog,
  type LogChain,
  type LogExport,
  type LogFilter,
  listLog,
  logChain,
  readLogExport,
} from '../apps/logbook/logbook.ts'
export type { ReplicaAttestation } from '../apps/measuring/client/attestation-answers.ts'
export type {
  AttestedMeasurement,
  MeasureOptions,
  ProgramMeasurement,
} from '../apps/measuring/client/measure-program.ts'
export { measuringLog } from '../apps/measuring/client/measuring.ts'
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
} from '../apps/privacy/confidential.ts'
export { encryptReading, openProduct, paillierPublicPart } from '../apps/privacy/paillier.ts'
export {
  type AnchoringReceipt,
  type CurrentVerdict,
  currentVerdict,
  type JudgedRecord,
  judgeAnchored,
  judgedRecords,
} from '../apps/records/anchored-key.ts'
export {
  type BatchRecordFile,
  type BatchRecordVerdict,
  readBatchRecord,
} from '../apps/records/batch-record.ts'
export { type DatedState, readDatedState as readStateFile } from '../apps/records/coverage.ts'
export {
  anchoredRootStateKey,
  type FleetBatch,
  type FleetEntry,
  fleetBatchOf,
  fleetLeaf,
} from '../apps/records/fleet-batch.ts'
export {
  type FleetProofs,
  type FleetRecordFile,
  type FleetRecordVerdict,
  fleetRecordFile,
  readFleetRecord,
} from '../apps/records/fleet-record.ts'
export { keyReasonText } from '../apps/records/key-reason.ts'
export {
  batchOf,
  type Entitlement,
  entitlementOf,
  instrumentStateKey,
  isInBatch,
  type RecordBatch,
} from '../apps/records/pki.ts'
export { anchoredRecords, type RecordFilter } from '../apps/records/records.ts'
export { type SignedTime, signedTimeOfReceipt, signedTimeOfRecord } from '../apps/records/signed-time.ts'
export type { ApprovalNotice, UncheckedApproval } from '../apps/records/type-approval.ts'
export { type RecordVerdicts, verifyRecord } from '../apps/records/verify-record.ts'
export type { EcdsaScheme } from '../base/crypto/ecdsa.ts'
export { type CryptoSuite, defaultSuite, nobleSuite } from '../base/crypto/index.ts'
export type { PaillierSecret } from '../base/crypto/paillier.ts'
export { EtalonError } from '../base/errors.ts'
export type { CallerOptions, CallOptions, QueryOptions, WaitOptions } from '../client/calls/call-options.ts'
export type { ContractCalls, ContractHandle } from '../client/calls/contract-handle.ts'
export { OutcomeUnknownError } from '../client/calls/outcome-unknown.ts'
export { type Call, type EncodedTransaction, encodeCall, type Identity } from '../client/calls/transaction.ts'
export type { MethodArgs, MethodResult, QueryArgs, QueryResult } from '../client/calls/typed.ts'
export type { ReceiptContent, ReceiptFacts, VerifiedReceipt } from '../client/calls/verified-receipt.ts'
export type { CoreClient } from '../client/client.ts'
export type { ClientOptions } from '../client/client-options.ts'
export type { ReportedStatus } from '../client/generated/status.ts'
export { type ClientSigner, ed25519Signer, type MemberKey, p256Signer, readMemberKey } from '../client/keys.ts'
export { LightClient, type ProvenRecovery } from '../client/light-client.ts'
export type { LogHandle } from '../client/log/log-handle.ts'
export { NoReplyError } from '../client/log/no-reply.ts'
export type { BlocksOptions } from '../client/reads/block-stream.ts'
export {
  type ChainEnd,
  type ChainedEvent,
  type ChainFilter,
  chainedEvent,
  type EventChain,
  type EventPlace,
  endOfChain,
  eventsOfChain,
} from '../client/reads/event-chain.ts'
export type { ConfirmedQuery } from '../client/reads/queries.ts'
export type { QuorumState } from '../client/reads/quorum-read.ts'
export type { ReadOptions } from '../client/reads/reads.ts'
export type { VerifiedState } from '../client/reads/state-answer.ts'
export type { ProvenState, StateFile } from '../client/reads/state-file.ts'
export type { TransactionContent } from '../client/reads/transaction-content.ts'
export { signWith } from '../client/sign-with.ts'
export type { ChannelTiming } from '../client/transport/channel.ts'
export { Channel, type Submitted } from '../client/transport/channel.ts'
export type { WebSocketLike } from '../client/transport/dial.ts'
export type { ClientClock, Environment } from '../client/transport/environment.ts'
export type { FirmwareChange } from '../metrology/formats/firmware.ts'
export { inputHashStatement, type SignedInputHash, saltedInputHash } from '../metrology/rules/attestation.ts'
export type { BatchLegalVerdict } from '../metrology/rules/pki/batch-verdict.ts'
export { casesOf, type SuspensionCase } from '../metrology/rules/pki/cases.ts'
export { legalStatusAt } from '../metrology/rules/pki/legal-status.ts'
export type { LegalVerdict } from '../metrology/rules/pki/record-verdict.ts'
export type { BareRecord, RecordFormat, RecordInput } from '../metrology/rules/pki/signed-record.ts'
export {
  type BatchStatement,
  batchStatement,
  type LeafRecord,
  leafStatement,
  possessionStatement,
  recordStatement,
  rotationStatement,
  timedRecordStatement,
} from '../metrology/rules/pki/statements.ts'
export { contributionStatement } from '../metrology/rules/privacy/statements.ts'
export { rawDataStatement, type SignedRawData } from '../metrology/rules/raw-data-statement.ts'
export type { RecoveryLink } from '../protocol/chain/recovery.ts'
export type { ChainLinks } from '../protocol/codec/chain-page.ts'
export { parseGenesis } from '../protocol/codec/genesis.ts'
export type { ProvenBlockDocument } from '../protocol/codec/proven-block.ts'
export type { EventDocument, ReceiptDocument } from '../protocol/codec/proven-receipt.ts'
export { formatProvenReceipt, type ProvenReceipt, type ReceiptFile } from '../protocol/codec/proven-receipt.ts'
export { formatReceiptCode, parseReceiptCode } from '../protocol/codec/receipt-code.ts'
export type {
  CertificateDocument,
  FinalityDocument,
  ProvenRecordDocument,
  RecoveryDocument,
  RecoverySignatureDocument,
  ViewLinkDocument,
} from '../protocol/codec/view-links.ts'
export type { StateProof } from '../protocol/ports.ts'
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
} from '../protocol/types/index.ts'
export { EtalonClient } from './etalon-client.ts'
