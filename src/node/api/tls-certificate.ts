import { X509Certificate } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { createSecureContext, type SecureContextOptions } from 'node:tls'
import { EtalonError } from '../../base/errors.ts'
import { errorMessage } from '../../base/thrown.ts'
import type { Logger } from '../../protocol/ports.ts'

/**
 * What every HTTPS listener offers: only suites with forward secrecy and authenticated encryption. Links between
 * replicas require TLS 1.3, which has no others.
 */
const TLS_POLICY = {
  minVersion: 'TLSv1.2',
  ciphers: [
    ...['TLS_AES_256_GCM_SHA384', 'TLS_CHACHA20_POLY1305_SHA256', 'TLS_AES_128_GCM_SHA256'],
    ...['ECDHE+AESGCM', 'ECDHE+CHACHA20'],
  ].join(':'),
} as const

/** Paths of the PEM files for TLS. */
export interface TlsFiles {
  /** Certificate of the server, followed by those of its issuers. */
  readonly certificate: string
  readonly key: string
}

interface Loaded extends SecureContextOptions {
  readonly cert: string
  readonly key: string
}

/**
 * The API's TLS certificate. It is replaced only when its files contain a different certificate with a matching key.
 * The expiry date is not checked.
 */
export class TlsCertificate {
  readonly #files: TlsFiles
  readonly #onProblem: (why: string) => void
  readonly #onRenewed: (() => void) | undefined
  #inUse: Loaded
  #problem: string | undefined

  /** @throws EtalonError `api/bad-certificate` */
  constructor(files: TlsFiles, onProblem: (why: string) => void, onRenewed?: () => void) {
    this.#files = files
    this.#onProblem = onProblem
    this.#onRenewed = onRenewed
    this.#inUse = this.#load()
  }

  get options(): SecureContextOptions {
    return this.#inUse
  }

  /** Time at which the certificate in use expires, in seconds since 1970. */
  get expirySeconds(): number {
    return Date.parse(new X509Certificate(this.#inUse.cert).validTo) / 1_000
  }

  /** Returns whether the certificate in use is valid for a host name. */
  isFor(name: string): boolean {
    return new X509Certificate(this.#inUse.cert).checkHost(name) !== undefined
  }

  /** Reloads the files, and returns whether the certificate changed. A persistent problem is reported only once. */
  renew(): boolean {
    const before = this.#inUse
    try {
      this.#inUse = this.#load(before)
      this.#problem = undefined
    } catch (error) {
      const { message } = error as EtalonError
      if (message !== this.#problem) this.#onProblem(message)
      this.#problem = message
    }
    if (this.#inUse === before) return false
    this.#onRenewed?.()
    return true
  }

  /**
   * Loads the files, and returns `known` if they are unchanged. It compares contents, because changing permissions or a
   * symlink does not update a file's modification time.
   */
  #load(known?: Loaded): Loaded {
    const files = this.#files
    try {
      const [cert, key] = [readFileSync(files.certificate, 'utf8'), readFileSync(files.key, 'utf8')]
      if (cert === known?.cert && key === known.key) return known
      if (cert === '' || key === '') throw new Error('a file is empty')
      const loaded = { cert, key, ...TLS_POLICY }
      // This throws if the key does not match the certificate, for example when only one of the files has been replaced
      // so far.
      createSecureContext(loaded)
      return loaded
    } catch (cause) {
      const message = `cannot use ${files.certificate} with ${files.key}: ${errorMessage(cause)}`
      throw new EtalonError('api/bad-certificate', message, { cause })
    }
  }
}

/**
 * Loads a listener's certificate, and logs each later reload or failure.
 * @throws EtalonError `api/bad-certificate`
 */
export const loggingCertificate = (files: TlsFiles, logger: Logger): TlsCertificate =>
  new TlsCertificate(
    files,
    (problem) => logger.warn({ problem }, 'the old certificate stays in use'),
    () => logger.info({ file: files.certificate }, 'reloaded the certificate'),
  )
