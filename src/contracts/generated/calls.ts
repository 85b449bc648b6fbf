// Made by scripts/generate/codegen.mjs from the schemas and handlers of the contracts.

import type { ArchiveRecord } from '../../metrology/rules/pki/archive.ts'
import type { Condition } from '../../metrology/rules/pki/condition.ts'
import type { ResultFinding } from '../../metrology/rules/pki/findings/results.ts'
import type { HistoryEntry, InstrumentRecord, KeyStatus } from '../../metrology/rules/pki/key-status.ts'
import type { LegalStatus, StatusCounts } from '../../metrology/rules/pki/legal-status.ts'
import type { LicenceRecord } from '../../metrology/rules/pki/licences.ts'
import type { Registration } from '../../metrology/rules/pki/register.ts'
import type { RegisterRow, ReportPage } from '../../metrology/rules/pki/register-row.ts'
import type { CryptographicVerdict } from '../../metrology/rules/pki/signed-record.ts'
import type { Digest } from '../../protocol/types/view.ts'
import type { Computed } from '../../sealed/contracts/measuring/algorithms/algorithm.ts'
import type { AuditEntry } from '../engine/audit.ts'
import type { Json, Moment, Producer } from '../engine/contract.ts'
import type {
  AnalysisRecord,
  DispenserStatus,
  DispenserVerdict,
  InconclusiveReason,
  InspectionRecord,
  RefuelRecord,
  SuspicionBasis,
  VehicleRecord,
} from '../fuel/records.ts'
import type { Counting } from '../fuel/refuels/reading.ts'
import type {
  JudgedStation,
  StationAnswer,
  StationListing,
  StationRegister,
  StationVerdict,
  SurveyRecord,
} from '../fuel/stations/records.ts'
import type { Deployment } from '../governance/code/records.ts'
import type { ObserverRecord } from '../governance/observers/records.ts'
import type {
  CandidatesRecord,
  ParametersRecord,
  ProposalRecord,
  ProposalStatus,
  VersionsRecord,
  ViewRecord,
} from '../governance/records.ts'
import type { MemberRecord, OrganizationRecord } from '../identity/records.ts'
import type { DccItem, DccRecord, DccStatus } from '../logbook/records.ts'
import type { Finding, VersionProblem } from '../measuring/algorithms/evaluation.ts'
import type { Calibration, CalibrationRecord } from '../measuring/calibration/records.ts'
import type { Attestation } from '../measuring/results/records.ts'
import type { SoftwareRecord } from '../measuring/software/records.ts'
import type { LogRecord, SystemRecord } from '../measuring/systems/records.ts'
import type { ApprovalRecord, CountersRecord } from '../pki/records.ts'
import type {
  CohortRecord,
  ContributionRecord,
  Holder,
  PaillierKeyRecord,
  RecipientRecord,
} from '../privacy/records.ts'

/** Methods and queries of the built-in contracts, by the name of the contract. */
export interface BuiltInCalls {
  readonly fuel: { readonly methods: FuelMethods; readonly queries: FuelQueries }
  readonly governance: { readonly methods: GovernanceMethods; readonly queries: GovernanceQueries }
  readonly identity: { readonly methods: IdentityMethods; readonly queries: IdentityQueries }
  readonly logbook: { readonly methods: LogbookMethods; readonly queries: LogbookQueries }
  readonly measuring: { readonly methods: MeasuringMethods; readonly queries: MeasuringQueries }
  readonly pki: { readonly methods: PkiMethods; readonly queries: PkiQueries }
  readonly privacy: { readonly methods: PrivacyMethods; readonly queries: PrivacyQueries }
}

/** Methods of the contract `fuel`. */
export interface FuelMethods {
  /** Opens a region. Its dispensers are analysed together, under one country's limits. */
  openRegion(args: { readonly region: string; readonly country: string }): {
    readonly region: string
    readonly country: string
  }

  /** Registers one of the calling organization's stations in a region. */
  registerStation(args: { readonly station: string; readonly region: string }): {
    readonly station: string
    readonly region: string
  }

  /** Registers a dispenser at one of the owner's stations. If the pulser has a key in pki, it must sign declarations. */
  registerDispenser(args: { readonly dispenser: string; readonly station: string; readonly instrument?: string }): {
    readonly dispenser: string
    readonly number: number
    readonly status: DispenserStatus
  }

  /** Takes a dispenser out of service permanently. */
  withdrawDispenser(args: { readonly dispenser: string }): {
    readonly dispenser: string
    readonly status: 'withdrawn'
  }

  /** Enrolls a vehicle under a pseudonym, with its tank, sensor class and first key. */
  registerVehicle(args: {
    readonly vehicle: string
    readonly tankMicrolitre: number
    readonly sensorClass: 'can' | 'flow-meter' | 'obd'
    readonly key: string
  }): {
    readonly vehicle: string
    readonly number: number
    readonly keyUntilMs: number
  }

  /** Replaces a vehicle's pseudonym key. Commitments made with the old key stay valid. */
  rotateKey(args: { readonly vehicle: string; readonly key: string }): {
    readonly vehicle: string
    readonly keyUntilMs: number
  }

  /** Commits a vehicle to its reading of a refuel before the dispenser declares the volume. The vehicle signs it. */
  commit(args: {
    readonly vehicle: string
    readonly dispenser: string
    readonly sequence: number
    readonly commitment: string
    readonly signature: string
  }): {
    readonly commitment: string
    readonly declareUntilMs: number
  }

  /** Declares the volume that the dispenser sold in a refuel. The pulser signs it if it has a key in pki. */
  declare(args: {
    readonly dispenser: string
    readonly commitment: string
    readonly volumeMicrolitre: number
    readonly signature?: string
  }): {
    readonly commitment: string
    readonly volumeMicrolitre: number
    readonly signed: boolean
    readonly revealUntilMs: number
  }

  /** Reveals a vehicle's reading after the declaration. This settles the refuel, and the reading counts if it meets the conditions. */
  reveal(args: {
    readonly commitment: string
    readonly volumeMicrolitre: number
    readonly samples: number
    readonly stationary: boolean
    readonly nonce: string
    readonly levelAfterPpm?: number
  }): {
    readonly commitment: string
    readonly logRatioPpm: number
    readonly counting: Counting
  }

  /** Records an on-site inspection. It clears or confirms a suspicion, and makes the dispenser a reference (anchor) until it expires. */
  inspect(args: {
    readonly dispenser: string
    readonly errorPpm: number
    readonly uncertaintyPpm: number
    readonly passed: boolean
    readonly untilMs: number
  }): {
    readonly dispenser: string
    readonly status: 'condemned' | 'in-service'
    readonly outcome: 'cleared' | 'confirmed' | 'failed' | 'passed'
    readonly epoch: number
    readonly producer: Producer
  }

  /** Computes estimates, evidence and verdicts for all of a region's dispensers from their readings. */
  analyse(args: { readonly region: string }): AnalysisRecord

  /** Adds or updates stations from an official register. With a new tax number or `newOwner`, existing evidence is attributed to the former owner. */
  listStations(args: {
    readonly region: string
    readonly stations: readonly {
      readonly id: string
      readonly name: string
      readonly newOwner?: boolean
      readonly address?: string
      readonly city?: string
      readonly area?: string
      readonly taxId?: string
      readonly closed?: boolean
    }[]
  }): {
    readonly region: string
    readonly added: number
    readonly updated: number
  }

  /** Reports the next results of a fleet's survey, optionally with single pumps. Each replaces the organization's result and pumps for that station and product, unless the existing one is better evidence. */
  reportSurvey(args: {
    readonly survey: string
    readonly region: string
    readonly from: string
    readonly to: string
    readonly calculation: number
    /** Number of results in the whole report. */
    readonly total: number
    /** Number of results that earlier calls have reported. */
    readonly offset: number
    readonly results: readonly {
      readonly station: string
      readonly product: 'diesel' | 'ethanol' | 'gasoline'
      readonly method: 'counter' | 'level' | 'odometer'
      readonly deviationPpm: number
      readonly uncertaintyPpm: number
      readonly refuels: number
      readonly vehicles: number
      readonly uncreditedPpm?: number
      readonly pumps?: readonly {
        readonly method: 'counter' | 'level' | 'odometer'
        readonly deviationPpm: number
        readonly uncertaintyPpm: number
        readonly refuels: number
        readonly vehicles: number
        readonly pump: string
        readonly from?: string
        readonly uncreditedPpm?: number
      }[]
      readonly from?: string
      readonly to?: string
      readonly recent?: {
        readonly deviationPpm: number
        readonly uncertaintyPpm: number
      }
    }[]
    readonly replace?: boolean
  }): {
    readonly survey: string
    readonly received: number
    readonly total: number
    readonly counted: number
  }

  /** Withdraws the calling organization's results at the given stations, including from earlier accusations. */
  withdrawResults(args: { readonly stations: readonly string[] }): {
    readonly stations: number
  }

  /** Records an inspection of a listed station, or of only one of its pumps. Only periods that begin later count, and an earlier accusation stays visible. */
  inspectStation(args: {
    readonly station: string
    readonly passed: boolean
    readonly note?: string
    readonly dateMs?: number
    readonly pump?: string
  }): {
    readonly station: string
    readonly earlierVerdict: 'inconclusive' | 'lead' | 'suspect' | null
  }

  /** Withdraws a pump's newest inspection, which the caller's organization recorded at `height`. The pump is judged as if it had never been recorded, and it stays visible. */
  withdrawInspection(args: {
    readonly station: string
    readonly pump: string
    readonly height: number
    readonly reason: string
  }): {
    readonly station: string
    readonly pump: string
    readonly verdict: StationVerdict
    readonly failedInspection: boolean
  }
}

