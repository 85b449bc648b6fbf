import { nativeSuite } from '../../base/crypto/native.ts'
import { defined } from '../../base/defined.ts'
import { EtalonError } from '../../base/errors.ts'
import { fileText, withoutMark } from '../../base/file-text.ts'
import { LightClient } from '../../client/index.ts'
import { parseKeyText } from '../../metrology/formats/containers/key-text.ts'
import { isProblem } from '../../metrology/formats/frozen/problem.ts'
import { beginSmartMeter, isSmartMeterExport, profileText, readProfiles } from '../bills/index.ts'
import { GivenKeys, type KeySource, parseKeyList } from '../records/index.ts'
import { unwrap, WRAPPER_BYTES_MAX, type Wrapper } from '../unwrap/index.ts'
import type { NamedBytes, TrustStore } from '../x509/index.ts'
import { type Age, badOption, type EvidenceOptions, type EvidenceVerdict } from './interface.ts'
import { type EvidenceKind, evidenceBytesMax, KINDS, kindOf } from './kind.ts'
import { checkOptions } from './options.ts'
import { verifyProven } from './proven.ts'
import { verifyRecords } from './record-file.ts'
import { RecordingClient } from './recording-client.ts'

/**
 * Detects the type of an evidence file and verifies it offline. Rely on the file only if `valid` is true. Throws if the
 * file cannot be read or its proof fails, because there is then no content to report. A block export is an exception: a
 * block that fails makes `valid` false, with the reason in `problem`.
 *
 * A file whose key comes from nowhere but the file is not decided: `valid` is false, and `undecided` has the key and how
 * to confirm it.
 *
 * `valid` says nothing about a bill: see `accepted` for signed records, and otherwise `complete` and `bill`. For a ZIP
 * archive or a PDF document, it covers only one part: see `wrappers`.
 * @param file the file's contents. Pass a certificate as bytes, because its hash depends on its encoding.
 * @throws EtalonError `receipt/not-a-receipt` for an unrecognized file, `verify/bad-option`, `release/newer`,
 *   `keys/invalid`, `log/not-proven`, or a `receipt/`, `proof/` or `dcc/` code
 * @example
 * const genesis = parseGenesis(await readFile('genesis.json', 'utf8'))
 * const verdict = await verifyEvidence(await readFile('receipt.json'), { genesis })
 * if (verdict.kind === 'receipt' && verdict.valid) console.log(verdict.transaction, verdict.time)
 * @example
 * const verdict = await verifyEvidence(await readFile('certificate.xml'), { trust: [await readFile('anchors.pem')] })
 * if (verdict.kind === 'certificate' && verdict.valid) console.log(verdict.certificate.identifier)
 * @example
 * const verdict = await verifyEvidence(await readFile('session.xml'), { publicKey: await readFile('meter.pem', 'utf8') })
 * if (verdict.kind === 'records' && verdict.valid) console.log(verdict.records.flatMap(({ readings }) => readings))
 * @example
 * const verdict = await verifyEvidence(await readFile('march.json'), { genesis, billed: '30 kWh' })
 * if (verdict.kind === 'series') console.log(verdict.complete, verdict.energy?.kWh, verdict.bill?.verdict)
 */
export async function verifyEvidence(
  file: Uint8Array | string,
  options: EvidenceOptions = {},
): Promise<EvidenceVerdict & Partial<Age> & { readonly wrappers?: readonly Wrapper[] }> {
  const { part, ...others } = options
  const { bytes, wrappers } = await unwrap(bytesOf(file), {
    name: 'the file',
    code: 'receipt/not-a-receipt',
    part,
    bytesMax: WRAPPER_BYTES_MAX,
    bytesMaxOf: evidenceBytesMax,
  })
  const verdict = await verifyKind(await kindOf(bytes, wrappers.at(-1)?.part ?? 'the file'), bytes, others)
  return wrappers.length === 0 ? verdict : { ...verdict, wrappers }
}

