import { EtalonError } from '../../base/errors.js'
import type { QueryArgs, QueryResult } from '../../client/calls/typed.js'
import { EtalonClient, type ReadOptions } from '../../client/index.js'
import { say } from '../output.js'

/**
 * The client that commands use for reading. It has f + 1 replicas confirm each query. If too few do, it tells the user
 * once, and from then on accepts one replica's response, except for fresh reads.
 */
export class ConfirmingClient extends EtalonClient {
  #isUnconfirmed = false

  override async query<const C extends string, const Q extends string>(
    contract: C,
    query: Q,
    args: QueryArgs<C, Q>,
    options: ReadOptions = {},
  ): Promise<QueryResult<C, Q>> {
    if (this.#isUnconfirmed || options.fresh) return super.query(contract, query, args, options)
    try {
      return (await this.confirmedQuery(contract, query, args, options)).value
    } catch (error) {
      if (!(error instanceof EtalonError && error.code === 'client/no-quorum')) throw error
      const value = await super.query(contract, query, args, options)
      this.#isUnconfirmed = true
      say(`as reported by one replica, without proof: ${error.message}`)
      return value
    }
  }
}
