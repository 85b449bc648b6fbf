import { assert } from '../../../base/assert.ts'
import { fromUtf8, toBase64, toHex } from '../../../base/bytes.ts'
import { nativeSuite } from '../../../base/crypto/native.ts'
import { EtalonError } from '../../../base/errors.ts'
import { encodeCanonical } from '../../../contracts/engine/canonical.ts'
import type { Json, StateView } from '../../../contracts/engine/contract.ts'
import { parametersHash } from '../../../contracts/engine/settings.ts'
import { contractVersions, GOVERNANCE, isInForce } from '../../../contracts/governance/model.ts'
import { canRun } from '../../../contracts/measuring/index.ts'
import {
  calibrationAt,
  calibrationFor,
  fileContent,
  mergedParameters,
  profileOf,
  programKind,
  type SoftwareRecord,
  softwareVersions,
  systems,
  unretiredValueProblem,
  versionProblem,
} from '../../../contracts/measuring/model.ts'
import { attestationStatement } from '../../../metrology/rules/attestation.ts'
import type {
  AttestationAnswer,
  AttestationOptions,
  AttestationRequest,
  Attester,
  AttesterModules,
  CreateAttester,
} from '../../../node/api/index.ts'
import { ProblemError } from '../../../node/api/index.ts'
import type { Signer } from '../../../protocol/ports.ts'
import type { ViewId } from '../../../protocol/types/index.ts'
import type { ReplicaContext } from '../../../replica/index.ts'
import type { Computed } from '../../../sealed/contracts/measuring/algorithms/algorithm.ts'
import { ProcessPool } from './process-pool.ts'
import { canRunPrograms, type Program } from './program-process.ts'

const finalState = (ledger: AttesterModules['ledger'], contract: string): StateView => ({
  get(key) {
    const value = ledger.get(`${contract}/${key}`)
    return value && JSON.parse(fromUtf8(value) ?? 'null')
  },
})

/**
 * Runs approved programs for the operators of measuring systems, and signs the results. It stores and logs no raw data.
 */
class AttestationService implements Attester {
  readonly #context: ReplicaContext
  readonly #modules: AttesterModules
  readonly #pool: ProcessPool
  readonly #timeMsMax: number
  readonly #whyOff: string | undefined
  /** The `measuring` contract's state as of the newest block written to the ledger. */
  readonly #state: StateView

  constructor(options: AttestationOptions, context: ReplicaContext, modules: AttesterModules) {
    const { enabled, processes, ...limits } = options
    this.#context = context
    this.#modules = modules
    this.#pool = new ProcessPool(processes, limits)
    this.#timeMsMax = limits.timeMsMax
    if (!enabled) this.#whyOff = 'its operator has turned attestation off'
    else if (!canRunPrograms()) this.#whyOff = 'it runs inside a bundled application, which cannot run programs'
    this.#state = finalState(modules.ledger, 'measuring')
  }

