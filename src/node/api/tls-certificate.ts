import { X509Certificate } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { createSecureContext, type SecureContextOptions } from 'node:tls'
import { EtalonError } from '../../base/errors.ts'
import { errorMessage } from '../../base/thrown.ts'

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
  #inUse: Loaded
  #problem: string | undefined

  /** @throws EtalonError `api/bad-certificate` */
  constructor(files: TlsFiles, onProblem: (why: string) => void) {
    this.#files = files
    this.#onProblem = onProblem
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
    return this.#inUse !== before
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
      const loaded = { cert, key, minVersion: 'TLSv1.2' } as const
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
