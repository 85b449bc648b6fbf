import { readFileSync } from 'node:fs'
import { toHex } from '../../../../src/base/bytes.ts'
import { LightClient, parseGenesis } from '../../../../src/entries/client.ts'
import { ascii, editOf, type Files } from './cases.ts'
import { recordFiles } from './make-records.ts'

const fixture = (path: string) => readFileSync(`test/fixtures/${path}`, 'utf8')

/** Sets the value at a path with dots. A function gets the old value, and `undefined` removes the member. */
function withValue(text: string, path: string, change: unknown): string {
  const document = JSON.parse(text)
  const names = path.split('.')
  const name = names.pop() as string
  const parent = names.reduce((value, it) => value[it], document)
  parent[name] = typeof change === 'function' ? change(parent[name]) : change
  return ascii(JSON.stringify(document))
}

const plus = (more: number) => (number: number) => number + more
const shorter = (list: unknown[]) => list.slice(1)
const reversed = (list: unknown[]) => list.toReversed()
const longer = (list: unknown[]) => [...list, list[0]]
const flipped = (text: string) => text.slice(0, 8) + (text[8] === 'a' ? 'b' : 'a') + text.slice(9)

/** Shortens a record's message without changing the bytes of its leaf. */
function withMovedLine(record: { message: string; signature: string }) {
  const [first, ...rest] = record.message.split('\n')
  return { ...record, signature: `${record.signature}\n${first}`, message: rest.join('\n') }
}