/** Queries of the contract `fuel`. */
export interface FuelQueries {
  /** The verdict on a dispenser with its evidence, its last inspection, and the analysis. */
  verdict(args: { readonly dispenser: string }): {
    readonly inspection: InspectionRecord | null
    readonly analysis: AnalysisRecord
    readonly dispenser: string
    readonly epoch: number
    readonly verdict: DispenserVerdict
    /** Reasons for an `inconclusive` verdict. */
    readonly reasons: readonly InconclusiveReason[]
    /** Methods behind a `suspect` verdict. */
    readonly bases: readonly SuspicionBasis[]
    readonly readings: number
    readonly vehicles: number
    readonly organizations: number
    /** The estimated ln(delivered / declared), and its standard deviation. Both are `null` if the dispenser was not judged, or if no vehicles link it to a reference dispenser (anchor). */
    readonly errorPpm: number | null
    readonly deviationPpm: number | null
    /** The shortage that remains when one organization's vehicles are left out. The organization is chosen to minimize that shortage minus its standard deviation. */
    readonly withoutOnePpm: number | null
    /** Lower bound on the log of the e-value against the hypothesis "within the maximum permissible error", in thousandths. */
    readonly eValueMilli: number
    /** Posterior probability that the dispenser conforms, given the data for all tested dispensers in the region. For a dispenser that was not tested, it is the prior probability. */
    readonly conformingPpm: number
    readonly cusumMilli: number
    /** The estimate's `Score` fields at this analysis. The next analysis advances the CUSUM by the change in these values. */
    readonly score: number
    readonly information: number
    readonly station: string
    readonly region: string
    readonly status: DispenserStatus
  }

  /** A region's dispensers by inspection priority, least likely to conform first. */
  ranking(args: { readonly region: string; readonly limit?: number }): {
    readonly analysis: AnalysisRecord
    readonly dispensers: readonly {
      readonly rank: number
      readonly dispenser: string
      readonly verdict: DispenserVerdict
      readonly errorPpm: number | null
      readonly deviationPpm: number | null
      readonly conformingPpm: number
      readonly eValueMilli: number
      readonly readings: number
      readonly vehicles: number
      readonly organizations: number
    }[]
  }

  /** A dispenser: its station, pulser, status, last inspection, and number of counted readings. */
  dispenser(args: { readonly dispenser: string }): {
    readonly epoch: number
    readonly counted: number
    readonly dispenser: string
    readonly station: string
    readonly region: string
    readonly owner: string
    readonly number: number
    /** The id in `pki` of the dispenser's pulser (its volume sensor), whose key signs volume declarations. */
    readonly instrument: string | null
    readonly status: DispenserStatus
    readonly registered: Moment
    readonly inspection: InspectionRecord | null
  }

  /** A vehicle: its organization, tank, sensor, key, and the sequence number of its last refuel. */
  vehicle(args: { readonly vehicle: string }): VehicleRecord

  /** A station and its dispensers. */
  station(args: { readonly station: string }): {
    readonly dispensers: Json
    readonly station: string
    readonly region: string
    readonly owner: string
    readonly registered: Moment
  }

  /** An unsettled refuel. For a settled one, see the fuel/refuelled event in the receipt of its reveal. */
  refuel(args: { readonly commitment: string }): RefuelRecord

  /** A region: its country, number of dispensers, and last analysis. */
  region(args: { readonly region: string }): {
    readonly analysis: AnalysisRecord | null
    readonly region: string
    readonly country: string
    /** The organization that opened the region. */
    readonly organization: string
    readonly dispensers: number
  }

  /** The current settings, including each country's limits. */
  parameters(args: Readonly<Record<string, never>>): {
    /** Each country's maximum permissible errors, for delivering more (`over`) or less (`short`) than declared. */
    readonly countries: readonly {
      readonly country: string
      readonly overMpePpm: number
      readonly shortMpePpm: number
    }[]
    /** Length of a voting window. In each window, at most one of a vehicle's readings counts per dispenser. */
    readonly windowMs: number
    /** How many of a vehicle's readings at one dispenser get full weight. If there are more, all of them are scaled down, so that their total weight equals `votesPerVehicle` full readings. */
    readonly votesPerVehicle: number
    /** Cap on one enrolling organization's share of the weight in a dispenser's estimate. It is computed from the other organizations' uncapped weights, so a final share can be larger if several organizations are capped. */
    readonly organizationSharePpm: number
    /** Minimum number of fuel level samples that a reading must be based on. Each level is the median of its samples. */
    readonly samplesMin: number
    /** The highest fuel level after a refuel at which a reading still counts. Many sensors read "full" above about 90 %, so they would under-measure at dispensers where drivers fill up. */
    readonly levelMaxPpm: number
    /** The smallest refuel that counts. The sensors' resolution is too coarse for smaller ones. */
    readonly volumeMinMicrolitre: number
    /** How much fuel a tank accepts beyond its nominal capacity. */
    readonly tankMarginPpm: number
    /** Time allowed between the commitment and the declaration. */
    readonly declareMs: number
    /** Time allowed between the declaration and the reveal. */
    readonly revealMs: number
    /** How long a vehicle's pseudonym key is valid. */
    readonly keyMs: number
    /** The longest time for which an inspected dispenser can serve as a reference (anchor). */
    readonly anchorMs: number
    /** Minimum time between two analyses of a region. */
    readonly analysisMs: number
    /** Minimum numbers of distinct vehicles and enrolling organizations required for a verdict. */
    readonly vehiclesMin: number
    readonly organizationsMin: number
    /** Prior standard deviations of a single reading's noise, and of the vehicles' systematic errors. */
    readonly readingNoisePpm: number
    readonly vehicleNoisePpm: number
    /** Standard deviation of the errors of conforming dispensers. */
    readonly conformingSpreadPpm: number
    /** The prior share of fraudulent dispensers, and the weight of that prior as a number of dispensers. */
    readonly fraudSharePpm: number
    readonly priorDispensers: number
    /** False discovery rates of the sequential test (e-BH) and of the posterior rule. Their sum bounds the false discovery rate of the two tests together. It does not cover dispensers that only the CUSUM flags. */
    readonly sequentialRatePpm: number
    readonly posteriorRatePpm: number
    /** Thresholds for the CUSUM and for the evidence that a dispenser conforms, as natural logarithms in thousandths. */
    readonly cusumMilli: number
    readonly soundMilli: number
    /** The verdict `conforming` requires evidence against a shortage of this size or larger. */
    readonly soundShortagePpm: number
  }

  /** A region's listed stations by inspection priority, optionally filtered by city or area. */
  stationRanking(args: {
    readonly region: string
    readonly timeMs: number
    readonly limit?: number
    readonly place?: string
  }): {
    readonly register: StationRegister
    readonly stations: readonly JudgedStation[]
    readonly complete: boolean
  }

  /** The verdicts on a listed station and its pumps, with the results of each organization, the last inspection and a former owner. */
  stationVerdict(args: { readonly station: string; readonly timeMs: number }): StationAnswer

  /** The next page of a region's listed stations. An empty page marks the end. */
  listedStations(args: { readonly region: string; readonly after?: string }): {
    readonly register: StationRegister
    readonly stations: readonly StationListing[]
  }

  /** A fleet's report: its period, how much of it has arrived, and the hash of its results. */
  survey(args: { readonly organization: string; readonly survey: string }): SurveyRecord
}

/** Methods of the contract `governance`. */
export interface GovernanceMethods {
  /** Proposes changes to replicas, organizations, proposal bounds, or contract settings and versions. They are applied atomically. */
  propose(args: {
    readonly title: string
    readonly changes: readonly (
      | {
          readonly kind: 'add'
          readonly organization: string
          readonly consensusKey: string
          readonly peerId: string
          readonly addresses: readonly string[]
        }
      | {
          readonly kind: 'remove'
          readonly replica: number
        }
      | {
          readonly kind: 'rotate'
          readonly replica: number
          readonly consensusKey: string
        }
      | {
          readonly kind: 'bounds'
          readonly transactionsMax?: number
          readonly bytesMax?: number
          readonly costMax?: number
        }
      | {
          readonly kind: 'admit'
          readonly organization: string
          readonly name: string
          readonly roles: readonly (
            | 'enroller'
            | 'laboratory'
            | 'manufacturer'
            | 'nmi'
            | 'notified-body'
            | 'owner'
            | 'surveillance'
            | 'utility'
          )[]
          readonly admin: {
            readonly keyType: 'ed25519' | 'p256'
            readonly publicKey: string
            readonly name: string
          }
          readonly possession?: string
        }
      | {
          readonly kind: 'expel'
          readonly organization: string
        }
      | {
          readonly kind: 'roles'
          readonly organization: string
          readonly roles: readonly (
            | 'enroller'
            | 'laboratory'
            | 'manufacturer'
            | 'nmi'
            | 'notified-body'
            | 'owner'
            | 'surveillance'
            | 'utility'
          )[]
        }
      | {
          readonly kind: 'parameters'
          readonly contract: string
          readonly values: string
        }
      | {
          readonly kind: 'contract'
          readonly contract: string
          readonly version: string
          readonly code: string
          readonly from: number
        }
      | {
          readonly kind: 'code'
          readonly contract: string
          readonly version: string
          readonly code: string
        }
      | {
          readonly kind: 'retire'
          readonly contract: string
        }
      | {
          readonly kind: 'cancel-switch'
          readonly contract: string
        }
      | {
          readonly kind: 'replace-admin'
          readonly organization: string
          readonly admin: {
            readonly keyType: 'ed25519' | 'p256'
            readonly publicKey: string
            readonly name: string
          }
          readonly possession: string
          readonly delayMs: number
        }
      | {
          readonly kind: 'keep-admins'
          readonly organization: string
        }
    )[]
    readonly expiresMs: number
  }): {
    readonly proposal: number
    readonly replicas: readonly number[]
  }

  /** Votes on a proposal. Each replica operator has one vote. Once a quorum approves, changes to organizations and settings apply immediately, and changes to views and contracts one window later. A proposal that adds replicas waits until they have caught up. */
  vote(args: { readonly proposal: number; readonly approve: boolean }): {
    readonly approvals: number
    readonly rejections: number
    /** Number of approvals required. */
    readonly needed: number
    /** Replicas that have not caught up or not proven their new keys. Even with enough approvals, the proposal waits for them. */
    readonly waitsFor: readonly number[]
    readonly proposal: number
    readonly status: ProposalStatus
  }

  /** Withdraws one of the calling organization's open proposals. */
  withdraw(args: { readonly proposal: number }): {
    readonly proposal: number
  }

