import { execFileSync, spawnSync } from 'node:child_process'
import { generateKeyPairSync, randomBytes, X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type IncomingMessage } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { DAY_MS } from '../../src/base/units.ts'

/** A time stamping authority on loopback that answers by `openssl ts`, with its own root and intermediate CA. */

export const hasFaketime = spawnSync('faketime', ['-f', '+0', 'openssl', 'version']).status === 0

export interface AuthorityOptions {
  readonly name?: string
  readonly key?: 'ec' | 'rsa'
  /** The hash by which a token names its certificate. SHA-1 is the default of OpenSSL 3.0. */
  readonly certificateId?: 'sha1' | 'sha256'
  /** Lifetime of the first certificate. */
  readonly days?: number
  /** Further settings of `openssl ts`, such as `ordering = yes`. */
  readonly settings?: readonly string[]
}

/** A body, or a status of HTTP. */
type Answer = Buffer | number
type Holder = 'root' | 'ca' | 'tsa'

const CA_DAYS = 20 * 365
const utcTime = (ms: number): string => new Date(ms).toISOString().replace(/^\d\d|[-T:]|\.\d+/g, '')

export class LocalAuthority {
  /** Requests for a time stamp so far. */
  requests = 0
  /** Its clock, which follows a mocked `Date`. Any other time than the real one needs `faketime`. */
  nowMs = (): number => Date.now()
  /**
   * Replaces answers. A promise that stays pending withholds one.
   * @param request its `url` is `/tsa`, `/ca.crl`, `/root.crl`, `/ca.cer` or `/root.cer`
   */
  intercept: ((request: IncomingMessage, genuine: () => Buffer) => Answer | Promise<Answer>) | undefined
  readonly #options: AuthorityOptions
  readonly #folder = mkdtempSync(join(tmpdir(), 'etalon-tsa-'))
  /** The trust anchor, in PEM. */
  readonly rootPath = join(this.#folder, 'root.pem')
  #origin = ''
  readonly #server = createServer((request, response) => {
    response.setHeader('connection', 'close')
    this.#serve(request).then(
      (answer) => (typeof answer === 'number' ? response.writeHead(answer).end() : response.end(answer)),
      (error: Error) => response.writeHead(500).end(error.message),
    )
  })

  private constructor(options: AuthorityOptions) {
    this.#options = options
  }

  static async start(options: AuthorityOptions = {}): Promise<LocalAuthority> {
    const it = new LocalAuthority(options)
    await once(it.#server.listen(0, '127.0.0.1'), 'listening')
    it.#origin = `http://127.0.0.1:${(it.#server.address() as AddressInfo).port}`
    it.#write('openssl.cnf', configuration(it.#origin, options))
    for (const name of ['root.revoked', 'ca.revoked']) it.#write(name, '')
    for (const name of ['serial', 'number']) it.#write(name, '01\n')
    it.#issue('root', 'root', CA_DAYS)
    it.#issue('ca', 'root', CA_DAYS)
    it.newCertificate(options.days)
    return it
  }

  get url(): string {
    return `${this.#origin}/tsa`
  }

  /** Signs with a new key from now on. Its certificate is valid since yesterday. */
  newCertificate(days = 365): void {
    this.#issue('tsa', 'ca', days)
  }

  /** Revokes the current certificate of the authority, or that of its CA, in place of an earlier entry. The reason may be empty. */
  revoke(holder: 'tsa' | 'ca' = 'tsa', reason = 'keyCompromise'): void {
    const { validTo, serialNumber } = this.#certificate(holder)
    const entry = utcTime(this.nowMs()) + (reason === '' ? '' : `,${reason}`)
    const row = ['R', utcTime(Date.parse(validTo)), entry, serialNumber, '-', '/CN=-']
    const name = holder === 'tsa' ? 'ca.revoked' : 'root.revoked'
    const rows = readFileSync(join(this.#folder, name), 'utf8').split(/^/m)
    const others = rows.filter((it) => !it.includes(serialNumber))
    this.#write(name, `${others.join('')}${row.join('\t')}\n`)
  }

  /** Returns a new revocation list in DER, which is valid for a week. */
  list(issuer: 'root' | 'ca' = 'ca'): Buffer {
    const times = `-crl_lastupdate ${utcTime(this.nowMs())} -crl_nextupdate ${utcTime(this.nowMs() + 7 * DAY_MS)}`
    const pem = this.#run(`openssl ca -gencrl -name ${issuer}_list -cert ${issuer}.pem -keyfile ${issuer}.key ${times}`)
    return Buffer.from(pem.toString().replace(/-----.*-----/g, ''), 'base64')
  }

  async close(): Promise<void> {
    const closed = new Promise((resolve) => this.#server.close(resolve))
    this.#server.closeAllConnections()
    await closed
    rmSync(this.#folder, { recursive: true, force: true })
  }

  async #serve(request: IncomingMessage): Promise<Answer> {
    const body = await buffer(request)
    const [, issuer, ending] = /^\/(root|ca)\.(crl|cer)$/.exec(request.url ?? '') ?? []
    if (issuer === undefined) this.requests += 1
    const genuine = (): Buffer => {
      if (issuer !== 'root' && issuer !== 'ca') return this.#reply(body)
      return ending === 'crl' ? this.list(issuer) : this.#certificate(issuer).raw
    }
    return this.intercept === undefined ? genuine() : this.intercept(request, genuine)
  }

  #reply(query: Buffer): Buffer {
    this.#write('query', query)
    const isReal = Math.abs(this.nowMs() - performance.timeOrigin - performance.now()) < 1_000
    const clock = isReal ? '' : `faketime -f ${Math.floor(this.nowMs() / 1_000)} `
    return this.#run(`${clock}openssl ts -reply -section stamps -queryfile query`)
  }

  #issue(holder: Holder, issuer: Holder, days: number): void {
    const { privateKey } =
      holder === 'tsa' && this.#options.key === 'rsa'
        ? generateKeyPairSync('rsa', { modulusLength: 2_048 })
        : generateKeyPairSync('ec', { namedCurve: 'P-256' })
    this.#write(`${holder}.key`, privateKey.export({ type: 'pkcs8', format: 'pem' }))
    this.#write('issued', '')
    this.#write('next', `01${randomBytes(8).toString('hex')}\n`)
    const name = `${this.#options.name ?? 'Example'} ${holder.toUpperCase()}`
    this.#run(`openssl req -new -key ${holder}.key -out request -subj`, `/CN=${name}`)
    const signer = `${holder === issuer ? '-selfsign' : `-cert ${issuer}.pem`} -keyfile ${issuer}.key`
    const times = `-startdate ${utcTime(this.nowMs() - DAY_MS)} -enddate ${utcTime(this.nowMs() + days * DAY_MS)}`
    this.#run(
      `openssl ca -batch -notext -name issue -in request -extensions for_${holder} -out ${holder}.pem ${signer} ${times}`,
    )
  }

  #certificate(holder: Holder): X509Certificate {
    return new X509Certificate(readFileSync(join(this.#folder, `${holder}.pem`)))
  }

  #write(name: string, content: string | Buffer): void {
    writeFileSync(join(this.#folder, name), content)
  }

  #run(command: string, ...more: readonly string[]): Buffer {
    const [program = '', ...args] = command.split(' ')
    const env = { ...process.env, OPENSSL_CONF: 'openssl.cnf', FAKETIME_FMT: '%s', TZ: 'UTC' }
    return execFileSync(program, [...args, ...more], { cwd: this.#folder, env, stdio: 'pipe' })
  }
}

function configuration(origin: string, { certificateId = 'sha256', settings = [] }: AuthorityOptions): string {
  const isCa = 'basicConstraints = critical,CA:true\nkeyUsage = critical,keyCertSign,cRLSign'
  const under = (issuer: Holder): string =>
    `crlDistributionPoints = URI:${origin}/${issuer}.crl\nauthorityInfoAccess = caIssuers;URI:${origin}/${issuer}.cer`
  return `default_md = sha256
crlnumber = number
[req]
distinguished_name = names
[names]
commonName = supplied
[issue]
database = issued
serial = next
new_certs_dir = .
policy = names
[root_list]
database = root.revoked
[ca_list]
database = ca.revoked
[for_root]
${isCa}
[for_ca]
${isCa}
${under('root')}
[for_tsa]
keyUsage = critical,digitalSignature
extendedKeyUsage = critical,timeStamping
${under('ca')}
[stamps]
serial = serial
signer_cert = tsa.pem
signer_key = tsa.key
signer_digest = sha256
default_policy = 2.999.1
digests = sha256,sha512
ess_cert_id_alg = ${certificateId}
${settings.join('\n')}
`
}