/** Files of both releases, and of a new network. Each change makes its file `not-proven`, unless it states a verdict. */
export async function fileVectors(): Promise<Files> {
  const files: Files = { networks: {}, bases: [], cases: [] }
  const found = (name: string, genesis: string, links = []) => {
    files.networks[name] = { genesis, id: toHex(new LightClient(parseGenesis(genesis)).networkId), links }
  }
  const add = (network: string, name: string, given: string, verdict = 'proven') => {
    const text = ascii(JSON.stringify(JSON.parse(given)))
    const base = files.bases.push({ network, text }) - 1
    files.cases.push({ name, base, edit: [0, 0, ''], verdict })
    const edited = (what: string, to: string, result = 'not-proven') => {
      files.cases.push({ name: `${name}: ${what}`, base, edit: editOf(text, to), verdict: result })
      return cases
    }
    const cases = {
      with: (what: string, path: string, change: unknown, result?: string) =>
        edited(what, withValue(text, path, change), result),
      spelled: (what: string, old: string, now: string, result?: string) =>
        edited(what, text.replace(old, now), result),
    }
    return cases
  }
  const recovered = fixture('1e5742b/receipts/after-recovery.json')
  found('recovered', fixture('1e5742b/network/genesis.json'), JSON.parse(recovered).proof.views)
  found('format-2', fixture('138621a/network/genesis.json'))
  const made = await recordFiles()
  found('records', made.genesis)

  add('recovered', 'receipt', fixture('1e5742b/receipts/logbook.json'))
    .spelled('byte order mark and white space', '{', '\ufeff {\r\n', 'proven')
    .spelled('another spelling of 0', '"index":0', '"index":-0.0e1', 'proven')
    .spelled('repeated member', '"index":0', '"index":0,"index":0')
    .spelled('number that a double rounds', '"regency":1', '"regency":1.00000000000000000001')
    .with('another status', 'status', 'refused')
    .with('another height', 'height', plus(1))
    .with('further member', 'note', 'true')
    .with('empty links', 'proof.views', [])
    .with('another receipt', 'proof.receipt', flipped)
    .with('base64 with a line feed', 'proof.header', (it: string) => `${it}\n`)
    .with('another regency', 'proof.certificate.regency', plus(1))
    .with('regency with a fraction', 'proof.certificate.regency', plus(0.5))
    .with('regency is true', 'proof.certificate.regency', true)
    .with('no regency', 'proof.certificate.regency', undefined)
    .with('no quorum', 'proof.certificate.signatures', shorter)
    .with('signers descending', 'proof.certificate.signatures', reversed)
    .with('signer twice', 'proof.certificate.signatures', longer)
    .with('wrong signature', 'proof.certificate.signatures.1.signature', flipped)
  add('recovered', 'refusal', fixture('1e5742b/receipts/refused.json'))
  add('recovered', 'receipt after a view change', fixture('1e5742b/receipts/fuel.json'))
    .with('no links', 'proof.views', undefined)
    .with('link twice', 'proof.views', longer)
    .with('other replicas', 'proof.views.0.replicas', reversed)
    .with('link without a quorum', 'proof.views.0.certificate.signatures', shorter)
  add('recovered', 'receipt after a recovery', recovered)
    .with('links descending', 'proof.views', reversed)
    .with('as an ordinary link', 'proof.views.1.recovery', undefined)
    .with('another reason', 'proof.views.1.recovery.reason', 'other')
    .with('another time', 'proof.views.1.recovery.timeMs', plus(1))
    .with('too few organizations', 'proof.views.1.recovery.signatures', (list: unknown[]) => list.slice(0, 2))
    .with('organizations descending', 'proof.views.1.recovery.signatures', reversed)
    .with('key not in the state', 'proof.views.1.recovery.signatures.0.key.siblings', shorter)
    .with('wrong signature', 'proof.views.1.recovery.signatures.0.signature', flipped)
  add('recovered', 'receipt of format 2 under another genesis', fixture('138621a/receipts/refused.json'), 'not-proven')
  add('format-2', 'receipt of format 2', fixture('138621a/receipts/fuel.json'))
    .with('empty links', 'proof.views', [])
    .with('regency 0', 'proof.certificate.regency', 0)
    .with('regency 1', 'proof.certificate.regency', 1)
  add('format-2', 'receipt of format 2 in view 0', fixture('138621a/receipts/vouched.json'))
  add('records', 'receipt among others', made.receipt)
    .with('another index', 'proof.index', plus(-1))
    .with('spare sibling', 'proof.path', longer)
    .with('path from the root', 'proof.path', reversed)

  add('recovered', 'value', fixture('1e5742b/files/meter.proof.json'))
    .with('another value', 'answer.value', flipped)
    .with('claimed absent', 'answer.value', null)
    .with('another key', 'key', 'pki/instruments/other')
    .with('names a replica', 'answer.replica', 0)
    .with('no certificate', 'answer.certificate', null)
  add('recovered', 'value in view 0', fixture('1e5742b/files/first-view.proof.json')).with(
    'links absent',
    'views',
    undefined,
  )
  add('recovered', 'absence', fixture('1e5742b/files/absent.proof.json'))
    .spelled('zeros written out', ',null,', `,"${'00'.repeat(32)}",`, 'proven')
    .with('claimed present', 'answer.value', 'e30=')
    .with('siblings from the leaf', 'answer.proof.siblings', reversed)
  add('format-2', 'value of format 2', fixture('138621a/files/meter.proof.json'))
  add('format-2', 'absence of format 2', fixture('138621a/files/absent.proof.json'))
  add('records', 'absence beside another entry', made.absent)
    .with('without that entry', 'answer.proof.other', undefined)
    .with('with another entry', 'answer.proof.other.valueHash', flipped)

  const blocks = fixture('1e5742b/files/blocks.jsonl')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))
  const [first, second, third] = blocks
  const above = {
    ...first.proof,
    headers: [second.proof.header, third.proof.header],
    certificate: third.proof.certificate,
  }
  add('recovered', 'block under a higher certificate', JSON.stringify({ ...first, proof: above }))
    .with('gap in the headers', 'proof.headers', shorter)
    .with('no headers', 'proof.headers', undefined)
  add('recovered', 'block after a view change', JSON.stringify(blocks.at(-1)))
    .with('certificate names the view before', 'proof.certificate.view', 0)
    .with('empty headers', 'proof.headers', [])
  add('records', 'block', made.block)
    .with('a receipt less', 'proof.receipts', shorter)
    .with('transactions in another order', 'transactions', reversed)

  add('recovered', 'record of release 1e5742b', fixture('1e5742b/files/batch-record.json'), 'valid good active')
  add(
    'format-2',
    'record of format 2, without a state',
    fixture('138621a/files/batch-record.json'),
    'not-checked not-checked -',
  )
  for (const { name, text, verdict } of made.files) {
    const cases = add('records', `record, ${name}`, text, verdict)
    if (name === 'two lines in a batch') cases.with('first line moved into the signature', 'record', withMovedLine)
    if (name !== 'etalon-1' && name !== 'in a batch') continue
    const state = name === 'etalon-1' ? 'state' : 'instrument'
    cases
      .with('another message', 'record.message', '17.31 kWh')
      .with('counter as a text', 'record.counter', String)
      .with('another index', 'index', plus(1))
      .with('further member', 'record.note', '')
      .with('receipt of something else', 'receipt', made.receipt)
      .with('state of another key', state, made.absent)
      .with('no state', state, undefined, 'not-checked not-checked -')
      .with('state from before the batch', state, made.early, 'undecided good active')
  }
  return files
}
