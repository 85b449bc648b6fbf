import { type CryptoSuite, defaultSuite } from '../base/crypto/index.ts'
import { OwnReceipts } from './calls/own-receipts.ts'
import { Submissions } from './calls/submissions.ts'
import type { ClientOptions } from './client-options.ts'
import { LightClient } from './light-client.ts'
import { Blocks } from './reads/blocks.ts'
import { Queries } from './reads/queries.ts'
import { QuorumReads } from './reads/quorum-read.ts'
import { Requests } from './transport/requests.ts'

/** What a client's methods delegate to. */
export interface ClientParts {
  readonly options: ClientOptions
  readonly suite: CryptoSuite
  readonly light: LightClient
  readonly requests: Requests
  readonly blocks: Blocks
  readonly submissions: Submissions
  readonly ownReceipts: OwnReceipts
  readonly quorum: QuorumReads
  readonly queries: Queries
}

export function createParts(options: ClientOptions): ClientParts {
  const suite = options.suite ?? defaultSuite
  const light = new LightClient(options.genesis, suite, options.genesisHash)
  const requests = new Requests(options, light, suite.sha256)
  const blocks = new Blocks(requests, light, suite.sha256)
  return {
    options,
    suite,
    light,
    requests,
    blocks,
    submissions: new Submissions(requests, blocks, light, options.token !== undefined),
    ownReceipts: new OwnReceipts(light),
    quorum: new QuorumReads(requests, light, suite.sha256),
    queries: new Queries(requests, options.onUnconfirmed),
  }
}
