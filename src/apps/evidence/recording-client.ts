import { LightClient } from '../../client/light-client.ts'
import type { Digest, Finality, FinalityCertificate, Height, SealedHeader } from '../../protocol/types/index.ts'

/**
 * A light client that records the headers it accepts. Every proof that a block is final goes through `headerProblem`,
 * so these are the blocks that a verdict depends on. The headers in view links are not recorded.
 */
export class RecordingClient extends LightClient {
  readonly headers = new Map<Digest, Height>()

  override headerProblem(sealed: SealedHeader, proof: Finality | FinalityCertificate): string | undefined {
    const problem = super.headerProblem(sealed, proof)
    if (problem === undefined) this.headers.set(sealed.hash, sealed.header.height)
    return problem
  }
}