  /** Announces the key that the caller's replica will vote with from the next view. Replicas call this automatically, and erase the old key when that view begins. */
  announceKey(args: { readonly consensusKey: string; readonly signature: string }): {
    readonly replica: number
  }

  /** Submits a replica's statement that it has caught up and holds its proposed key. Members forward it automatically. A proposal with enough approvals is then applied. */
  ready(args: {
    readonly replica: number
    readonly height: number
    readonly timeMs: number
    readonly header: string
    readonly signature: string
  }): {
    readonly proposal: number
    readonly status: ProposalStatus
    readonly waitsFor: readonly number[]
  }

  /** Retires the members of an organization whose takeover is due, and installs the new admin once none are left. Replicas call this automatically. `isLast` confirms that the caller found no more members. */
  retireKeys(args: {
    readonly organization: string
    readonly proposal: number
    readonly members: readonly string[]
    readonly isLast: boolean
  }): {
    readonly retired: number
    readonly isReplaced: boolean
  }

  /** Uploads one part of a file of code, which `code` names by its SHA-256. The last part completes the file. */
  upload(args: { readonly code: string; readonly part: number; readonly parts: number; readonly text: string }): {
    readonly code: string
    readonly isComplete: boolean
  }
}

/** Queries of the contract `governance`. */
export interface GovernanceQueries {
  /** One view with its replicas, proposal bounds and first height. Defaults to the newest. */
  view(args: { readonly id?: number }): ViewRecord

  /** Views in ascending order. `after` is the last id of the previous page. */
  views(args: { readonly limit?: number; readonly after?: number }): readonly ViewRecord[]

  /** One proposal with its votes. */
  proposal(args: { readonly id: number }): ProposalRecord

  /** Proposals in ascending order, including closed ones. `after` is the last id of the previous page. */
  proposals(args: { readonly limit?: number; readonly after?: number }): readonly ProposalRecord[]

  /** Replicas that open proposals would add or rekey. Members already let them fetch blocks. */
  candidates(args: Readonly<Record<string, never>>): CandidatesRecord

  /** A contract's approved settings, with their proposal; null if the defaults apply. */
  parameters(args: { readonly contract: string }): ParametersRecord | null

  /** Approved versions of a contract, each with its first height. Empty if the initial version is in force. */
  versions(args: { readonly contract: string }): VersionsRecord

  /** Changes to permissions and settings, in chronological order. `after` is the last index of the previous page. */
  audit(args: { readonly limit?: number; readonly after?: number }): readonly AuditEntry[]

  /** The text of an uploaded code file. Compare its SHA-256 with the hash. */
  code(args: { readonly code: string }): string

  /** The decisions to deploy or retire code under a name, oldest first. */
  deployments(args: { readonly contract: string }): readonly Deployment[]

  /** Replicas that receive the ledger and never vote, in order of admission. */
  observers(args: Readonly<Record<string, never>>): readonly ObserverRecord[]
}

/** Methods of the contract `identity`. */
export interface IdentityMethods {
  /** Enrolls a new member with a key in the caller's organization. `allow` limits its calls. Names and keys cannot be reused. */
  enroll(args: {
    readonly kind: 'admin' | 'client' | 'operator'
    readonly keyType: 'ed25519' | 'p256'
    readonly publicKey: string
    readonly name: string
    readonly allow?: readonly string[]
  }): {
    readonly organization: string
    readonly name: string
  }

  /** Permanently retires a member of the caller's organization. The last admin cannot be retired. */
  retire(args: { readonly name: string }): {
    readonly organization: string
    readonly name: string
  }

  /** Replaces a member's key. Admins can do this for anyone in their organization, other members only for themselves. The old key is retired permanently. */
  rotate(args: { readonly keyType: 'ed25519' | 'p256'; readonly publicKey: string; readonly name: string }): {
    readonly organization: string
    readonly name: string
  }

  /** Replaces the calls that a member of the caller's organization may make. Each entry of `allow` is `CONTRACT.METHOD`, `CONTRACT.*`, or `*` for every call. An empty list makes the member read-only. An admin cannot be limited. */
  limit(args: { readonly name: string; readonly allow: readonly string[] }): {
    readonly organization: string
    readonly name: string
    readonly allow: readonly string[]
  }
}

/** Queries of the contract `identity`. */
export interface IdentityQueries {
  /** One organization with its roles. */
  organization(args: { readonly id: string }): OrganizationRecord

  /** Organizations sorted by id. `after` is the last id of the previous page. */
  organizations(args: { readonly limit?: number; readonly after?: string }): readonly OrganizationRecord[]

  /** One member of an organization. */
  member(args: { readonly organization: string; readonly name: string }): MemberRecord

  /** An organization's members sorted by name, including retired ones. */
  members(args: {
    readonly organization: string
    readonly limit?: number
    readonly after?: string
  }): readonly MemberRecord[]

  /** Resolves the DID of an organization or member. Returns its document with the current keys, and whether it is deactivated. If there are more keys, pass `next` as `after` to get the next page. */
  did(args: { readonly id: string; readonly limit?: number; readonly after?: string }): {
    readonly didDocument: Json
    readonly didDocumentMetadata: {
      readonly deactivated: boolean
    }
    readonly next: string | null
  }

  /** Changes to permissions and settings, in chronological order. `after` is the last index of the previous page. */
  audit(args: { readonly limit?: number; readonly after?: number }): readonly AuditEntry[]
}

/** Methods of the contract `logbook`. */
export interface LogbookMethods {
  /** Appends an entry permanently. The payload stays in the transaction, and the receipt contains its SHA-256. */
  append(args: {
    readonly category: string
    readonly subject: string
    readonly payload?: string
    readonly payloadHash?: string
    readonly references?: readonly string[]
  }): {
    readonly entry: Digest
    readonly payloadHash: string
  }

  /** Appends a listed entry, which can be found by subject, category and time. Quantities must conform to the D-SI. */
  record(args: {
    readonly category: string
    readonly subject: string
    readonly payload?: string
    readonly payloadHash?: string
    readonly quantities?: readonly {
      readonly name: string
      readonly value: string
      readonly unit: string
      readonly uncertainty?: string
      readonly coverageFactor?: string
      readonly coverageProbability?: string
      readonly distribution?: string
    }[]
    readonly references?: readonly string[]
  }): {
    readonly entry: Digest
    readonly payloadHash: string | null
    readonly inSubject: {
      readonly counter: number
      readonly previous: string | null
    }
    readonly inCategory: {
      readonly counter: number
      readonly previous: string | null
    }
  }

  /** Registers a digital calibration certificate by the hash of its file. It may supersede an earlier one, or correct a revoked one. */
  registerDcc(args: {
    readonly identifier: string
    readonly hash: string
    readonly schemaVersion: string
    readonly laboratory: string
    readonly items: readonly {
      readonly name: string
      readonly identifications: readonly {
        readonly issuer: string
        readonly value: string
      }[]
    }[]
    readonly performed: {
      readonly begin: string
      readonly end: string
    }
    readonly signature?: 'invalid' | 'none' | 'not-checked' | 'valid'
    readonly supersedes?: string
  }): {
    readonly identifier: string
    readonly hash: string
    readonly status: 'valid'
  }

  /** Revokes a digital calibration certificate, giving a reason. */
  revokeDcc(args: { readonly identifier: string; readonly reason: string; readonly organization?: string }): {
    readonly identifier: string
    readonly organization: string
    readonly status: 'revoked'
  }
}

/** Queries of the contract `logbook`. */
export interface LogbookQueries {
  /** Subjects of listed entries in ascending order, each with its entry count and latest entry. */
  subjects(args: { readonly limit?: number; readonly after?: string }): readonly {
    readonly height: number
    /** Milliseconds since the Unix epoch (UTC). */
    readonly timeMs: number
    readonly counter: number
    readonly last: string
    readonly name: string
  }[]

  /** Categories of listed entries in ascending order, each with its entry count and latest entry. */
  categories(args: { readonly limit?: number; readonly after?: string }): readonly {
    readonly height: number
    /** Milliseconds since the Unix epoch (UTC). */
    readonly timeMs: number
    readonly counter: number
    readonly last: string
    readonly name: string
  }[]

  /** Digital calibration certificates with this identifier, one per registering organization, and the file's status: valid, superseded, revoked, altered or unknown. */
  dcc(args: { readonly identifier: string; readonly organization?: string; readonly hash?: string }): {
    readonly identifier: string
    readonly status: DccStatus
    readonly record: DccRecord | null
    readonly registeredBy: readonly {
      readonly organization: string
      readonly status: DccStatus
    }[]
  }

  /** The certificates with this file: identifiers and the organizations that registered them. */
  dccByHash(args: { readonly hash: string }): {
    readonly identifier: string
    readonly certificates: readonly {
      readonly organization: string
      readonly identifier: string
    }[]
  }

  /** Certificates sorted by organization and identifier. `after` is the last identifier of the previous page if `organization` is given, otherwise ORGANIZATION/IDENTIFIER. */
  dccs(args: { readonly limit?: number; readonly organization?: string; readonly after?: string }): readonly {
    readonly status: DccStatus
    readonly identifier: string
    /** SHA-256 of the file. */
    readonly hash: string
    /** Version of the DCC schema, such as 3.3.0. */
    readonly schemaVersion: string
    /** The organization that registered the certificate. */
    readonly organization: string
    /** The calibration laboratory named in the certificate. */
    readonly laboratory: string
    readonly items: readonly DccItem[]
    /** Dates of the calibration, `YYYY-MM-DD`. */
    readonly performed: {
      readonly begin: string
      readonly end: string
    }
    readonly signature: 'invalid' | 'none' | 'not-checked' | 'valid'
    readonly supersedes: string | null
    readonly registered: Moment
    /** Earlier files with this identifier, and when they were revoked. */
    readonly replaced: readonly (Moment & {
      readonly hash: string
    })[]
    readonly supersededBy:
      | (Moment & {
          readonly identifier: string
        })
      | null
    readonly revoked:
      | (Moment & {
          readonly organization: string
          readonly reason: string
        })
      | null
  }[]
}

