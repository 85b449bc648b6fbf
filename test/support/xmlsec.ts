import { spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import type { Signer } from './signed-dcc.ts'

/** xmlsec1, the reference for XML signatures. */

export const hasXmlsec = spawnSync('xmlsec1', ['--version']).status === 0
if (!hasXmlsec) process.stderr.write('no xmlsec1: the comparison of XML signatures is skipped\n')

const IDS = ['--id-attr:Id', 'https://ptb.de/dcc:digitalCalibrationCertificate']

export class Xmlsec {
  readonly #at: (name: string) => string

  /** @param at returns the path of a file in a temporary folder */
  constructor(at: (name: string) => string, { privateKey, certificate }: Signer) {
    this.#at = at
    writeFileSync(at('key.pem'), privateKey)
    writeFileSync(at('certificate.pem'), certificate.toString('pem'))
  }

  #run(file: Uint8Array, command: string, ...options: string[]) {
    writeFileSync(this.#at('file.xml'), file)
    return spawnSync('xmlsec1', [command, ...IDS, ...options, this.#at('file.xml')], { maxBuffer: 2 ** 26 })
  }

  /** Fills in the empty signature of a document. */
  sign(template: string): string {
    const key = `${this.#at('key.pem')},${this.#at('certificate.pem')}`
    const { status, stdout, stderr } = this.#run(Buffer.from(template), '--sign', '--privkey-pem', key)
    if (status !== 0) throw new Error(`xmlsec1 cannot sign: ${stderr}\n${template}`)
    return stdout.toString()
  }

  accepts(file: Uint8Array): boolean {
    return this.#run(file, '--verify', '--insecure').status === 0
  }
}
