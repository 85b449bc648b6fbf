import { exec } from 'node:child_process'
import { fromHex } from '../../base/bytes.ts'
import { nativeSuite } from '../../base/crypto/native.ts'
import { EtalonError } from '../../base/errors.ts'
import { withLowS } from '../../client/sign-with.ts'
import type { ClientSigner } from '../../entries/client.ts'
import type { KeyType } from '../../protocol/types/index.ts'

/**
 * Timeout for the `ETALON_SIGNER` command to produce one signature.
 * @limit ms. Beyond the limit: `keys/signer-failed`
 */
const SIGNER_MS_MAX = 120_000

/** The latest signing request for each command. Requests are chained, so after one failure all later ones fail too. */
const lastSignatures = new Map<string, Promise<unknown>>()
let reportFailure: (error: EtalonError) => void

/**
 * Resolves when the signer fails. A long-running service must not exit in that case, because its supervisor would
 * restart it, and repeated wrong PINs could lock the signing device.
 */
export const signerFailed = new Promise<EtalonError>((resolve) => {
  reportFailure = resolve
})

/**
 * Returns a signer that runs a shell command, passing it the statement on standard input and reading the signature from
 * standard output. The same command never runs twice at once, or again after a failure, because a device locks after a
 * few wrong PINs.
 */
export function externalSigner(command: string, keyType: KeyType, publicKey: string): ClientSigner {
  const key = fromHex(publicKey) as Uint8Array
  const signNow = async (statement: Uint8Array): Promise<Uint8Array> => {
    const output = await outputOf(command, statement)
    // Verify the signature here, because a replica's rejection would not show that the command is at fault.
    const isGood =
      keyType === 'p256'
        ? nativeSuite.verifyP256(key, statement, withLowS(output))
        : nativeSuite.verifyEd25519(key, statement, output)
    if (isGood) return output
    throw failed(`printed ${output.length} bytes that are not a valid signature for key ${publicKey}`)
  }
  const sign = (statement: Uint8Array): Promise<Uint8Array> => {
    const signature = (lastSignatures.get(command) ?? Promise.resolve()).then(() => signNow(statement))
    lastSignatures.set(command, signature)
    signature.catch(reportFailure)
    return signature
  }
  return { keyType, publicKey, sign }
}

const failed = (what: string): EtalonError => new EtalonError('keys/signer-failed', `the ETALON_SIGNER command ${what}`)

function outputOf(command: string, input: Uint8Array): Promise<Uint8Array> {
  return new Promise((resolve, reject) => {
    const child = exec(command, { encoding: 'buffer', timeout: SIGNER_MS_MAX }, (error, stdout, stderr) => {
      if (error === null) return resolve(stdout)
      // Do not use the error's message. It contains the command, which may include a PIN.
      const how = error.killed
        ? `returned no signature within ${SIGNER_MS_MAX / 1_000} s`
        : `exited with ${error.signal ?? error.code}`
      reject(failed(stderr.length === 0 ? how : `${how}: ${stderr.toString().trim()}`))
    })
    // Ignore write errors. If the command exits without reading its input, its status and output decide the result.
    child.stdin?.on('error', () => undefined).end(input)
  })
}
