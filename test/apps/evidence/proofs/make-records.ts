import { createPublicKey, generateKeyPairSync, sign } from 'node:crypto'
import { toBase64 } from '../../../../src/base/bytes.ts'
import { nativeSuite } from '../../../../src/base/crypto/native.ts'
import { foundingVersions } from '../../../../src/contracts/index.ts'
import {
  batchOf,
  EtalonClient,
  fleetBatchOf,
  fleetLeaf,
  fleetRecordFile,
  instrumentStateKey,
  recordStatement,
  timedRecordStatement,
} from '../../../../src/entries/client.ts'
import type { BareRecord } from '../../../../src/metrology/rules/pki/signed-record.ts'
import { InProcessNetwork, PATIENT } from '../../../support/in-process.ts'

const { sha256 } = nativeSuite
const HOUR_MS = 3_600_000

function meterOf(id: string, namedCurve?: string, hash = 'sha256') {
  const { privateKey: key } = namedCurve ? generateKeyPairSync('ec', { namedCurve }) : generateKeyPairSync('ed25519')
  const signed = (text: string, dsaEncoding: 'der' | 'ieee-p1363' = 'der') =>
    sign(namedCurve ? hash : null, Buffer.from(text), { key, dsaEncoding })
  const base64url = (it: object) => Buffer.from(JSON.stringify(it)).toString('base64url')
  return {
    id,
    pem: createPublicKey(key).export({ type: 'spki', format: 'pem' }) as string,
    plain: (counter: number, message = '17.30 kWh ü'): BareRecord => {
      const signature = toBase64(signed(recordStatement(id, counter, message)))
      return { format: 'etalon-1', message, counter, signature }
    },
    timed: (timeMs: number, clock: 'synchronized' | 'unknown' = 'synchronized'): BareRecord => {
      const signature = toBase64(signed(timedRecordStatement(id, 1, timeMs, clock, '1')))
      return { format: 'etalon-2', message: '1', counter: 1, timeMs, clock, signature }
    },
    bare: (): BareRecord => ({ format: 'fabpki', message: '7', counter: 9, signature: toBase64(signed('7')) }),
    ocmf: (timeMs: number, clock = 'S', seal = {}, encoding?: 'ieee-p1363'): BareRecord => {
      const TM = `${new Date(timeMs + 2 * HOUR_MS).toISOString().slice(0, -1).replace('.', ',')}+0200 ${clock}`
      const payload = `{"FV":"1.0","PG":"T5","RD":[{"TM":"${TM}","RV":1.50,"RU":"kWh","ST":"G"},{"RV":2.50}]}`
      const SD = signed(payload, encoding).toString('hex')
      return { format: 'ocmf', message: `OCMF|${payload}|${JSON.stringify({ ...seal, SD })}` }
    },
    unnumbered: (): BareRecord => ({ format: 'ocmf', message: `OCMF|{}|{"SD":"${signed('{}').toString('hex')}"}` }),
    jws: (alg: string, claims: object): BareRecord => {
      const text = `${base64url({ alg })}.${base64url(claims)}`
      return { format: 'jws', message: `${text}.${signed(text, 'ieee-p1363').toString('base64url')}` }
    },
  }
}

