import { Attesters } from '../apps/measuring/client/attestation.ts'
import {
  type AttestedMeasurement,
  type MeasureOptions,
  measureProgram,
  type ProgramMeasurement,
} from '../apps/measuring/client/measure-program.ts'
import type { CallOptions } from '../client/calls/call-options.ts'
import type { ContractCalls } from '../client/calls/contract-handle.ts'
import { CoreClient } from '../client/client.ts'
import { type LogHandle, logHandle } from '../client/log/log-handle.ts'

/**
 * A client that submits transactions and reads data through any replica. If a replica times out, the client sends the
 * same bytes to the next one.
 *
 * Receipts, blocks and state are verified against the genesis. Queries require f + 1 matching answers, unless the
 * client has a token or fewer addresses. `status` trusts a single replica.
 * @example
 * const identity = readMemberKey(await readFile('alice.key.json', 'utf8'))
 * const client = new EtalonClient({ genesis, urls: ['http://127.0.0.1:8080'], identity })
 * const receipt = await client.submit('logbook', 'record', { category: 'test', subject: 'scale-1', payload: 'ok' })
 * if (receipt.status === 'refused') console.error(receipt.code, receipt.detail)
 */
export class EtalonClient extends CoreClient {
  readonly #attesters = new Attesters(this)

  /**
   * Returns a handle that submits commands to a log, and fetches the replies of its services.
   * @param log the result of `defineLog`, or the log's name
   * @param defaults default options for every command
   * @example
   * const reply = await client.log(orders).invoke(new TextEncoder().encode('one pizza'))
   */
  log(log: ContractCalls | string, defaults: CallOptions = {}): LogHandle {
    return logHandle(CoreClient.partsOf(this), log, defaults)
  }

  /**
   * Asks voters to run a measuring program on raw data, and records the result they attest. The raw data stays off the
   * ledger. It is sent, in the order of `urls`, to as many voters as must sign: f + 1, or more if the setting
   * `attestersMin` is higher. Another voter is asked only if one of those fails, disagrees or holds up the result. If
   * possible, one of the voters belongs to neither the operator nor the software's manufacturer.
   * @throws EtalonError `measuring/bad-input` if the program rejects the raw data, `measuring/not-calibrated`,
   *   `measure/too-few-attesters`, and the errors of `submit`
   * @example
   * const { receipt, salt } = await client.measure({ system: 'flat-7', version: '1.0.0', rawData })
   */
  async measure(measurement: ProgramMeasurement, options: MeasureOptions = {}): Promise<AttestedMeasurement> {
    return await measureProgram(this, this.#attesters, measurement, options)
  }
}
