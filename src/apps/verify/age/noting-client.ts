import { LightClient } from '../../../client/light-client.js'
import type { Digest, Finality, FinalityCertificate, Height, SealedHeader } from '../../../protocol/types/index.js'

/** Notes the headers that it accepts. Every proof passes this check, so these are the ones on which a verdict rests. */
export class NotingClient extends LightClient {
  readonly headers = new Map<Digest, Height>()

  override headerProblem(sealed: SealedHeader, proof: Finality | FinalityCertificate): string | undefined {
    const problem = super.headerProblem(sealed, proof)
    if (problem === undefined) this.headers.set(sealed.hash, sealed.header.height)
    return problem
  }
}
