import { randomBytes } from 'node:crypto'
import { AsnConvert, OctetString } from '@peculiar/asn1-schema'
import { MessageImprint, PKIStatus, PKIStatusInfo, TimeStampReq } from '@peculiar/asn1-tsp'
import { AlgorithmIdentifier } from '@peculiar/asn1-x509'
import { EtalonError, usage } from '../../base/errors.ts'
import { errorMessage } from '../../base/thrown.ts'
import { timeText } from '../../base/time-text.ts'
import { bytesOf, membersOf, parse } from '../x509/index.ts'
import { HASH_IDS, type HashName } from './age/hash-tree.ts'
import { CLOCK_SKEW_MS_MAX } from './age/record-age.ts'
import { damageOf, openToken, readToken } from './age/token.ts'
import { download } from './download.ts'
import type { Embedder } from './embed.ts'
import type { StoredStamp } from './folder.ts'

/** A client for an RFC 3161 time stamping authority over HTTP. */
export class Authority {
  /** The authority's URL without the credentials and the query, which may be secret. */
  readonly name: string
  readonly #url: string
  readonly #headers: Record<string, string> = { 'content-type': 'application/timestamp-query' }

  /** @throws EtalonError `cli/usage` */
  constructor(address: string) {
    const url = URL.canParse(address) ? new URL(address) : undefined
    if (url === undefined || !/^https?:$/.test(url.protocol) || /%(?![\da-f]{2})/i.test(url.username + url.password)) {
      throw usage(
        '--tsa is not an HTTP or HTTPS URL',
        'Write it like https://USER:PASSWORD@HOST/PATH, and percent-encode special characters.',
      )
    }
    this.name = url.origin + url.pathname
    this.#url = this.name + url.search
    const login = `${url.username}:${url.password}`.replace(/%(..)/g, (_, hex) =>
      Buffer.from(hex, 'hex').toString('latin1'),
    )
    if (login !== ':') this.#headers.authorization = `Basic ${Buffer.from(login, 'latin1').toString('base64')}`
  }

  /**
   * Requests a time stamp for a hash, checks the response, and embeds the data needed to validate it later.
   * @throws EtalonError `timestamp/no-stamp`, `proof/unsupported-algorithm`
   */
  async stamp(hash: HashName, root: Buffer, embedder: Embedder): Promise<StoredStamp> {
    try {
      const { token, timeMs } = await this.#ask(hash, root)
      const { bytes, expiresMs, distrust } = await embedder.complete(token)
      const flaw = distrust ?? damageOf(readToken(bytes))
      if (flaw !== undefined) throw new Error(flaw)
      return { authority: this.name, timeMs, expiresMs, path: [], token: bytes.toString('base64') }
    } catch (error) {
      if (error instanceof EtalonError && error.code === 'proof/unsupported-algorithm') throw error
      throw new EtalonError('timestamp/no-stamp', `${this.name} gave no usable time stamp: ${errorMessage(error)}`)
    }
  }

  async #ask(hash: HashName, root: Buffer): Promise<{ readonly token: Buffer; readonly timeMs: number }> {
    // A first byte of 1 makes the DER integer positive and its encoding minimal.
    const nonce = Uint8Array.of(1, ...randomBytes(7))
    const hashAlgorithm = new AlgorithmIdentifier({ algorithm: HASH_IDS[hash] })
    const messageImprint = new MessageImprint({ hashAlgorithm, hashedMessage: new OctetString(root) })
    const body = AsnConvert.serialize(new TimeStampReq({ messageImprint, nonce: nonce.buffer, certReq: true }))
    const [info, answer] = membersOf(parse(await download(this.#url, { headers: this.#headers, body })))
    const { status, statusString = [] } = AsnConvert.parse(bytesOf(info), PKIStatusInfo)
    if (status > PKIStatus.grantedWithMods || answer === undefined)
      throw new Error(`it refused with status ${status} ${statusString.join(' ').slice(0, 200)}`.trim())
    const opened = openToken(bytesOf(answer))
    const token = opened.embedding(opened)
    const { timeMs, covers, nonce: echoed } = readToken(token)
    if (!covers(hash, root) || !echoed?.equals(nonce)) throw new Error('its response is for a different request')
    if (Math.abs(timeMs - Date.now()) > CLOCK_SKEW_MS_MAX)
      throw new Error(`its time is ${timeText(timeMs)}, but this machine's is ${timeText(Date.now())}`)
    return { token, timeMs }
  }
}
