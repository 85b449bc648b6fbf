import { spawn } from 'node:child_process'
import { generateKeyPairSync } from 'node:crypto'
import { once } from 'node:events'
import { afterAll, beforeAll, beforeEach, vi } from 'vitest'

/** A folder with bcprov, bcutil and bcpkix, 1.87 or later. `.ci/programs` shows how to get them. */
export const JARS = process.env.BOUNCY_CASTLE_JARS
if (JARS === undefined) console.warn('the tests of post-quantum signatures are skipped: BOUNCY_CASTLE_JARS is not set')

/** Whether this Node has both algorithms. It is found out in another way than the verifier's. */
export const hasPostQuantum = ['ml-dsa-44', 'slh-dsa-sha2-128f'].every((type) => {
  try {
    return generateKeyPairSync(type as never) !== undefined
  } catch {
    return false
  }
})

export interface SigningOptions {
  /** The last number in the identifier of a NIST hash, and the length to state as its parameter. */
  readonly digest?: number
  readonly bits?: number
  /** Signs the content without signed attributes. */
  readonly direct?: true
  /** States another signature algorithm than the real one. */
  readonly label?: string
  /** Adds NULL parameters to the signature algorithm. */
  readonly parameters?: true
  /** Signs with a certificate that allows encryption too. */
  readonly role?: 'encrypter'
  /** Lists every certificate that the CA has issued as revoked. */
  readonly revoke?: true
}

/** Runs Signer.java during the tests of a suite. A chain lists key algorithms from the root down, with commas. */
export function bouncyCastle() {
  let origin = ''
  let stop = async (): Promise<unknown> => undefined
  beforeAll(async () => {
    const args = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-cp', `${JARS}/*`, 'test/apps/timestamp/Signer.java']
    const java = spawn('java', args, { stdio: ['pipe', 'pipe', 'inherit'] })
    const ended = once(java, 'exit')
    stop = () => Promise.all([ended, java.stdin.end()])
    const failed = ended.then(([status]) => Promise.reject(new Error(`java exited with status ${status}`)))
    origin = String(await Promise.race([once(java.stdout, 'data'), failed])).trim()
  })
  afterAll(() => stop())
  // On a busy machine, a chain of SLH-DSA signatures takes longer than a download may. The test's timeout still holds.
  beforeEach(() => {
    const timeout = vi.spyOn(AbortSignal, 'timeout').mockImplementation(() => new AbortController().signal)
    return () => timeout.mockRestore()
  })

  const urlOf = (chain: string, action: string, options: SigningOptions = {}): string =>
    `${origin}/${chain}/${action}?${new URLSearchParams(options as Record<string, string>)}`
  const ask = async (url: string, body: Uint8Array | string = ''): Promise<Buffer> => {
    const response = await fetch(url, { method: 'POST', body })
    if (!response.ok) throw new Error(await response.text())
    return Buffer.from(await response.arrayBuffer())
  }
  return {
    authority: (chain: string) => ({ url: urlOf(chain, 'tsa') }),
    /** Answers a request for a time stamp. */
    reply: (chain: string, request: Uint8Array) => ask(urlOf(chain, 'tsa'), request),
    root: (chain: string) => ask(urlOf(chain.split(',')[0] as string, 'ca')),
    /** Returns the revocation list of the last CA in the chain. */
    list: (chain: string, options?: SigningOptions) => ask(urlOf(chain, 'crl', options)),
    container: (chain: string, content: string, options?: SigningOptions) =>
      ask(urlOf(chain, 'sign', options), content),
  }
}
