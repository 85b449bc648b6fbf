import { basename } from 'node:path'
import type { Certificate } from '../../../apps/certificates/index.ts'
import {
  findRecord,
  fitting,
  flawOf,
  readCertificateFile,
  reportSignature,
  schemaProblem,
} from '../../../apps/certificates/index.ts'
import type { SignatureReport } from '../../../apps/x509/index.ts'
import { trustStoreOf } from '../../../apps/x509/index.ts'
import { EtalonError } from '../../../base/errors.ts'
import type { DccRecord, DccSignatureState } from '../../../contracts/index.ts'
import { FILE_BYTES_MAX, readBinaryFile } from '../../../platform/whole-file.ts'
import { collect, group, reading, submitting } from '../../command.ts'
import { readCertificateBytes, readTrustFiles } from '../../files/certificate-files.ts'
import { PART } from '../../files/wrapped-file.ts'
import { failUnless, printResult, say } from '../../output.ts'
import { readerOf, submitCall } from '../../submit/submit-call.ts'
import { card } from '../../table.ts'
import { certificateRows, signatureRows } from '../../text/signature-text.ts'

/** Maps each result of the signature check to the state that is stored on the ledger. */
const SIGNATURE_STATES = {
  valid: 'valid',
  none: 'none',
  unsupported: 'not-checked',
  invalid: 'invalid',
} as const satisfies Record<SignatureReport['state'], DccSignatureState>

const register = submitting('register')
  .description('register a certificate with the hash of its file')
  .argument('<file>', "the certificate's XML file, or a signed container (.p7m), PDF or ZIP that holds it")
  .option(...PART)
  .option('--supersedes <identifier>', 'certificate that it replaces (default: the one named in the file)')
  .option('--unverified', 'register a certificate despite an invalid signature; the record notes this')
  .action(async (file, options) => {
    const { certificate, signature } = readCertificateFile(await readCertificateBytes(file, options.part))
    const { replaces, foreignUnits, items, ...fields } = certificate
    if (signature.state === 'invalid' && options.unverified !== true) {
      throw new EtalonError('dcc/bad-signature', `${file}: ${signature.why}`)
    }
    const supersedes = options.supersedes ?? replaces
    noteUnits(foreignUnits)
    for (const [label, text] of signatureRows(reportSignature(signature, undefined, Date.now())))
      say(`${label}: ${text}`)
    const args = {
      ...fields,
      items: fitting(items, say),
      signature: SIGNATURE_STATES[signature.state],
      ...(supersedes === undefined ? {} : { supersedes }),
    }
    await submitCall('logbook', 'registerDcc', args, options)
  })

const revoke = submitting('revoke')
  .description('revoke a certificate')
  .argument('<identifier>', 'unique identifier of the certificate')
  .argument('<reason>', 'reason for the revocation')
  .option('--issuer <organization>', 'organization that registered it (default: your own)')
  .action((identifier, reason, options) => {
    const issuer = options.issuer === undefined ? {} : { organization: options.issuer }
    return submitCall('logbook', 'revokeDcc', { identifier, ...issuer, reason }, options)
  })

/**
 * Checks a certificate against the registry. It reads the registry's records with proofs and evaluates them locally, so
 * that no replica has to be trusted.
 */
const check = reading('check')
  .description('check whether a certificate is valid, superseded, revoked, altered or unknown, and check its signature')
  .argument('<file>', "the certificate's XML file, or a signed container (.p7m), PDF or ZIP that holds it")
  .option(...PART)
  .option('--issuer <organization>', 'organization that must have registered it (default: any)')
  .option('--trust <file>', 'trusted root certificates for the signer, X.509 in PEM or DER; may be repeated', collect)
  .option('--crl <file>', 'certificate revocation list in PEM or DER; may be repeated', collect)
  .option('--schema <file>', 'XML schema that the file must match, followed by those that it imports', collect)
  .action(async (file, options) => {
    const { certificate, signature: finding, xml } = readCertificateFile(await readCertificateBytes(file, options.part))
    const mismatch = mismatchOf(xml, options.schema)
    const store = trustStoreOf(readTrustFiles(options.trust), readTrustFiles(options.crl))
    const client = readerOf(options)
    const { status, record, height } = await findRecord(client, certificate, options.issuer)
    const provenMs = record?.hash === certificate.hash ? record.registered.timeMs : Date.now()
    const signature = reportSignature(finding, store, provenMs)
    const { identifier, hash, foreignUnits } = certificate
    const flaw = flawOf(status, signature, store !== undefined) ?? mismatch?.flaw
    const valid = flaw === undefined
    const schema = mismatch === undefined ? {} : { schemaProblem: mismatch.problem ?? null }
    const result = {
      identifier,
      valid,
      status,
      hash,
      height,
      signature,
      ...schema,
      foreignUnits,
      record: record ?? null,
    }
    printResult(options.json, result, reportText(certificate, flaw, record, signature))
    if (mismatch !== undefined) say(`schema: ${mismatch.problem ?? 'the file matches'}`)
    noteUnits(foreignUnits)
    say(`height ${height}, proven`)
    failUnless(valid)
  })

/** Compares the file with the schemas, if any were given. */
function mismatchOf(xml: Uint8Array, schemas: readonly string[] | undefined) {
  if (schemas === undefined) return undefined
  const problem = schemaProblem(
    xml,
    schemas.map((path) => ({ name: basename(path), bytes: readBinaryFile(path, FILE_BYTES_MAX.record) })),
  )
  return problem === undefined ? {} : { problem, flaw: 'NOT VALID, because the file does not match the schema' }
}

function reportText(
  certificate: Certificate,
  flaw: string | undefined,
  record: DccRecord | undefined,
  signature: SignatureReport,
): string {
  const time = ({ timeMs }: { readonly timeMs: number }): string => new Date(timeMs).toISOString()
  return card(`certificate ${certificate.identifier}: ${flaw ?? 'valid'}`, [
    ...certificateRows(certificate),
    ...(record === undefined
      ? []
      : ([['registered', `by ${record.organization}, ${time(record.registered)}`]] as const)),
    ...(record?.signature === 'invalid'
      ? ([['UNVERIFIED', `${record.organization} registered it despite an invalid signature`]] as const)
      : []),
    ...(flaw === 'altered' ? ([['registered file', `sha256 ${record?.hash}`]] as const) : []),
    ...(record?.supersededBy == null
      ? []
      : ([['superseded by', `${record.supersededBy.identifier}, ${time(record.supersededBy)}`]] as const)),
    ...(record?.revoked == null
      ? []
      : ([
          ['revoked', `by ${record.revoked.organization}, ${time(record.revoked)}: ${record.revoked.reason}`],
        ] as const)),
    ...signatureRows(signature),
  ])
}

function noteUnits(units: readonly string[]): void {
  if (units.length > 0) say(`units outside the D-SI: ${units.join(', ')}`)
}

export const dcc = group('dcc')
  .description('digital calibration certificates (DCC 2.1 to 3.4)')
  .addCommand(register)
  .addCommand(revoke)
  .addCommand(check)