  status(): ReturnType<Attester['status']> {
    return { enabled: this.#whyOff === undefined, waiting: this.#pool.waiting, timeMsMax: this.#timeMsMax }
  }

  admit(organization: string, bytes: number): () => void {
    this.#voter()
    try {
      return this.#pool.admit(organization, bytes)
    } catch (error) {
      this.#modules.counters.add('attestations.busy')
      throw error
    }
  }

  async attest(request: AttestationRequest): Promise<AttestationAnswer> {
    const { system, version, counter, inputHash } = request
    const { record, parameters } = this.#versionFor(request)
    const result = await this.#compute(request, record, parameters)
    // Look up the view and the signing key now, because the view may have changed during the run.
    const { view, signer } = this.#voter()
    const about = { view, codeHash: record.codeHash, parametersHash: parametersHash(nativeSuite, parameters), result }
    const network = toHex(this.#context.networkId)
    const signature = signer.sign(attestationStatement({ ...about, network, system, version, counter, inputHash }))
    this.#modules.counters.add('attestations.signed')
    return { ...about, replica: this.#context.self, signature: toBase64(signature) }
  }

  close(): void {
    this.#pool.close()
  }

  #voter(): { readonly view: ViewId; readonly signer: Signer } {
    const { self, views } = this.#context
    const { view, members } = views.current
    const key = members.get(self)?.info.consensusKey
    const signer = key === undefined ? undefined : this.#modules.keys.signer(key)
    if (this.#whyOff === undefined && signer !== undefined) return { view: view.id, signer }
    const why = this.#whyOff ?? `it has no voting key in view ${view.id}`
    throw new ProblemError('measure/not-attesting', `replica ${self} does not attest: ${why}`)
  }

  /**
   * Checks, as the contract would, that the caller may run this program. Returns its record, and its parameters merged
   * with the device's calibration values.
   */
  #versionFor(request: AttestationRequest): { record: SoftwareRecord; parameters: Json } {
    const { organization, system, version, counter } = request
    const refusal = (code: string, detail: string): ProblemError => ProblemError.reported({ code, detail })
    const found = systems.get(this.#state, system)
    if (found === undefined) throw refusal('measuring/unknown-system', `there is no measuring system ${system}`)
    if (found.operator !== organization) throw refusal('measuring/not-operator', `${found.operator} operates ${system}`)
    if (found.retired !== null) throw refusal('measuring/retired', found.retired.reason)
    const record = softwareVersions.get(this.#state, [found.software, version])
    const nextHeight = this.#modules.ledger.tip().header.height + 1
    const problem = versionProblem(record, nextHeight, (it) => canRun(this.#state, it))
    if (record === undefined || problem !== undefined)
      throw new ProblemError('measure/not-in-force', `${found.software} ${version} is not in force: ${problem}`)
    if (programKind(record) === undefined) throw refusal('measuring/other-method', `${version} is not a program`)
    const switches = contractVersions.get(finalState(this.#modules.ledger, GOVERNANCE), 'measuring') ?? []
    const runs = (least: string): boolean =>
      isInForce({ genesis: this.#context.genesis, switches, height: nextHeight }, 'measuring', least)
    const ignored = runs('1.5.0') ? unretiredValueProblem(this.#state, found, record, nextHeight) : undefined
    if (ignored !== undefined) throw refusal('measuring/not-calibrated', ignored)
    const calibration = runs('1.4.0')
      ? calibrationAt(this.#state, found, record, counter)
      : calibrationFor(this.#state, found, record)
    if (calibration !== null && 'problem' in calibration) throw refusal('measuring/not-calibrated', calibration.problem)
    return { record, parameters: mergedParameters(record.parameters, calibration?.values) as Json }
  }

  async #compute(request: AttestationRequest, record: SoftwareRecord, parameters: Json): Promise<Computed> {
    const { organization, system, version, rawData, signal } = request
    const { counters, logger } = this.#modules
    const input = { rawData, parameters: encodeCanonical(parameters), surroundings: 'usual' } as const
    const run = await this.#pool
      .run(organization, signal, (process) => process.run(this.#programOf(record), input))
      .catch((error: unknown) => {
        if (!(error instanceof EtalonError)) throw error
        counters.add('attestations.failed')
        logger.error({ problem: error.message }, 'a measuring program could not be started')
        throw new ProblemError('measure/not-attesting', error.message)
      })
    if ('result' in run) return run.result
    if ('rejected' in run) {
      counters.add('attestations.rejected')
      throw ProblemError.reported({ code: 'measuring/bad-input', detail: run.rejected })
    }
    counters.add('attestations.failed')
    // Log the reason only if the process was killed, since that text is ours. Any other message comes from the program,
    // and could contain raw data.
    const problem = run.memoryBytes === undefined ? run.failed : 'it trapped, or its output was malformed'
    logger.warn({ organization, system, version, problem }, 'a measuring program failed')
    throw new ProblemError('measure/program-failed', `the program failed: ${run.failed}`)
  }

  #programOf(record: SoftwareRecord): Program {
    const { organization, codeHash: hash } = record
    const kind = programKind(record)
    assert(kind !== undefined, 'only a program is attested')
    const file = (): Uint8Array => {
      const content = fileContent(this.#state, organization, hash)
      assert(content !== undefined && toHex(this.#context.sha256(content)) === hash, 'a kept file matches its hash')
      return content
    }
    return { hash, kind, profile: profileOf(record), file }
  }
}

export const createAttester: CreateAttester = (...args) => new AttestationService(...args)