/** Methods of the contract `measuring`. */
export interface MeasuringMethods {
  /** Proposes a version of legally relevant software: a built-in algorithm and its parameters. It may ignore stored values only of its `retiredParameters`. */
  propose(args: {
    readonly certificate: string
    readonly software: string
    readonly version: string
    readonly algorithm: string
    readonly codeHash: string
    readonly parameters: {
      readonly speed?: {
        readonly baseLengthMicrometre: number
        /** Standard uncertainties of the base length and of the time measurement. */
        readonly baseLengthUncertaintyMicrometre: number
        readonly timeUncertaintyNanosecond: number
        readonly mpe: {
          readonly fixedCentiKilometrePerHour: number
          readonly fixedUpToCentiKilometrePerHour: number
          readonly abovePpm: number
        }
      }
      readonly brake?: {
        readonly heavyAboveKilogram: number
        readonly imbalancePercentMax: number
        readonly parkingPercentMin: number
        readonly heavyPercentMin: number
        readonly lightPercentMin: number
        /** Relative standard uncertainties of forces and weights. */
        readonly forceUncertaintyPpm: number
        readonly weightUncertaintyPpm: number
      }
      readonly energy?: {
        readonly currency: string
        readonly tariffs: readonly {
          readonly name: string
          readonly priceMicro: number
        }[]
        readonly bands: readonly {
          readonly days: 'weekend' | 'workday'
          readonly fromMinute: number
          readonly tariff: string
        }[]
        /** The offsets of local time from UTC, each with the time from which it applies. */
        readonly offsets: readonly {
          readonly fromMs: number
          readonly minutes: number
        }[]
        /** The relative expanded uncertainty (k = 2) of the energy. */
        readonly energyUncertaintyPpm: number
      }
    }
    readonly retiredParameters?: readonly string[]
    readonly certificateHash?: string
    readonly allowedFrom?: number
    readonly supersedes?: string
  }): {
    readonly retiredParameters: readonly string[]
    readonly software: string
    readonly version: string
    readonly parametersHash: string
    readonly status: 'approved' | 'proposed'
    readonly approvalsNeeded: number
  }

  /** Approves a version on behalf of the caller's organization, citing the hashes it examined, and the device parameters that the version declares and retires. */
  approve(args: {
    readonly software: string
    readonly version: string
    readonly codeHash: string
    readonly parametersHash: string
    readonly deviceParameters?: readonly {
      readonly name: string
      readonly minimum: number
      readonly maximum: number
    }[]
    readonly retiredParameters?: readonly string[]
  }): {
    readonly software: string
    readonly version: string
    readonly status: 'approved' | 'proposed'
    readonly approvals: number
    readonly approvalsNeeded: number
  }

  /** Withdraws a version. It cannot be used for new measurements, but its results stay reproducible. A manufacturer can withdraw its own pending proposal. */
  withdraw(args: { readonly software: string; readonly version: string; readonly reason: string }): {
    readonly software: string
    readonly version: string
    readonly status: 'withdrawn'
  }

  /** Registers a measuring system with its software, its operator, and the instrument that must sign its raw data. */
  register(args: {
    readonly system: string
    readonly software: string
    readonly operator?: string
    readonly instrument?: string
  }): {
    /** The `pki` instrument that must sign the system's raw data. */
    readonly instrument?: string
    readonly system: string
    readonly software: string
    readonly operator: string
    readonly counter: number
  }

  /** Retires a measuring system. It accepts no new measurements, but its log is kept. */
  retire(args: { readonly system: string; readonly reason: string }): {
    readonly system: string
    readonly status: 'retired'
    readonly counter: number
  }

  /** Computes a result from a measuring system's raw data, using one version of its software. */
  measure(args: {
    readonly system: string
    readonly version: string
    readonly inputs: {
      readonly speed?: {
        readonly passages: readonly {
          readonly firstNanosecond: number
          readonly secondNanosecond: number
        }[]
        /** The known true speed, given when the system is being tested. */
        readonly reference?: {
          readonly centiKilometrePerHour: number
        }
      }
      readonly brake?: {
        readonly axles: readonly {
          readonly leftForceNewton: number
          readonly rightForceNewton: number
          readonly weightNewton: number
        }[]
        readonly parking: {
          readonly leftForceNewton: number
          readonly rightForceNewton: number
        }
      }
      readonly energy?: {
        readonly startMs: number
        readonly intervalMinutes: 15 | 30 | 60
        /** The energy in each interval. The intervals follow each other without gaps, beginning at `startMs`. */
        readonly energyWattHour: readonly number[]
      }
    }
  }):
    | {
        readonly software: string
        readonly version: string
        readonly organization: string
        readonly by: string
        readonly reason: VersionProblem
        readonly inputHash: Digest
        readonly counter: number
        readonly previous: string | null
        readonly outcome: 'refused-version'
        readonly entry: Digest
        readonly system: string
      }
    | {
        readonly finding: Finding
        readonly findingHash: Digest
        readonly producer: Producer
        readonly counter: number
        readonly previous: string | null
        readonly outcome: 'measured'
        readonly entry: Digest
        readonly system: string
        readonly origin: 'instrument' | 'operator'
        /** The instrument's signature details, or `null` if the raw data was not signed. `gap` is the number of the instrument's counter values that this result skips. */
        readonly signed: {
          readonly instrument: string
          readonly key: number
          readonly counter: number
          readonly gap: number
          /** Whether an earlier result skipped this counter value. Absent before `measuring` 1.3.0. */
          readonly fillsGap?: boolean
        } | null
        /** Findings about the instrument and its key at block time, using the same codes as for signed records. Absent if the raw data was not signed, and before `measuring` 1.4.0. */
        readonly quality?: {
          readonly findings: readonly ResultFinding[]
        }
      }

  /** Uploads one part of a file of code, which `code` names by its SHA-256. The last part completes the file. */
  upload(args: { readonly code: string; readonly part: number; readonly parts: number; readonly text: string }): {
    readonly code: string
    readonly isComplete: boolean
  }

  /** Proposes a version whose algorithm is an uploaded code file. Its parameters are a JSON object, encoded as a string. It may ignore stored values only of its `retiredParameters`. */
  proposeCode(args: {
    readonly certificate: string
    readonly software: string
    readonly version: string
    readonly codeHash: string
    readonly parameters: string
    readonly retiredParameters?: readonly string[]
    readonly certificateHash?: string
    readonly allowedFrom?: number
    readonly supersedes?: string
  }): {
    readonly retiredParameters: readonly string[]
    readonly software: string
    readonly version: string
    readonly parametersHash: string
    readonly status: 'approved' | 'proposed'
    readonly approvalsNeeded: number
  }

  /** Computes a result with a built-in algorithm, from raw data signed by the system's instrument. */
  measureSigned(args: {
    readonly system: string
    readonly version: string
    readonly inputs: {
      readonly speed?: {
        readonly passages: readonly {
          readonly firstNanosecond: number
          readonly secondNanosecond: number
        }[]
        /** The known true speed, given when the system is being tested. */
        readonly reference?: {
          readonly centiKilometrePerHour: number
        }
      }
      readonly brake?: {
        readonly axles: readonly {
          readonly leftForceNewton: number
          readonly rightForceNewton: number
          readonly weightNewton: number
        }[]
        readonly parking: {
          readonly leftForceNewton: number
          readonly rightForceNewton: number
        }
      }
      readonly energy?: {
        readonly startMs: number
        readonly intervalMinutes: 15 | 30 | 60
        /** The energy in each interval. The intervals follow each other without gaps, beginning at `startMs`. */
        readonly energyWattHour: readonly number[]
      }
    }
    readonly signed: {
      readonly counter: number
      readonly signature: string
    }
  }):
    | {
        readonly software: string
        readonly version: string
        readonly organization: string
        readonly by: string
        readonly reason: VersionProblem
        readonly inputHash: Digest
        readonly counter: number
        readonly previous: string | null
        readonly outcome: 'refused-version'
        readonly entry: Digest
        readonly system: string
      }
    | {
        readonly finding: Finding
        readonly findingHash: Digest
        readonly producer: Producer
        readonly counter: number
        readonly previous: string | null
        readonly outcome: 'measured'
        readonly entry: Digest
        readonly system: string
        readonly origin: 'instrument' | 'operator'
        /** The instrument's signature details, or `null` if the raw data was not signed. `gap` is the number of the instrument's counter values that this result skips. */
        readonly signed: {
          readonly instrument: string
          readonly key: number
          readonly counter: number
          readonly gap: number
          /** Whether an earlier result skipped this counter value. Absent before `measuring` 1.3.0. */
          readonly fillsGap?: boolean
        } | null
        /** Findings about the instrument and its key at block time, using the same codes as for signed records. Absent if the raw data was not signed, and before `measuring` 1.4.0. */
        readonly quality?: {
          readonly findings: readonly ResultFinding[]
        }
      }

  /** Computes a result with a custom algorithm. The raw data is a JSON object, encoded as a string. */
  measureCode(args: {
    readonly system: string
    readonly version: string
    readonly inputs: string
    readonly signed?: {
      readonly counter: number
      readonly signature: string
    }
  }):
    | {
        readonly software: string
        readonly version: string
        readonly organization: string
        readonly by: string
        readonly reason: VersionProblem
        readonly inputHash: Digest
        readonly counter: number
        readonly previous: string | null
        readonly outcome: 'refused-version'
        readonly entry: Digest
        readonly system: string
      }
    | {
        readonly finding: Finding
        readonly findingHash: Digest
        readonly producer: Producer
        readonly counter: number
        readonly previous: string | null
        readonly outcome: 'measured'
        readonly entry: Digest
        readonly system: string
        readonly origin: 'instrument' | 'operator'
        /** The instrument's signature details, or `null` if the raw data was not signed. `gap` is the number of the instrument's counter values that this result skips. */
        readonly signed: {
          readonly instrument: string
          readonly key: number
          readonly counter: number
          readonly gap: number
          /** Whether an earlier result skipped this counter value. Absent before `measuring` 1.3.0. */
          readonly fillsGap?: boolean
        } | null
        /** Findings about the instrument and its key at block time, using the same codes as for signed records. Absent if the raw data was not signed, and before `measuring` 1.4.0. */
        readonly quality?: {
          readonly findings: readonly ResultFinding[]
        }
      }

