// Calls one method of the SDK like a command: `sdk-call.mjs METHOD`, in a folder of the world. It prints the result or
// the error as JSON, and has the exit statuses of `etalon`.
import { readFileSync } from 'node:fs'
import * as sdk from 'etalon/client'

const { ANCHORING, ETALON_URL, KEY: KEY_FILE, TRANSACTION, HEIGHT } = process.env
const text = (name) => readFileSync(name, 'utf8')
const identity = sdk.readMemberKey(text(KEY_FILE))
const client = new sdk.EtalonClient({
  genesis: sdk.parseGenesis(text('genesis.json')),
  urls: ETALON_URL.split(' '),
  identity,
})
const note = ['logbook', 'append', { category: 'note', subject: 'sdk', payload: 'text' }]
const KEY = 'identity/organizations/maker'
const chain = { by: 'subject', name: 'scale' }

const CALLS = {
  clockAheadMs: () => client.clockAheadMs,
  encode: async () => typeof (await client.encode(...note)).id,
  status: () => client.status(),
  receipt: () => client.receipt(TRANSACTION),
  content: () => client.content(TRANSACTION),
  block: () => client.block(Number(HEIGHT)),
  outcome: () => {
    const { bytes, ...known } = JSON.parse(text('transaction.json'))
    return client.outcome({ ...known, bytes: Uint8Array.fromBase64(bytes) })
  },
  height: () => client.height(),
  blocks: async () => (await Array.fromAsync(client.blocks({ from: 1, to: await client.height() }))).length,
  query: () => client.query('governance', 'view', {}),
  confirmedQuery: () => client.confirmedQuery('governance', 'view', {}),
  state: () => client.state(KEY),
  keys: () => client.keys('identity/organizations/'),
  entries: () => client.entries('identity/organizations/'),
  stateFile: async () => JSON.parse(await client.stateFile(KEY)).answer.value,
  quorumState: () => client.quorumState(KEY),
  anchoredRecords: () => Array.fromAsync(sdk.anchoredRecords(client, 'm-1'), (it) => it.data),
  judgedRecords: async () => (await Array.fromAsync(sdk.judgedRecords(client, 'm-1'))).length,
  currentVerdict: async () => sdk.currentVerdict(client, await client.receipt(ANCHORING)),
  verifyRecord: () => sdk.verifyRecord(client, { instrument: 'm-6', format: 'ocmf', message: text('record.ocmf') }),
  endOfChain: () => sdk.endOfChain(client, sdk.logChain(chain)),
  eventsOfChain: () => Array.fromAsync(sdk.eventsOfChain(client, sdk.logChain(chain)), (it) => it.data),
  listLog: () => Array.fromAsync(sdk.listLog(client, chain), (it) => it.data),
  exportLog: async () => (await sdk.exportLog(client, chain)).entries,
  submit: () => client.submit(...note),
  submitEncoded: async () => client.submitEncoded(await client.encode(...note)),
  contract: () => client.contract({ name: 'logbook', methods: { append: {} }, queries: {} }).append(note[2]),
  'log.submit': () => client.log('orders').submit(Uint8Array.of(1)),
  measure: () => client.measure({ system: 'own-heat', version: '1.0.0', rawData: Uint8Array.of(1) }),
  async channel() {
    const channel = await client.channel()
    const transaction = await client.encode(...note)
    const { kind } = await channel.submit(transaction)
    channel.close()
    // A channel's refusal proves nothing, so its documentation has the caller settle the outcome.
    return kind === 'final' ? kind : client.outcome(transaction)
  },
}

function printable(key, value) {
  // A receipt's file is JSON too, and is compared field by field.
  if (key === 'file' && typeof value === 'string') return JSON.parse(value)
  return value instanceof Uint8Array ? value.toHex() : value
}

try {
  console.log(JSON.stringify({ result: await CALLS[process.argv[2]]() }, printable))
} catch (error) {
  if (!(error instanceof sdk.EtalonError)) throw error
  console.log(JSON.stringify({ error: { code: error.code, message: error.message, remedy: error.remedy } }))
  process.exitCode = error instanceof sdk.OutcomeUnknownError ? 3 : 1
}
