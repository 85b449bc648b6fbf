/**
 * Client exports that are also available from `etalon`. They are deprecated there, because that entry point loads the
 * whole replica.
 */
export {
  /** @deprecated Import it from `etalon/client`. */
  type BatchStatement,
  /** @deprecated Import it from `etalon/client`. */
  type BlockHeader,
  /** @deprecated Import it from `etalon/client`. */
  batchOf,
  /** @deprecated Import it from `etalon/client`. */
  batchStatement,
  /** @deprecated Import it from `etalon/client`. */
  type Call,
  /** @deprecated Import it from `etalon/client`. */
  type ChainEnd,
  /** @deprecated Import it from `etalon/client`. */
  type ChainedEvent,
  /** @deprecated Import it from `etalon/client`. */
  Channel,
  /** @deprecated Import it from `etalon/client`. */
  type ClientOptions,
  /** @deprecated Import it from `etalon/client`. */
  type ClientSigner,
  /** @deprecated Import it from `etalon/client`. */
  type ContractEvent,
  /** @deprecated Import it from `etalon/client`. */
  chainedEvent,
  /** @deprecated Import it from `etalon/client`. */
  commitArguments,
  /** @deprecated Import it from `etalon/client`. */
  commitReading,
  /** @deprecated Import it from `etalon/client`. */
  contributionStatement,
  /** @deprecated Import it from `etalon/client`. */
  type Digest,
  /** @deprecated Import it from `etalon/client`. */
  type Disclosure,
  /** @deprecated Import it from `etalon/client`. */
  declarationStatement,
  /** @deprecated Import it from `etalon/client`. */
  discloseFields,
  /** @deprecated Import it from `etalon/client`. */
  type EncodedTransaction,
  /** @deprecated Import it from `etalon/client`. */
  type Entitlement,
  /** @deprecated Import it from `etalon/client`. */
  EtalonClient,
  /** @deprecated Import it from `etalon/client`. */
  type EventChain,
  /** @deprecated Import it from `etalon/client`. */
  ed25519Signer,
  /** @deprecated Import it from `etalon/client`. */
  encodeCall,
  /** @deprecated Import it from `etalon/client`. */
  encryptReading,
  /** @deprecated Import it from `etalon/client`. */
  endOfChain,
  /** @deprecated Import it from `etalon/client`. */
  entitlementOf,
  /** @deprecated Import it from `etalon/client`. */
  eventsOfChain,
  /** @deprecated Import it from `etalon/client`. */
  exportLog,
  /** @deprecated Import it from `etalon/client`. */
  type Field,
  /** @deprecated Import it from `etalon/client`. */
  type FinalityCertificate,
  /** @deprecated Import it from `etalon/client`. */
  type FuelReading,
  /** @deprecated Import it from `etalon/client`. */
  formatProvenReceipt,
  /** @deprecated Import it from `etalon/client`. */
  type Genesis,
  /** @deprecated Import it from `etalon/client`. */
  type GenesisOrganization,
  /** @deprecated Import it from `etalon/client`. */
  generateRecipientKey,
  /** @deprecated Import it from `etalon/client`. */
  type Height,
  /** @deprecated Import it from `etalon/client`. */
  type Identity,
  /** @deprecated Import it from `etalon/client`. */
  instrumentStateKey,
  /** @deprecated Import it from `etalon/client`. */
  isInBatch,
  /** @deprecated Import it from `etalon/client`. */
  type KeyType,
  /** @deprecated Import it from `etalon/client`. */
  LightClient,
  /** @deprecated Import it from `etalon/client`. */
  type LogChain,
  /** @deprecated Import it from `etalon/client`. */
  type LogExport,
  /** @deprecated Import it from `etalon/client`. */
  type LogFilter,
  /** @deprecated Import it from `etalon/client`. */
  leafStatement,
  /** @deprecated Import it from `etalon/client`. */
  listLog,
  /** @deprecated Import it from `etalon/client`. */
  logChain,
  /** @deprecated Import it from `etalon/client`. */
  type Member,
  /** @deprecated Import it from `etalon/client`. */
  type MemberKey,
  /** @deprecated Import it from `etalon/client`. */
  type MethodArgs,
  /** @deprecated Import it from `etalon/client`. */
  type MethodResult,
  /** @deprecated Import it from `etalon/client`. */
  measuredVolume,
  /** @deprecated Import it from `etalon/client`. */
  measuringLog,
  /** @deprecated Import it from `etalon/client`. */
  type NetworkParameters,
  /** @deprecated Import it from `etalon/client`. */
  type OpenedDocument,
  /** @deprecated Import it from `etalon/client`. */
  openEnvelope,
  /** @deprecated Import it from `etalon/client`. */
  openProduct,
  /** @deprecated Import it from `etalon/client`. */
  type ProvenReceipt,
  /** @deprecated Import it from `etalon/client`. */
  type ProvenState,
  /** @deprecated Import it from `etalon/client`. */
  p256Signer,
  /** @deprecated Import it from `etalon/client`. */
  paillierPublicPart,
  /** @deprecated Import it from `etalon/client`. */
  parseGenesis,
  /** @deprecated Import it from `etalon/client`. */
  possessionStatement,
  /** @deprecated Import it from `etalon/client`. */
  type QueryArgs,
  /** @deprecated Import it from `etalon/client`. */
  type QueryResult,
  /** @deprecated Import it from `etalon/client`. */
  type QuorumState,
  /** @deprecated Import it from `etalon/client`. */
  type ReadOptions,
  /** @deprecated Import it from `etalon/client`. */
  type Receipt,
  /** @deprecated Import it from `etalon/client`. */
  type Recipient,
  /** @deprecated Import it from `etalon/client`. */
  type RecordBatch,
  /** @deprecated Import it from `etalon/client`. */
  type RefuelOpening,
  /** @deprecated Import it from `etalon/client`. */
  type ReplicaId,
  /** @deprecated Import it from `etalon/client`. */
  type ReplicaInfo,
  /** @deprecated Import it from `etalon/client`. */
  type ReplicaSignature,
  /** @deprecated Import it from `etalon/client`. */
  type Role,
  /** @deprecated Import it from `etalon/client`. */
  readLogExport,
  /** @deprecated Import it from `etalon/client`. */
  readMemberKey,
  /** @deprecated Import it from `etalon/client`. */
  readStateFile,
  /** @deprecated Import it from `etalon/client`. */
  recordStatement,
  /** @deprecated Import it from `etalon/client`. */
  revealArguments,
  /** @deprecated Import it from `etalon/client`. */
  rotationStatement,
  /** @deprecated Import it from `etalon/client`. */
  type SealedHeader,
  /** @deprecated Import it from `etalon/client`. */
  type StateFile,
  /** @deprecated Import it from `etalon/client`. */
  type Submitted,
  /** @deprecated Import it from `etalon/client`. */
  sealDocument,
  /** @deprecated Import it from `etalon/client`. */
  type TankLevels,
  /** @deprecated Import it from `etalon/client`. */
  type TimeMs,
  /** @deprecated Import it from `etalon/client`. */
  timedRecordStatement,
  /** @deprecated Import it from `etalon/client`. */
  type VerifiedReceipt,
  /** @deprecated Import it from `etalon/client`. */
  type VerifiedState,
  /** @deprecated Import it from `etalon/client`. */
  type View,
  /** @deprecated Import it from `etalon/client`. */
  type ViewId,
  /** @deprecated Import it from `etalon/client`. */
  type ViewLink,
  /** @deprecated Import it from `etalon/client`. */
  verifyDisclosure,
  /** @deprecated Import it from `etalon/client`. */
  type WebSocketLike,
} from '../index.js'