  /** Uploads one 32 KiB part of a program or a test vector, in base64. The file is named by its SHA-256. */
  uploadFile(args: { readonly hash: string; readonly bytes: number; readonly part: number; readonly data: string }): {
    readonly hash: string
  }

  /** Checks that the uploaded parts of a file match its hash. After that, they cannot change. */
  completeFile(args: { readonly hash: string }): {
    readonly hash: string
    readonly kind: 'js' | 'wasi' | null
  }

  /** Proposes a version whose algorithm is an uploaded program, with its profile, device parameters, test vectors and the hash of its source archive. It may ignore stored values only of its `retiredParameters`. */
  proposeProgram(args: {
    readonly certificate: string
    readonly software: string
    readonly version: string
    readonly codeHash: string
    readonly parameters: string
    readonly sourceHash: string
    readonly vectors: readonly {
      readonly rawData: string
      readonly result: Computed
      readonly deviceValues?: string
    }[]
    readonly profile?: 1
    readonly deviceParameters?: readonly {
      readonly name: string
      readonly minimum: number
      readonly maximum: number
    }[]
    readonly retiredParameters?: readonly string[]
    readonly certificateHash?: string
    readonly allowedFrom?: number
    readonly supersedes?: string
  }): {
    readonly deviceParameters: readonly {
      readonly name: string
      readonly minimum: number
      readonly maximum: number
    }[]
    readonly profile: 1 | null
    readonly sourceHash: string
    readonly retiredParameters: readonly string[]
    readonly software: string
    readonly version: string
    readonly parametersHash: string
    readonly status: 'approved' | 'proposed'
    readonly approvalsNeeded: number
  }

  /** Records a program's result that voters have attested, or an attempt with a version that is not in force. */
  measureAttested(args: {
    readonly system: string
    readonly version: string
    readonly inputHash: string
    readonly signed?: {
      readonly counter: number
      readonly signature: string
    }
    readonly attested?: {
      readonly view: number
      readonly result: Computed
      readonly signatures: readonly {
        readonly replica: number
        readonly signature: string
      }[]
    }
  }):
    | {
        readonly software: string
        readonly version: string
        readonly organization: string
        readonly by: string
        readonly reason: VersionProblem
        readonly inputHash: Digest
        readonly counter: number
        readonly previous: string | null
        readonly outcome: 'refused-version'
        readonly entry: Digest
        readonly system: string
      }
    | {
        readonly finding: Finding
        readonly findingHash: Digest
        readonly producer: Producer
        readonly counter: number
        readonly previous: string | null
        readonly outcome: 'measured'
        readonly entry: Digest
        readonly system: string
        readonly origin: 'instrument' | 'operator'
        /** The instrument's signature details, or `null` if the raw data was not signed. `gap` is the number of the instrument's counter values that this result skips. */
        readonly signed: {
          readonly instrument: string
          readonly key: number
          readonly counter: number
          readonly gap: number
          /** Whether an earlier result skipped this counter value. Absent before `measuring` 1.3.0. */
          readonly fillsGap?: boolean
        } | null
        /** Findings about the instrument and its key at block time, using the same codes as for signed records. Absent if the raw data was not signed, and before `measuring` 1.4.0. */
        readonly quality?: {
          readonly findings: readonly ResultFinding[]
        }
        readonly calibration: Calibration | null
        readonly attestation: Attestation | null
      }

  /** Sets device values of a system's instrument, within the ranges of an approved version. The values are a JSON object, encoded as a string. Changing an instrument's values requires `fromCounter`, its first counter with the new ones. */
  calibrate(args: {
    readonly system: string
    readonly version: string
    readonly values: string
    readonly reason: string
    readonly fromCounter?: number
  }): {
    readonly fromCounter?: number
    readonly system: string
    readonly entry: Digest
    readonly counter: number
    readonly revision: number
    readonly changes: readonly {
      readonly name: string
      readonly from: number | null
      readonly to: number
    }[]
  }
}

/** Queries of the contract `measuring`. */
export interface MeasuringQueries {
  /** This release's algorithms and their code hashes. */
  algorithms(args: Readonly<Record<string, never>>): readonly {
    readonly algorithm: string
    readonly kind: 'brake' | 'energy' | 'speed'
    readonly codeHash: string
    readonly summary: string
  }[]

  /** One software version. */
  version(args: { readonly software: string; readonly version: string }): SoftwareRecord

  /** The software's versions, sorted by name. */
  versions(args: {
    readonly software: string
    readonly limit?: number
    readonly after?: string
  }): readonly SoftwareRecord[]

  /** A measuring system, its device values, and the end of its event log. */
  system(args: { readonly system: string }): {
    readonly calibration: CalibrationRecord | null
    readonly log: LogRecord | null
    readonly system: string
    /** The system's software. Each measurement specifies the version. */
    readonly software: string
    /** The organization that registered the system. */
    readonly organization: string
    /** The organization that submits the system's raw data. */
    readonly operator: string
    /** The `pki` instrument that must sign the system's raw data. */
    readonly instrument?: string
    readonly registered: Moment
    readonly retired:
      | (Moment & {
          readonly organization: string
        } & {
          readonly reason: string
        })
      | null
  }

  /** Measuring systems sorted by name. */
  systems(args: { readonly limit?: number; readonly after?: string }): readonly SystemRecord[]

  /** A system's software: versions, hashes, approvals, and which version may be used at a given height. */
  identify(args: { readonly system: string; readonly height: number }): {
    readonly system: string
    readonly software: string
    readonly contract: Producer
    readonly versions: readonly {
      readonly version: string
      readonly algorithm: string
      readonly codeHash: string
      readonly parametersHash: string
      readonly certificate: string
      readonly approvedBy: readonly string[]
      readonly status: string
    }[]
  }

  /** Recomputes an earlier result from its raw data, using the original version. */
  reevaluate(args: {
    readonly software: string
    readonly version: string
    readonly inputs: {
      readonly speed?: {
        readonly passages: readonly {
          readonly firstNanosecond: number
          readonly secondNanosecond: number
        }[]
        /** The known true speed, given when the system is being tested. */
        readonly reference?: {
          readonly centiKilometrePerHour: number
        }
      }
      readonly brake?: {
        readonly axles: readonly {
          readonly leftForceNewton: number
          readonly rightForceNewton: number
          readonly weightNewton: number
        }[]
        readonly parking: {
          readonly leftForceNewton: number
          readonly rightForceNewton: number
        }
      }
      readonly energy?: {
        readonly startMs: number
        readonly intervalMinutes: 15 | 30 | 60
        /** The energy in each interval. The intervals follow each other without gaps, beginning at `startMs`. */
        readonly energyWattHour: readonly number[]
      }
    }
    readonly inputHash: string
    readonly findingHash: string
  }): {
    readonly same: boolean
    readonly finding: Finding
    readonly findingHash: Digest
    readonly producer: Producer
  }

  /** The text of an uploaded algorithm. Compare its SHA-256 with the hash. */
  code(args: { readonly code: string }): string
}

/** Methods of the contract `pki`. */
export interface PkiMethods {
  /** Records a type approval for a manufacturer's instruments. */
  approveType(args: {
    readonly approval: string
    readonly type: string
    readonly manufacturer: string
    readonly documentHash: string
    readonly validUntilMs?: number
  }): {
    readonly approval: string
    readonly type: string
  }

  /** Withdraws a type approval. No further instruments can be registered under it. Registered ones are not affected. */
  withdrawType(args: { readonly approval: string; readonly reason: string }): {
    readonly approval: string
  }

  /** Registers an instrument with its key. Instruments cannot be overwritten. Without a proof of possession, an authority must attest the key before it becomes active. */
  propose(args: {
    readonly instrument: string
    readonly type: string
    readonly operator?: string
    readonly approval?: string
    readonly serial?: string
    readonly seals?: readonly string[]
    readonly usages?: readonly ('config' | 'measure' | 'software' | 'tls')[]
    readonly pem?: string
    readonly publicKey?: string
    readonly curve?:
      | 'brainpoolP256r1'
      | 'brainpoolP384r1'
      | 'brainpoolP512r1'
      | 'ed25519'
      | 'p256'
      | 'p384'
      | 'p521'
      | 'secp192k1'
      | 'secp192r1'
      | 'secp256k1'
    /** The new key's signature over the proof-of-possession statement. */
    readonly possession?: string
    /** A record signed with the new key. It proves possession for instruments that cannot sign arbitrary text. */
    readonly record?: {
      readonly format:
        | 'alfen'
        | 'etalon-1'
        | 'etalon-2'
        | 'fabpki'
        | 'jws'
        | 'mennekes'
        | 'ocmf'
        | 'pcdf'
        | 'signed-meter-value'
        | 'sml'
      readonly message: string
      readonly signature?: string
      readonly counter?: number
      readonly timeMs?: number
      readonly clock?: 'informative' | 'relative' | 'synchronized' | 'unknown'
    }
    readonly validUntilMs?: number
  }): {
    readonly instrument: string
    readonly key: number
    readonly status: string
    readonly endorsementsNeeded: number
  }

  /** Proposes another key for a registered instrument, either for another usage or to succeed a key that is no longer valid. */
  addKey(args: {
    readonly instrument: string
    readonly usages?: readonly ('config' | 'measure' | 'software' | 'tls')[]
    readonly pem?: string
    readonly publicKey?: string
    readonly curve?:
      | 'brainpoolP256r1'
      | 'brainpoolP384r1'
      | 'brainpoolP512r1'
      | 'ed25519'
      | 'p256'
      | 'p384'
      | 'p521'
      | 'secp192k1'
      | 'secp192r1'
      | 'secp256k1'
    /** The new key's signature over the proof-of-possession statement. */
    readonly possession?: string
    /** A record signed with the new key. It proves possession for instruments that cannot sign arbitrary text. */
    readonly record?: {
      readonly format:
        | 'alfen'
        | 'etalon-1'
        | 'etalon-2'
        | 'fabpki'
        | 'jws'
        | 'mennekes'
        | 'ocmf'
        | 'pcdf'
        | 'signed-meter-value'
        | 'sml'
      readonly message: string
      readonly signature?: string
      readonly counter?: number
      readonly timeMs?: number
      readonly clock?: 'informative' | 'relative' | 'synchronized' | 'unknown'
    }
    readonly validUntilMs?: number
  }): {
    readonly instrument: string
    readonly key: number
    readonly status: string
    readonly endorsementsNeeded: number
  }

