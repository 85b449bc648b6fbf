// Anchors the signed records of a charging station, and writes a proof beside each of them for the customer.
//
//   node examples/anchor-batch.mjs station-1 records
//
// Run it as often as you like, for example by cron. It may be killed at any moment, and anchors no record twice: the
// ledger knows the newest anchored counter, so the program needs no memory of its own. It shows the SDK; to operate a fleet,
// run `etalon gateway`.
import { existsSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { anchoredRecords, batchOf, instrumentStateKey, nobleSuite } from 'etalon/client'
import { connect, resultOf } from './network.mjs'

const BATCH_MAX = 100

const [instrument = 'station-1', folder = 'records'] = process.argv.slice(2)
const client = connect('utility')

/** OCMF numbers the records of transactions T1, T2, … */
const records = readdirSync(folder)
  .filter((name) => name.endsWith('.ocmf'))
  .map((name) => {
    const message = readFileSync(join(folder, name), 'utf8')
    const { PG } = JSON.parse(message.split('|')[1] ?? '')
    const proof = join(folder, `${name}.proof.json`)
    return { counter: Number(PG.slice(1)), proof, record: { format: /** @type {const} */ ('ocmf'), message } }
  })
  .sort((a, b) => a.counter - b.counter)

while (await anchorNext());
await writeProofs()

/** Anchors the next batch with one transaction. Returns whether there was one. */
async function anchorNext() {
  const { value } = await client.confirmedQuery('pki', 'instrument', { instrument })
  const last = value.keys[0]?.counters['ocmf-T']?.counter ?? 0
  const batch = records.filter(({ counter }) => counter > last).slice(0, BATCH_MAX)
  if (batch.length === 0) return false
  const { statement } = treeOf(batch)
  console.log(`anchoring T${statement.firstCounter} to T${statement.lastCounter}`)
  const receipt = await client.submit('pki', 'anchorBatch', { ...statement, stream: 'ocmf-T' })
  // The contract refuses records that another run has just anchored, perhaps one that was killed since.
  if (receipt.code !== 'pki/counter-replayed') resultOf(receipt)
  return true
}

/** Writes the missing proofs, oldest first. So a batch with all proofs has only complete ones before it. */
async function writeProofs() {
  const incomplete = []
  let minHeight = 0
  // The ledger lists the batches of the station, newest first.
  for await (const { data, receipt } of anchoredRecords(client, instrument)) {
    const { firstCounter, lastCounter } = /** @type {Record<string, number>} */ (data)
    const batch = records.filter(({ counter }) => counter >= firstCounter && counter <= lastCounter)
    if (batch.every(({ proof }) => existsSync(proof))) break
    incomplete.unshift({ batch, receipt: receipt.file })
    minHeight = Math.max(minHeight, receipt.height)
  }
  if (incomplete.length === 0) return
  // Keys from before a batch cannot judge its records.
  const state = await client.stateFile(instrumentStateKey(instrument), { minHeight })
  for (const { batch, receipt } of incomplete) {
    const { path } = treeOf(batch)
    for (const [index, { record, proof }] of batch.entries()) {
      const siblings = path(index).map((hash) => Buffer.from(hash).toString('base64'))
      const file = { format: 'etalon-batch-record-1', record, index, path: siblings, receipt, instrument: state }
      writeFileSync(`${proof}.new`, JSON.stringify(file), { mode: 0o600 })
      renameSync(`${proof}.new`, proof)
    }
  }
}

/** @param {typeof records} batch */
function treeOf(batch) {
  const bare = batch.map(({ record }) => record)
  return batchOf(nobleSuite.sha256, instrument, bare)
}