/** Anchors records on a new network. Returns their files with the verdicts that they must get. */
export async function recordFiles() {
  const network = new InProcessNetwork(1, PATIENT, { endorsements: 1 }, 3)
  Object.assign(network.genesis, { contracts: foundingVersions() })
  await network.start(0)
  const { genesis } = network
  const options = { genesis, urls: [await network.serve(0)], suite: nativeSuite, readYourWrites: true }
  const by = (index: number) => new EtalonClient({ ...options, identity: network.identity(index, 'admin') })
  const [maker, authority, stranger] = [by(0), by(1), by(2)]
  const done = async (client: EtalonClient, method: string, args: object) => {
    const receipt = await client.submit('pki', method, args as never)
    if (receipt.status !== 'done') throw new Error(`${method}: ${receipt.code}: ${receipt.detail}`)
    return receipt
  }
  const ago = (hours: number) => genesis.createdMs - hours * HOUR_MS
  const [m, paused, stolen, opened] = ['m', 'paused', 'stolen', 'opened'].map((id) => meterOf(id, 'P-256')) as [
    Meter,
    Meter,
    Meter,
    Meter,
  ]
  const [ed, big, koblitz] = [meterOf('ed'), meterOf('big', 'brainpoolP384r1', 'sha384'), meterOf('k', 'secp192k1')]
  for (const { id: instrument, pem } of [m, paused, stolen, opened, ed, big, koblitz]) {
    await done(maker, 'propose', { instrument, type: 'meter', pem })
    await done(authority, 'endorse', { instrument, attested: 'register', sinceMs: ago(10) })
  }
  await done(authority, 'suspend', { instrument: 'paused', reason: 'check', sinceMs: ago(5) })
  await done(authority, 'breakSeal', { instrument: 'opened', reason: 'repair', sinceMs: ago(5) })
  await done(authority, 'revoke', { instrument: 'stolen', reason: 'stolen', invalidSinceMs: ago(5) })
  const early = await maker.stateFile(instrumentStateKey('m'))
  const [good, unreadable] = ['valid good active', 'invalid malformed -']
  const rows: readonly Row[] = [
    ['etalon-1', m, m.plain(1), good],
    ['etalon-1 with Ed25519', ed, ed.plain(1), good],
    ['etalon-1 with brainpoolP384r1', big, big.plain(1), good],
    ['fabpki', m, m.bare(), good],
    ['signed by another key', m, { ...m.plain(1), signature: stolen.plain(1).signature }, 'invalid bad active'],
    ['signature is not base64', m, { ...m.plain(1), signature: '?' }, 'invalid malformed active'],
    ['etalon-1 with a time', m, { ...m.plain(1), timeMs: 1 }, unreadable],
    ['no such key', m, m.plain(1), unreadable, 2],
    ['before the key existed', m, m.timed(ago(11)), 'invalid good unknown'],
    ['before a suspension', paused, paused.timed(ago(6)), good],
    ['during a suspension', paused, paused.timed(ago(5)), 'invalid good suspended'],
    ['clock not set, anchored during a suspension', paused, paused.timed(ago(6), 'unknown'), 'invalid good suspended'],
    ['broken seal', opened, opened.plain(1), 'invalid good seal-broken'],
    ['dated before a revocation, anchored after it', stolen, stolen.timed(ago(6)), 'invalid good revoked'],
    ['OCMF an hour before a suspension', paused, paused.ocmf(ago(6)), good],
    ['OCMF with a clock that is not set', paused, paused.ocmf(ago(6), 'U'), 'invalid good suspended'],
    ['OCMF with r and s', m, m.ocmf(ago(1), 'S', {}, 'ieee-p1363'), good],
    ['OCMF with secp192k1', koblitz, koblitz.ocmf(ago(1), 'I', { SA: 'ECDSA-secp192k1-SHA256' }), good],
    ['OCMF names another curve', m, m.ocmf(ago(1), 'S', { SA: 'ECDSA-secp256k1-SHA256' }), 'invalid bad active'],
    ['OCMF with another counter', m, { ...m.ocmf(ago(1)), counter: 6 }, unreadable],
    ['JWS before a suspension', paused, paused.jws('ES256', { counter: 1, iat: ago(6) / 1_000 }), good],
    ['JWS with Ed25519', ed, ed.jws('EdDSA', { sub: 'ed' }), good],
    ['JWS of another instrument', m, m.jws('ES256', { sub: 'ed' }), unreadable],
  ]
  const anchored = async (client: EtalonClient, list: readonly Row[]) => {
    const entries = list.map(([, { id }, record, , key = 1]) => ({ instrument: id, key, record }))
    const batch = fleetBatchOf(
      sha256,
      entries.map((entry) => fleetLeaf(sha256, entry)),
    )
    const { file: receipt } = await done(client, 'anchorRecords', batch.statement)
    return await Promise.all(
      entries.map(async (entry, index) => {
        const state = await client.stateFile(instrumentStateKey(entry.instrument))
        const [name, , , verdict] = list[index] as Row
        return { name, verdict, text: fleetRecordFile(entry, { index, path: batch.path(index), receipt, state }) }
      }),
    )
  }
  const files = [
    ...(await anchored(maker, rows)),
    ...(await anchored(stranger, [
      ['signed counter, anchored by a stranger', m, m.plain(2), good],
      ['OCMF without a counter, anchored by a stranger', m, m.unnumbered(), good],
      ['etalon-1 without a counter, anchored by a stranger', m, { ...m.plain(0), counter: undefined }, good],
      ['unsigned counter, anchored by a stranger', m, m.bare(), 'not-proven'],
    ])),
  ]
  const records = [m.plain(3, 'test run\n17.30 kWh'), m.plain(4), m.plain(7)]
  const batch = batchOf(sha256, 'm', records)
  const { file: receipt } = await done(maker, 'anchorBatch', { ...batch.statement, lastCounter: 6 })
  const instrument = await maker.stateFile(instrumentStateKey('m'))
  for (const [index, name, verdict] of [
    [0, 'two lines in a batch', good],
    [1, 'in a batch', good],
    [2, 'counter outside its batch', 'not-proven'],
  ] as const) {
    const proofs = { index, path: batch.path(index).map(toBase64), receipt, instrument }
    files.push({
      name,
      verdict,
      text: JSON.stringify({ format: 'etalon-batch-record-1', record: records[index], ...proofs }),
    })
  }
  const log = (i: number) => maker.submit('logbook', 'append', { category: 'a', subject: 'b', payload: `"ü€😀\0${i}` })
  const receipts = await Promise.all(Array.from({ length: 12 }, (_, i) => log(i)))
  const crowded = receipts.find(({ proven }) => proven.path.length > 1 && proven.index > 0)
  if (crowded === undefined) throw new Error('no block has three transactions; try again')
  const block = JSON.stringify(await maker.block(crowded.height))
  let absent = ''
  for (let i = 0; !absent.includes('"other"'); i++) absent = await maker.stateFile(instrumentStateKey(`none-${i}`))
  await network.close()
  return { genesis: JSON.stringify(genesis), files, early, absent, receipt: crowded.file, block }
}

type Meter = ReturnType<typeof meterOf>
type Row = readonly [name: string, meter: Meter, record: BareRecord, verdict: string, key?: number]