  /** Endorses a proposed key on behalf of the caller's organization. The key becomes active once it has enough endorsements. An endorsement can attest that the key belongs to the instrument, and since when. */
  endorse(args: {
    readonly instrument: string
    readonly key?: number
    readonly attested?: 'instrument' | 'register'
    readonly sinceMs?: number
  }): {
    readonly instrument: string
    readonly key: number
    readonly status: KeyStatus
    readonly endorsements: number
    readonly endorsementsNeeded: number
  }

  /** Suspends a key or an instrument for a case, as of the block or an earlier time. The case's name defaults to the reason. Only the caller's organization or an NMI can lift a `reserved` suspension. */
  suspend(args: {
    readonly reason: string
    readonly instrument: string
    readonly case?: string
    readonly sinceMs?: number
    readonly reserved?: boolean
    readonly key?: number
  }): {
    readonly instrument: string
    readonly key: number | null
    readonly sinceMs: number
    readonly case: string
  }

  /** Closes one case of a key or an instrument, as of the block or an earlier time. Without `case`, that is the caller's only case, or else the only one that it may close. `remaining` lists those that are still open. */
  resume(args: {
    readonly instrument: string
    readonly reason?: string
    readonly case?: string
    readonly imposedBy?: string
    readonly sinceMs?: number
    readonly key?: number
  }): {
    readonly remaining?: readonly {
      readonly key: number | null
      readonly by: string
      readonly reserved: boolean
      readonly case: string
    }[]
    readonly instrument: string
    readonly key: number | null
    readonly sinceMs: number
    readonly case: string
  }

  /** Replaces an active key with a new one, co-signed by the old key. The new key becomes active and the old one is retired immediately. */
  rotate(args: {
    readonly coSignature: string
    readonly instrument: string
    readonly pem?: string
    readonly publicKey?: string
    readonly curve?:
      | 'brainpoolP256r1'
      | 'brainpoolP384r1'
      | 'brainpoolP512r1'
      | 'ed25519'
      | 'p256'
      | 'p384'
      | 'p521'
      | 'secp192k1'
      | 'secp192r1'
      | 'secp256k1'
    /** The new key's signature over the proof-of-possession statement. */
    readonly possession?: string
    /** A record signed with the new key. It proves possession for instruments that cannot sign arbitrary text. */
    readonly record?: {
      readonly format:
        | 'alfen'
        | 'etalon-1'
        | 'etalon-2'
        | 'fabpki'
        | 'jws'
        | 'mennekes'
        | 'ocmf'
        | 'pcdf'
        | 'signed-meter-value'
        | 'sml'
      readonly message: string
      readonly signature?: string
      readonly counter?: number
      readonly timeMs?: number
      readonly clock?: 'informative' | 'relative' | 'synchronized' | 'unknown'
    }
    readonly validUntilMs?: number
    readonly key?: number
  }): {
    readonly instrument: string
    readonly key: number
    readonly replaces: number
    readonly status: 'active'
  }

  /** Replaces a compromised key on the authority's decision. The old key is revoked and the new one becomes active immediately. */
  emergencyRotate(args: {
    readonly reason: string
    readonly invalidSinceMs: number
    readonly instrument: string
    readonly attested?: 'instrument' | 'register'
    readonly pem?: string
    readonly publicKey?: string
    readonly curve?:
      | 'brainpoolP256r1'
      | 'brainpoolP384r1'
      | 'brainpoolP512r1'
      | 'ed25519'
      | 'p256'
      | 'p384'
      | 'p521'
      | 'secp192k1'
      | 'secp192r1'
      | 'secp256k1'
    /** The new key's signature over the proof-of-possession statement. */
    readonly possession?: string
    /** A record signed with the new key. It proves possession for instruments that cannot sign arbitrary text. */
    readonly record?: {
      readonly format:
        | 'alfen'
        | 'etalon-1'
        | 'etalon-2'
        | 'fabpki'
        | 'jws'
        | 'mennekes'
        | 'ocmf'
        | 'pcdf'
        | 'signed-meter-value'
        | 'sml'
      readonly message: string
      readonly signature?: string
      readonly counter?: number
      readonly timeMs?: number
      readonly clock?: 'informative' | 'relative' | 'synchronized' | 'unknown'
    }
    readonly validUntilMs?: number
    readonly key?: number
  }): {
    readonly instrument: string
    readonly key: number
    readonly replaces: number
    readonly status: 'active'
  }

  /** Revokes a key as of the block time or earlier. A later revocation can only move that time back. */
  revoke(args: {
    readonly reason: string
    readonly invalidSinceMs: number
    readonly instrument: string
    readonly key?: number
  }): {
    readonly instrument: string
    readonly key: number
    readonly status: 'revoked'
    readonly invalidSinceMs: number
  }

  /** Retires a key, whose earlier signatures stay valid. An instrument without keys is removed, by its registrar or an NMI. */
  retire(args: { readonly instrument: string; readonly reason?: string; readonly key?: number }): {
    readonly instrument: string
    readonly key: number
    readonly status: KeyStatus
  }

  /** Records that a seal was broken in a repair or an inspection. The instrument may not measure until the seal is renewed. */
  breakSeal(args: { readonly instrument: string; readonly reason: string; readonly sinceMs?: number }): {
    readonly instrument: string
    readonly seals: readonly string[]
    readonly sinceMs: number
  }

  /** Records the seals of a new verification, as of the block or an earlier time. They replace all previous seals. */
  renewSeal(args: {
    readonly instrument: string
    readonly seals: readonly string[]
    readonly reason?: string
    readonly sinceMs?: number
  }): {
    readonly instrument: string
    readonly seals: readonly string[]
    readonly replaced: readonly string[]
  }

  /** Anchors one signed record from an instrument. Counters must increase. Gaps are reported and replays are refused. */
  anchor(args: {
    readonly format:
      | 'alfen'
      | 'etalon-1'
      | 'etalon-2'
      | 'fabpki'
      | 'jws'
      | 'mennekes'
      | 'ocmf'
      | 'pcdf'
      | 'signed-meter-value'
      | 'sml'
    readonly message: string
    readonly instrument: string
    readonly signature?: string
    readonly counter?: number
    readonly timeMs?: number
    readonly clock?: 'informative' | 'relative' | 'synchronized' | 'unknown'
    readonly key?: number
  }): {
    readonly counter: number
    readonly counterSigned: boolean
    readonly cryptographic: {
      readonly verdict: 'good'
    }
    readonly entry: Digest
    readonly gap: number
    readonly key: number
    readonly legal: {
      readonly status: 'active'
      readonly timeMs: number
      readonly verdict: 'entitled' | 'undecided'
      readonly localMs?: number
      readonly knownAtHeight: number
    }
    readonly previous: number | null
    readonly quality: {
      readonly clock: string
      readonly findings: readonly (
        | 'begin-missing'
        | 'clock-changed'
        | 'clock-not-synchronized'
        | 'counter-gap'
        | 'counter-not-new'
        | 'counter-not-signed'
        | 'end-missing'
        | 'meter-not-good'
        | 'partly-unreadable'
        | 'quantity-unreadable'
        | 'register-changed'
        | 'serial-differs'
        | 'serial-missing'
        | 'signature-not-der'
        | 'time-backwards'
        | 'time-in-future'
        | 'time-not-signed'
        | 'unit-unknown'
        | 'value-decreasing'
        | 'verification-expired'
        | 'version-unknown'
        | 'weak-curve'
        | 'zone-not-signed'
      )[]
      readonly timeMs: number | null
    }
    readonly quantity: Json
    readonly readings: {
      readonly count: number
      readonly first: Json
      readonly last: Json
    }
  }

  /** Anchors a batch of records signed with one key, using their RFC 6962 tree root and counter range. */
  anchorBatch(args: {
    readonly instrument: string
    readonly root: string
    readonly count: number
    readonly firstCounter: number
    readonly lastCounter: number
    readonly key?: number
    readonly stream?: 'ocmf-F' | 'ocmf-T' | 'record'
    readonly signature?: string
  }): {
    readonly previous: number | null
    readonly key: number
    readonly stream: 'ocmf-F' | 'ocmf-T' | 'record'
    readonly counterSigned: boolean
    readonly gap: number
    readonly missing: number
    readonly instrument: string
    readonly root: string
    readonly count: number
    readonly firstCounter: number
    readonly lastCounter: number
    readonly entry: Digest
  }

  /** Anchors records from any instruments by their RFC 6962 tree root. Checks neither signatures nor counters. */
  anchorRecords(args: { readonly root: string; readonly count: number }): {
    readonly entry: Digest
    readonly root: string
    readonly count: number
  }

  /** Opens the calling organization's next archive, and ends its current one. `archive` is the new number. */
  openArchive(args: { readonly archive: number; readonly id: string }): {
    readonly archive: number
  }

  /** Adds the next closing to the current archive with this `id`. `previous` is the previous closing's root, or zeros. */
  closeArchive(args: {
    readonly id: string
    readonly closing: number
    readonly previous: string
    readonly root: string
  }): {
    readonly archive: number
    readonly closing: number
    readonly digest: Digest
  }

  /** Sets an instrument's verification period. From its start, a running period overrides all periods set earlier. One that has ended overrides none that start later. */
  setVerification(args: {
    readonly instrument: string
    readonly untilMs: number
    readonly sinceMs?: number
    readonly reason?: string
  }): {
    readonly instrument: string
    readonly sinceMs: number
    readonly untilMs: number
  }