async function verifyKind(kind: EvidenceKind, bytes: Uint8Array, options: EvidenceOptions): Promise<EvidenceVerdict> {
  const spell = (name: string): string => `the option ${name}`
  const { trustFileKey, onProgress, ...checks } = options
  const given = Object.keys(defined({ ...checks, trustFileKey: trustFileKey || undefined })).map(
    (name) => [name, spell(name)] as const,
  )
  const asksAge = checkOptions(KINDS[kind], given, spell)
  if (kind === 'records') return { kind, ...verifyRecords(bytes, givenKeys(options), options) }
  if (kind === 'certificate') {
    // Loaded on demand, because the XML and ASN.1 parsers are large and only certificates and time stamps need them.
    const { verifyCertificate } = await import('../certificates/index.ts')
    return { kind, ...verifyCertificate(bytes, await trustOf('trust', options), trustFileKey) }
  }
  const { genesis, proof, timestamps, distrustAfterMs } = options
  if (kind === 'smart-meter-export') {
    if (proof !== undefined && genesis === undefined) throw badOption('the proof option requires the genesis option')
    const proofs =
      genesis && proof !== undefined ? { light: new LightClient(genesis, nativeSuite), texts: [proof] } : undefined
    const more = named('moreExports', options.moreExports) ?? []
    const other = more.find((it) => !isSmartMeterExport(it.bytes))
    if (other !== undefined) throw badOption(`${other.name} is not ${KINDS[kind].name}`)
    const exports = readProfiles([bytes, ...more.map((it) => it.bytes)].map(profileText))
    const trusted = { given: givenKeys(options), proofs, trustFileKey }
    const { first, finish } = beginSmartMeter(nativeSuite, exports, options, trusted)
    return { kind, ...(await finish((checked, total) => onProgress?.({ checked, total, bill: first.bill }))) }
  }
  if (genesis === undefined) throw badOption(`${KINDS[kind].name} requires the genesis option`)
  if (!asksAge) return await verifyProven(new LightClient(genesis, nativeSuite), kind, fileText(bytes), options)
  if (distrustAfterMs !== undefined && !Number.isFinite(distrustAfterMs))
    throw badOption('the distrustAfterMs option is not a time in milliseconds')
  const light = new RecordingClient(genesis, nativeSuite)
  const verdict = await verifyProven(light, kind, fileText(bytes), options)
  const { judgeAge } = await import('../timestamp/index.ts')
  const trust = await trustOf('tsaTrust', options)
  const files = timestamps ?? {}
  const age = judgeAge({ genesis, headers: light.headers, files, trust, trustFileKey, distrustAfterMs })
  if (age.undecided === undefined) return { ...verdict, ...age }
  // A file that is not valid stays so, whatever its age.
  const { undecided, ...known } = age
  return { ...verdict, ...known, ...(verdict.valid && { valid: false, undecided }) }
}

const trustOf = async (name: 'trust' | 'tsaTrust', options: EvidenceOptions): Promise<TrustStore | undefined> =>
  (await import('../x509/trust.ts')).trustStoreOf(named(name, options[name]), named('crl', options.crl))

function givenKeys({ publicKey, curve }: EvidenceOptions): GivenKeys | undefined {
  if (publicKey === undefined) return undefined
  const invalid = (problem: string): EtalonError =>
    new EtalonError('keys/invalid', `the public key: ${problem}`, { remedy: 'Pass the key in PEM.' })
  const sourceOf =
    (text: string): KeySource =>
    (pointCurve) => {
      const own = parseKeyText(text, curve)
      const key = isProblem(own) && curve === undefined ? parseKeyText(text, pointCurve) : own
      if (!isProblem(key)) return [key]
      const keys = parseKeyList(text, curve, pointCurve)
      if (keys.length === 0) throw invalid(key.problem)
      return keys
    }
  const texts = [publicKey].flat()
  if (texts.length === 0) throw invalid('the list is empty')
  return new GivenKeys(texts.map((text) => sourceOf(withoutMark(text))))
}

const bytesOf = (file: Uint8Array | string): Uint8Array =>
  typeof file === 'string' ? new TextEncoder().encode(file) : file

const named = (option: string, files: EvidenceOptions['trust']): readonly NamedBytes[] | undefined =>
  files?.map((file, i) => ({ name: `${option}[${i}]`, bytes: bytesOf(file) }))
