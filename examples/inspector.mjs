// Verifies a record of a meter offline, with its proof and the genesis file of the network. The proof knows only the
// events until it was written. To learn of a later revocation, add a newer file of `etalon meter proof`.
//
//   node examples/inspector.mjs .etalon/up/genesis.json records/T3.ocmf records/T3.ocmf.proof.json [STATE]
import { readFileSync } from 'node:fs'
import {
  keyReasonText,
  LightClient,
  nobleSuite,
  parseGenesis,
  readBatchRecord,
  readFleetRecord,
  signedTimeOfRecord,
} from 'etalon/client'

const [genesis, record, proof, state] = process.argv.slice(2).map((path) => readFileSync(path, 'utf8'))
if (genesis === undefined || record === undefined || proof === undefined) {
  throw new Error('usage: inspector.mjs GENESIS RECORD PROOF [STATE]')
}

// A gateway anchors the records of many meters in one fleet batch.
const isOfFleet = proof.includes('"etalon-fleet-record-1"')
const read = isOfFleet ? readFleetRecord : readBatchRecord
// Throws an EtalonError if anything in the proof was changed.
const found = read(new LightClient(parseGenesis(genesis)), nobleSuite, proof, state)
const { anchored, cryptographic, instrument, legal, quality } = found
const isSame = found.record.message === record
const isRefuted = !isSame || ['bad', 'malformed'].includes(cryptographic.verdict) || legal?.verdict === 'not-entitled'
const isValid = !isRefuted && cryptographic.verdict === 'good' && legal?.verdict === 'entitled'

console.log(isValid ? 'VALID' : isRefuted ? 'NOT VALID' : 'NOT DECIDED')
console.log(`record      ${isSame ? 'the one that was anchored' : 'differs from the one that was anchored'}`)
console.log(`instrument  ${instrument}`)
console.log(`measured    ${measuredText(signedTimeOfRecord(found))}`)
console.log(`anchored    at height ${anchored.height}, ${new Date(anchored.timeMs).toISOString()}`)
console.log(`signature   ${cryptographic.verdict}`)
console.log(`key         ${legal === null ? 'unknown' : `${legal.verdict}, as known at height ${found.knownAtHeight}`}`)
if (legal !== null) console.log(`reason      ${keyReasonText(legal)}`)
console.log(`findings    ${quality.findings.join(', ') || 'none'}`)
if (isOfFleet) console.log('counter     not checked by the ledger, so a replayed or missing record is not excluded')
process.exitCode = isValid ? 0 : 1

/** @param {import('etalon/client').SignedTime | null} time */
function measuredText(time) {
  if (time === null) return 'no signed time'
  const text = new Date(time.timeMs).toJSON() ?? `${time.timeMs} ms after 1970`
  if (time.isLocal) return `${text.replace('Z', '')} local time, zone not signed`
  return time.clock === 'unknown' ? `${text}, clock not set` : text
}