  /** Transfers an instrument to another operator, as of the block. The caller must be an NMI, its operator, or if it has no keys, its registrar. */
  transfer(args: { readonly instrument: string; readonly operator: string; readonly reason?: string }): {
    readonly sinceMs: number
    readonly from: string
    readonly to: string
    readonly instrument: string
  }

  /** Records that `successor` replaced an instrument at a given time, and retires the old one's keys just after that. The caller must operate both. */
  exchange(args: {
    readonly instrument: string
    readonly successor: string
    readonly sinceMs: number
    readonly reason?: string
  }): {
    readonly instrument: string
    readonly successor: string
    readonly sinceMs: number
  }

  /** Corrects an instrument's serial number for all its records. The history keeps the previous one. */
  correctSerial(args: { readonly instrument: string; readonly serial: string; readonly reason: string }): {
    readonly serial: string
    readonly previousSerial: string | null
    readonly instrument: string
  }

  /** Corrects when a key came into use, in the calling organization's endorsement. The latest time among all endorsements applies. */
  correctEndorsement(args: {
    readonly instrument: string
    readonly sinceMs: number
    readonly reason: string
    readonly key?: number
  }): {
    readonly sinceMs: number
    readonly previousSinceMs: number
    readonly activeSinceMs: number | null
    readonly instrument: string
    readonly key: number
  }

  /** Enters an instrument without keys under the caller's prefix, as in `office::4711`. Repeating it replaces all values, which records a move, a sale or a removal. */
  enter(args: {
    readonly instrument: string
    readonly type: string
    readonly serial?: string
    readonly make?: string
    readonly approval?: string
    readonly place?: string
    readonly pump?: string
    readonly holder?: string
    readonly public?: boolean
    readonly removed?: boolean
    readonly reason?: string
  }): {
    readonly instrument: string
    readonly change: 'amended' | 'entered' | 'removed'
  }

  /** Records a verification until `untilMs`, or a rejection with the deadline `dueMs`. If only the day is known, `sinceMs` and `latestMs` are its first and last moment. A day's rejection outranks its pass, unless that has a higher `order`. Passing a spot check or a complaint is recorded, but changes no status. */
  inspect(args: {
    readonly passed: boolean
    readonly instrument: string
    readonly untilMs?: number
    readonly errorPpm?: number
    readonly certificate?: string
    readonly kind?: 'after-repair' | 'complaint' | 'initial' | 'periodic' | 'spot-check'
    readonly sinceMs?: number
    readonly latestMs?: number
    readonly order?: number
    readonly dueMs?: number
    readonly seals?: readonly string[]
    readonly reason?: string
  }): {
    readonly instrument: string
    readonly entry: number
    readonly status: LegalStatus
    readonly untilMs: number | null
  }

  /** Records a repair under a licence that was valid on its date. The instrument may be used until the licence's deadline for its verification, or until `dueMs` if an authority gives one, unless its period had ended before its rejection. A repairer must send its own report within 14 days. It lifts no suspension. */
  repair(args: {
    readonly repairer: string
    readonly instrument: string
    readonly sinceMs?: number
    readonly latestMs?: number
    readonly order?: number
    readonly dueMs?: number
    readonly seals?: readonly string[]
    readonly reason?: string
  }): {
    readonly instrument: string
    readonly entry: number
    readonly status: LegalStatus
    readonly untilMs: number | null
  }

  /** Withdraws an entry by its position in the history: an authority's own inspection, repair, period or seal entry, or a repairer's report, which the licence's issuer or an NMI may withdraw too. It stays visible, but no longer counts at any time. */
  withdrawEntry(args: { readonly instrument: string; readonly entry: number; readonly reason: string }): {
    readonly instrument: string
    readonly entry: number
    readonly status: LegalStatus
    readonly untilMs: number | null
  }

  /** Licenses a repairer, such as `office::R-17`, for some instrument types. For each type, the term that starts last applies. Only `organization` may report the repairs itself. */
  license(args: {
    readonly repairer: string
    readonly kinds: readonly string[]
    readonly untilMs: number
    readonly sinceMs?: number
    readonly organization?: string
    readonly verifyWithinMs?: number
    readonly reason?: string
  }): {
    readonly repairer: string
    readonly sinceMs: number
    readonly untilMs: number
    readonly kindsNow: readonly string[]
  }

  /** Ends all terms of a repairer's licence, as of the block or another time. Recorded repairs still count. */
  revokeLicence(args: { readonly repairer: string; readonly reason: string; readonly sinceMs?: number }): {
    readonly repairer: string
    readonly sinceMs: number
    readonly untilMs: number
    readonly kindsNow: readonly string[]
  }
}

/** Queries of the contract `pki`. */
export interface PkiQueries {
  /** An instrument with its history and its keys, their status and last counters. */
  instrument(args: { readonly instrument: string }): {
    readonly keys: readonly {
      readonly status: KeyStatus
      readonly counters: CountersRecord
      /** Keys are numbered from 1 in the order they were proposed. Numbers are never reused. */
      readonly number: number
      readonly algorithm: 'ecdsa' | 'ed25519'
      readonly curve:
        | 'brainpoolP256r1'
        | 'brainpoolP384r1'
        | 'brainpoolP512r1'
        | 'ed25519'
        | 'p256'
        | 'p384'
        | 'p521'
        | 'secp192k1'
        | 'secp192r1'
        | 'secp256k1'
      /** Uncompressed point, or the 32 bytes of an Ed25519 key, in hexadecimal. */
      readonly key: string
      readonly usages: readonly ('config' | 'measure' | 'software' | 'tls')[]
      /** When the key expires, or `null` if it never does. */
      readonly validUntilMs: number | null
      /** Number of the key that this key replaced by rotation, or `null` if it was proposed as a new key. */
      readonly replaces: number | null
      readonly possession: 'instrument' | 'none' | 'proof' | 'record' | 'register'
    }[]
    readonly status: KeyStatus
    readonly key: number | null
    readonly lastCounter: number | null
    readonly instrument: string
    readonly type: string
    /** Id of the type approval under which it was proposed, or `null` if there is none. */
    readonly approval: string | null
    /** The serial number that the instrument's signed records contain, or `null` if none is registered. */
    readonly serial: string | null
    /** The organization that proposed the instrument. Empty for an instrument without keys. */
    readonly organization: string
    /** The organization that operates the instrument, and may anchor records whose counter is not signed. Empty for an instrument without keys, until it is transferred to a member. */
    readonly operator: string
    /** Its current seal numbers. */
    readonly seals: readonly string[]
    /** Events in block order, apart from derived ones, which may come before other derived ones of a later date. */
    readonly history: readonly HistoryEntry[]
    /** Present only for an instrument without keys. */
    readonly registration?: Registration
  }

  /** Instruments sorted by id, with their status. `after` is the last id of the previous page. */
  instruments(args: { readonly limit?: number; readonly after?: string }): readonly {
    readonly instrument: string
    readonly type: string
    readonly organization: string
    readonly operator: string
    readonly keys: number
    readonly status: KeyStatus
  }[]

  /** The instrument that owns a public key, given in any supported form. */
  keyOwner(args: {
    readonly publicKey: string
    readonly curve?:
      | 'brainpoolP256r1'
      | 'brainpoolP384r1'
      | 'brainpoolP512r1'
      | 'ed25519'
      | 'p256'
      | 'p384'
      | 'p521'
      | 'secp192k1'
      | 'secp192r1'
      | 'secp256k1'
  }): {
    readonly instrument: string
    readonly key: number
    readonly curve:
      | 'brainpoolP256r1'
      | 'brainpoolP384r1'
      | 'brainpoolP512r1'
      | 'ed25519'
      | 'p256'
      | 'p384'
      | 'p521'
      | 'rsa'
      | 'secp192k1'
      | 'secp192r1'
      | 'secp256k1'
    readonly status: KeyStatus
  }

  /** A type approval. */
  typeApproval(args: { readonly approval: string }): ApprovalRecord

  /** Whether a key was entitled to sign at a given time, as known now or at a given height. */
  statusAt(args: {
    readonly instrument: string
    readonly timeMs: number
    readonly key?: number
    readonly knownAtHeight?: number
  }): {
    readonly instrument: string
    readonly key: number
    readonly usages: readonly ('config' | 'measure' | 'software' | 'tls')[]
    readonly timeMs: number
    readonly status: KeyStatus
    readonly entitled: boolean
  }

  /** Verifies a signed record. Returns separate cryptographic, legal and quality verdicts. */
  verify(args: {
    readonly message: string
    readonly instrument: string
    readonly format?:
      | 'alfen'
      | 'etalon-1'
      | 'etalon-2'
      | 'fabpki'
      | 'jws'
      | 'mennekes'
      | 'ocmf'
      | 'pcdf'
      | 'signed-meter-value'
      | 'sml'
    readonly knownAtHeight?: number
    readonly signature?: string
    readonly counter?: number
    readonly timeMs?: number
    readonly clock?: 'informative' | 'relative' | 'synchronized' | 'unknown'
    readonly key?: number
  }): {
    readonly instrument: string
    readonly key: number
    readonly cryptographic: {
      readonly verdict: CryptographicVerdict
    }
    readonly legal: {
      /** Set if the status is `seal-broken` because an authority had rejected the instrument. */
      readonly rejected?: true
      /** `undecided` if the evidence is inconclusive, for example for a local time whose zone is not signed. */
      readonly verdict: 'entitled' | 'not-entitled' | 'undecided'
      readonly status: KeyStatus
      readonly usages: readonly ('config' | 'measure' | 'software' | 'tls')[]
      /** The time at which the key is evaluated, or `null` if its current status is used. */
      readonly timeMs: number | null
      /** The height up to which events were considered, or `null` if the whole known history was. */
      readonly knownAtHeight: number | null
      readonly invalidSinceMs: number | null
    }
    readonly quality: {
      readonly time: 'not-stated' | 'signed' | 'stated-not-signed'
      readonly counter: string
      readonly counterSigned: boolean
      readonly lastCounter: number | null
      readonly clock: string
      readonly timeMs: number | null
      readonly findings: readonly (
        | 'begin-missing'
        | 'clock-changed'
        | 'clock-not-synchronized'
        | 'counter-gap'
        | 'counter-not-new'
        | 'counter-not-signed'
        | 'end-missing'
        | 'meter-not-good'
        | 'partly-unreadable'
        | 'quantity-unreadable'
        | 'register-changed'
        | 'serial-differs'
        | 'serial-missing'
        | 'signature-not-der'
        | 'time-backwards'
        | 'time-in-future'
        | 'time-not-signed'
        | 'unit-unknown'
        | 'value-decreasing'
        | 'verification-expired'
        | 'version-unknown'
        | 'weak-curve'
        | 'zone-not-signed'
      )[]
    }
    readonly quantity: Json
    readonly readings: {
      readonly count: number
      readonly first: Json
      readonly last: Json
    }
  }

  /** The transaction in which an organization anchored a root with `anchorRecords`, or null if there is none. */
  anchoredRoot(args: { readonly organization: string; readonly root: string }):
    | (Moment & {
        readonly transaction: Digest
        readonly count: number
      })
    | null

  /** The records of several instruments in the given order, with null for unregistered ones. The list stops at the first record that does not fit in the response. */
  lookUp(args: { readonly instruments: readonly string[] }): readonly (InstrumentRecord | null)[]

  /** Instrument records after the id `after`, in ascending order, as many as fit in one response. An empty list marks the end. */
  directory(args: { readonly after?: string }): readonly InstrumentRecord[]

  /** Instruments with exactly this serial number, in the format of the `instruments` query. */
  bySerial(args: { readonly serial: string; readonly limit?: number; readonly after?: string }): readonly {
    readonly instrument: string
    readonly type: string
    readonly organization: string
    readonly operator: string
    readonly keys: number
    readonly status: KeyStatus
  }[]

  /** Each organization's current archive with its latest closing, starting after the name `after`. */
  archives(args: { readonly after?: string; readonly limit?: number }): readonly ArchiveRecord[]

  /** An organization's archive by number, even if it has ended, or null if there is none. */
  archive(args: { readonly organization: string; readonly archive: number }): ArchiveRecord | null

  /** The instruments that name a type approval, sorted by id. Pass `next` as `after` until it is null, even if a page is empty. Summed over all pages, `withoutApproval` counts the instruments of the same type and manufacturer that name no approval. */
  byApproval(args: { readonly approval: string; readonly limit?: number; readonly after?: string }): {
    readonly instruments: readonly {
      readonly instrument: string
      readonly serial: string | null
      readonly operator: string
      readonly status: KeyStatus
      readonly verifiedUntilMs: number | null
    }[]
    readonly withoutApproval: number
    readonly next: string | null
  }

  /** An instrument's legal status at a given time, as known now or at a given height. */
  legalStatus(args: { readonly instrument: string; readonly timeMs: number; readonly knownAtHeight?: number }): {
    readonly condition: Condition
    /** When the condition began, or `null` if it is `unknown`. */
    readonly sinceMs: number | null
    /** When the verification, or the use after a repair, ends or ended (exclusive). `null` if no end is known. */
    readonly untilMs: number | null
    /** The deadline for repairing a rejected instrument, or for verifying a repaired one. */
    readonly dueMs: number | null
    readonly status: LegalStatus
    readonly instrument: string
    readonly timeMs: number
  }

  /** Instruments with their legal status at `timeMs`, sorted by id. `onlyDue` selects those that need a repair or a verification by `dueByMs`, and `search` a part of the id or serial number. Pass `next` as `after` until it is null, and sum up the pages. `counts` and `due` ignore `statuses` and `onlyDue`. With a `limit`, the scan ends at that many rows, unless `countAll` is set. */
  register(args: {
    readonly timeMs: number
    readonly statuses?: readonly (
      | 'expired'
      | 'rejected'
      | 'removed'
      | 'repaired'
      | 'seal-broken'
      | 'suspended'
      | 'unknown'
      | 'verified'
    )[]
    readonly dueByMs?: number
    readonly onlyDue?: boolean
    readonly limit?: number
    readonly countAll?: boolean
    readonly after?: string
    readonly registrar?: string
    readonly place?: string
    readonly pump?: string
    readonly type?: string
    readonly approval?: string
    readonly search?: string
    readonly holder?: string
    readonly operator?: string
  }): {
    readonly instruments: readonly RegisterRow[]
    readonly counts: StatusCounts
    readonly due: number
    readonly next: string | null
  }

  /** Counts the inspections dated from `fromMs` until before `toMs` by instrument type, kind and result, and the instruments by type and legal status at the end of that period. `by` selects the inspecting organization. Instruments without any entry by then are left out. Pass `next` as `after` until it is null, and sum up the pages. */
  report(args: {
    readonly fromMs: number
    readonly toMs: number
    readonly after?: string
    readonly registrar?: string
    readonly place?: string
    readonly pump?: string
    readonly type?: string
    readonly approval?: string
    readonly search?: string
    readonly holder?: string
    readonly operator?: string
    readonly by?: string
  }): ReportPage

  /** A repairer's licence with all its terms. */
  licence(args: { readonly repairer: string }): LicenceRecord

  /** Repairers sorted by id, with the instrument types that they may repair at `timeMs`. */
  licences(args: { readonly timeMs: number; readonly limit?: number; readonly after?: string }): readonly {
    readonly repairer: string
    readonly issuer: string
    readonly kinds: readonly string[]
  }[]
}

/** Methods of the contract `privacy`. */
export interface PrivacyMethods {
  /** Registers a public Paillier key with the proof that a sum has only one valid opening. */
  registerKey(args: {
    readonly key: string
    readonly n: string
    readonly roots: readonly string[]
    readonly g?: string
    readonly nSquared?: string
  }):
    | {
        readonly key: string
        readonly outcome: 'rejected'
        readonly modulusHash: Digest
      }
    | {
        readonly key: string
        readonly outcome: 'registered'
        readonly modulusHash: Digest
      }

  /** Creates a cohort: a sum with its key, minimum number of contributions, and unit. */
  createCohort(args: {
    readonly cohort: string
    readonly key: string
    readonly minimum: number
    readonly valueMax: number
    readonly unit: string
  }): {
    readonly cohort: string
    readonly minimum: number
    readonly unit: string
  }

  /** Adds an encrypted value signed by the meter. */
  contribute(args: {
    readonly cohort: string
    readonly meter: string
    readonly ciphertext: string
    readonly signature: string
  }): {
    readonly cohort: string
    readonly contributions: number
    readonly entry: Digest
  }

  /** Closes a cohort with enough contributions. The product of its ciphertexts is final. */
  closeCohort(args: { readonly cohort: string }): {
    readonly cohort: string
    readonly contributions: number
    readonly product: string
  }

  /** Publishes the sum of a closed cohort with the randomness that proves it. */
  openCohort(args: { readonly cohort: string; readonly sum: string; readonly randomness: string }):
    | {
        readonly cohort: string
        readonly sum: string
        readonly unit: string
        readonly contributions: number
        readonly outcome: 'rejected'
      }
    | {
        readonly producer: Producer
        readonly cohort: string
        readonly sum: string
        readonly unit: string
        readonly contributions: number
        readonly outcome: 'opened'
      }

  /** Registers the caller's X25519 key, which encrypts the keys of confidential documents. It replaces the previous one. */
  registerRecipient(args: { readonly publicKey: string }): {
    readonly organization: string
    readonly member: string
    readonly version: number
  }

  /** Commits to a confidential document: hash of the ciphertext, Merkle root of its salted fields, and recipients. */
  publish(args: {
    readonly document: string
    readonly ciphertextHash: string
    readonly root: string
    readonly fields: number
    readonly recipients: readonly {
      readonly organization: string
      readonly member: string
      readonly version: number
    }[]
    readonly ciphertext?: string
  }): {
    readonly document: string
    readonly entry: Digest
    readonly onLedger: boolean
  }

  /** States that the caller has destroyed its key to a document. The document is erased once all holders have done so. */
  destroyKey(args: { readonly document: string }): {
    readonly document: string
    readonly destroyed: number
    readonly holders: number
    readonly erased: boolean
  }
}

/** Queries of the contract `privacy`. */
export interface PrivacyQueries {
  /** A public Paillier key. */
  key(args: { readonly key: string }): PaillierKeyRecord

  /** Public Paillier keys sorted by name. */
  keys(args: { readonly limit?: number; readonly after?: string }): readonly PaillierKeyRecord[]

  /** A cohort: its size, the product of its ciphertexts, and its sum if published. */
  cohort(args: { readonly cohort: string }): CohortRecord

  /** Cohorts sorted by name. */
  cohorts(args: { readonly limit?: number; readonly after?: string }): readonly CohortRecord[]

  /** A meter's contribution to a cohort with its ciphertext hash, or null. */
  contribution(args: { readonly cohort: string; readonly meter: string }): ContributionRecord | null

  /** A member's encryption key. */
  recipient(args: { readonly organization: string; readonly member: string }): RecipientRecord

  /** The public data of a confidential document, and whether it is erased. */
  document(args: { readonly document: string }): {
    readonly erased: boolean
    readonly document: string
    readonly organization: string
    readonly member: string
    /** SHA-256 of the ciphertext. */
    readonly ciphertextHash: string
    /** Root of the Merkle tree (RFC 6962) over the salted fields, and the number of fields. */
    readonly root: string
    readonly fields: number
    readonly recipients: readonly (Holder & {
      readonly version: number
    })[]
    readonly published: Moment
    /** Holders that have declared their keys destroyed. */
    readonly destroyed: readonly (Holder & Moment)[]
  }

  /** Confidential documents sorted by name. */
  documents(args: { readonly limit?: number; readonly after?: string }): readonly {
    readonly erased: boolean
    readonly document: string
    readonly organization: string
    readonly member: string
    /** SHA-256 of the ciphertext. */
    readonly ciphertextHash: string
    /** Root of the Merkle tree (RFC 6962) over the salted fields, and the number of fields. */
    readonly root: string
    readonly fields: number
    readonly recipients: readonly (Holder & {
      readonly version: number
    })[]
    readonly published: Moment
    /** Holders that have declared their keys destroyed. */
    readonly destroyed: readonly (Holder & Moment)[]
  }[]
}
