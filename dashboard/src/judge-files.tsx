import { fuelEvidenceOf } from '../../src/apps/fuel/browser.ts'
import { judgeResult } from '../../src/apps/measuring/browser.ts'
import {
  approvalNotice,
  judgeAnchored,
  readBatchRecord,
  readDatedState,
  readFleetRecord,
  resultSigner,
} from '../../src/apps/records/index.ts'
import { toHex } from '../../src/base/bytes.ts'
import { nobleSuite } from '../../src/base/crypto/index.ts'
import { verifiedReceipt } from '../../src/client/calls/verified-receipt.ts'
import { LightClient } from '../../src/client/light-client.ts'
import type { InstrumentRecord } from '../../src/metrology/rules/pki/key-status.ts'
import { soleSigners } from '../../src/protocol/chain/index.ts'
import { parseGenesis } from '../../src/protocol/codec/genesis.ts'
import { type ChosenFile, formatOf } from './chosen-files.ts'
import { failure } from './file-cause.ts'
import { formatTime } from './format.ts'
import { ProvenFuel } from './fuel/proven.tsx'
import { InstrumentProofs, type Network, type Proof } from './instrument-proofs.ts'
import { recordsJudge } from './judge-records.tsx'
import { type JudgedSeries, type SeriesJudge, seriesJudge, sumJudge } from './judge-series.tsx'
import { smartMeterJudge } from './judge-smart-meter.tsx'
import { setNames } from './names.ts'
import { originOf } from './origin.ts'
import { BatchRecord, recordSentence } from './parts/batch-record.tsx'
import type { BillKind } from './parts/bill-form.tsx'
import { Card } from './parts/card.tsx'
import { nameOfFile } from './parts/file-list.tsx'
import { OriginFields, originText } from './parts/origin.tsx'
import { type CheckedReceipt, Receipt } from './parts/receipt.tsx'
import { receiptSentence } from './parts/receipt-verdict.tsx'
import { Value } from './parts/value.tsx'
import type { Sentence } from './parts/verdict.tsx'
import { t } from './verify-texts.ts'

/** Computes the verdicts on the verification page. They depend on nothing but the list of files. */

export interface Judged extends JudgedSeries {
  readonly name: string
  /** Present if the verdict depends on what the bill says. `sentence` is then only a placeholder. */
  readonly bill?: { readonly kind: BillKind; readonly judge: SeriesJudge; readonly proof?: string | undefined }
}

export interface Verdicts {
  readonly each: readonly Judged[]
  /** The verdict on the total, if the files to check are several series. */
  readonly sum?: Judged | undefined
  /** The files that play no part in a verdict, with the reason. */
  readonly unused: ReadonlyMap<ChosenFile, string>
  readonly lacksGenesis: boolean
}

type Verdict = Omit<Judged, 'name'>

const ofBill = (kind: BillKind, judge: SeriesJudge, proof?: string): Verdict => ({
  sentence: { text: t('readingFiles') },
  bill: { kind, judge, proof },
})

const problemOf = (file: ChosenFile): string =>
  file.problem === undefined ? '' : t(file.problem[0], { name: nameOfFile(file), ...file.problem[1] })

export function judgeFiles(files: readonly ChosenFile[]): Verdicts {
  const of = (...kinds: readonly ChosenFile['kind'][]) => files.filter(({ kind }) => kinds.includes(kind))
  const { networks, unusable } = readNetworks(of('genesis'))
  // Two networks may give one id different names.
  setNames(networks.length === 1 ? (networks[0]?.light.genesis.organizations ?? []) : [])
  // This only selects a genesis. The verification compares the ids.
  const networkOf = (text: string) => networks.find(({ light }) => text.includes(toHex(light.networkId))) ?? networks[0]
  const noGenesis: Verdict = { sentence: unusable[0]?.sentence ?? { text: t('noGenesis'), note: t('noGenesisNote') } }
  const signed = of('receipt', 'record', 'series', 'state')
  const exports = of('export')
  const isEmpty = of('records', 'unreadable').length + signed.length + exports.length === 0
  const strays = of('other', 'attachment')
  // Without anything else to check, these files are what the user asks about.
  const refused = isEmpty ? (of('other').length > 0 ? of('other') : strays) : of('unreadable')
  const alone = isEmpty && refused.length === 0 ? of('proof') : []

  const judgeSigned = (proofs: InstrumentProofs) =>
    [...signed, ...alone].map((file): Judged => {
      const network = networkOf(file.text)
      const verdict = network ? judgeFile(file, network, proofs, alone.length === 1) : noGenesis
      return { name: nameOfFile(file), ...verdict }
    })
  // One file may contain the recovery that abandoned another file's block, so a first pass collects all view links.
  if (signed.length + of('proof').length > 1) judgeSigned(new InstrumentProofs(of('proof'), networkOf))
  const proofs = new InstrumentProofs(of('proof'), networkOf)
  const judged = judgeSigned(proofs)
  const lacksGenesis = networks.length === 0 && judged.length + Math.min(exports.length, of('proof').length) > 0
  const each = [
    ...(lacksGenesis && exports.length + of('records').length + refused.length === 0 ? judged.slice(0, 1) : judged),
  ]
  // A gateway may not export a whole billing period at once, so all exports share one verdict.
  if (exports.length > 0) {
    const verdict = networks.length === 0 && of('proof').length > 0 ? noGenesis : judgeExports(exports, proofs)
    each.push({ name: exports.map(nameOfFile).join(', '), ...verdict })
  }
  for (const file of of('records')) each.push({ name: file.name, ...ofBill('records', recordsJudge(file.text)) })
  for (const file of refused) each.push({ name: file.name, sentence: { isGood: false, text: problemOf(file) } })

  const unused = new Map([
    ...strays.filter((file) => !refused.includes(file)).map((file) => [file, problemOf(file)] as const),
    ...(lacksGenesis ? [] : unusable.map(({ file, sentence }) => [file, sentence.text] as const)),
    ...(lacksGenesis || alone.length > 0 ? [] : proofs.unused()),
  ])
  if (each.length === 0 && networks.length === 0 && unusable.length > 0)
    return { each: [{ name: '', ...noGenesis }], unused: new Map(), lacksGenesis: true }
  const [first] = signed
  const light = first && networkOf(first.text)?.light
  const isSum = light !== undefined && each.length > 1 && each.every(({ bill }) => bill?.kind === 'series')
  const parts = each.flatMap(({ bill }) => bill ?? [])
  const texts = signed.map(({ text }) => text)
  const sum = isSum ? { name: '', ...ofBill('sum', sumJudge(light, texts, parts)) } : undefined
  return { each, sum, unused, lacksGenesis }
}

function readNetworks(files: readonly ChosenFile[]) {
  const networks: Network[] = []
  const unusable: { readonly file: ChosenFile; readonly sentence: Sentence }[] = []
  for (const file of files) {
    try {
      networks.push({ light: new LightClient(parseGenesis(file.text)), genesis: file.text })
    } catch (error) {
      unusable.push({ file, sentence: failure('genesisNotUsed', error, file) })
    }
  }
  return { networks, unusable }
}

/** Returns the proof by which to judge the readings of an instrument. */
type ProofOf = (instrument: string | undefined) => Proof | undefined

function judgeFile(file: ChosenFile, network: Network, proofs: InstrumentProofs, isAlone: boolean): Verdict {
  const { kind, text } = file
  const proofOf: ProofOf = (instrument) => proofs.ofInstrument(network, instrument)
  if (kind === 'receipt') return judgeReceipt(network, text, proofOf)
  if (kind === 'record') return judgeRecord(network, text, proofOf)
  if (kind !== 'series') return judgeState(network, file, isAlone)
  const proof = proofOf(/"instrument"\s*:\s*"([A-Za-z0-9][^"]*)"/.exec(text)?.[1])
  if (proof?.failure !== undefined) return { sentence: proof.failure }
  return ofBill('series', seriesJudge(network.light, text, proof?.file.text), proof?.file.text)
}

function judgeExports(exports: readonly ChosenFile[], proofs: InstrumentProofs): Verdict {
  const texts = exports.map(({ text }) => text)
  const own = proofs.ofExports(texts)
  const [first] = own
  if (first?.failure !== undefined) return { sentence: first.failure }
  const attesting = first && { light: first.network.light, texts: own.map(({ file }) => file.text) }
  const names = own.map(({ file }) => nameOfFile(file))
  return ofBill('smart-meter', smartMeterJudge(texts, attesting, names))
}

function judgeReceipt({ light, genesis }: Network, text: string, proofOf: ProofOf): Verdict {
  const read = light.readReceipt(text)
  if ('problem' in read) return { sentence: failure('notVerified', undefined, { text, light }) }
  const receipt = verifiedReceipt(light.networkId, read.proven)
  let checked: CheckedReceipt = {
    receipt,
    origin: originOf(light, text),
    ...soleSigners(light.genesis, read.proven),
    signer: judgeResult(receipt),
    genesis,
    isAlone: true,
  }
  const event = receipt.events.find(({ name }) => name === 'pki/anchored' || name === 'pki/batch-anchored')
  const named = (event?.data as { readonly instrument: string } | undefined) ?? resultSigner(receipt)
  const proof = proofOf(named?.instrument)
  if (proof?.failure !== undefined) return { sentence: proof.failure }
  if (proof !== undefined) {
    const { state: proven, file } = proof
    try {
      const current = { legal: judgeAnchored(proven, receipt), knownAtHeight: proven.height }
      const notice = approvalNotice(proven.value as InstrumentRecord | undefined)
      checked = { ...checked, ...notice, current, signer: judgeResult(receipt, proven), state: file.text }
    } catch (error) {
      return { sentence: failure('proofNotUsed', error, { name: nameOfFile(file), text: file.text }) }
    }
  }
  return { sentence: receiptSentence(checked), details: <Receipt {...checked} /> }
}

function judgeRecord({ light }: Network, text: string, proofOf: ProofOf): Verdict {
  const read = formatOf(text) === 'etalon-fleet-record' ? readFleetRecord : readBatchRecord
  try {
    const own = read(light, nobleSuite, text)
    const proof = proofOf(own.instrument)
    if (proof?.failure !== undefined) return { sentence: proof.failure }
    const verdict = proof === undefined ? own : read(light, nobleSuite, text, proof.file.text)
    const origin = originOf(light, text)
    return { sentence: recordSentence(verdict, origin), details: <BatchRecord verdict={verdict} origin={origin} /> }
  } catch (error) {
    return { sentence: failure('recordNotProven', error, { text, light }) }
  }
}

/** @param isAlone whether it is an instrument's proof, and the only file */
function judgeState({ light }: Network, file: ChosenFile, isAlone: boolean): Verdict {
  const { text, kind } = file
  try {
    const state = readDatedState(light, nobleSuite.sha256, text)
    const { key, height, value, provenAtMs } = state
    const origin = originOf(light, text)
    const details = (
      <>
        <ProvenFuel of={fuelEvidenceOf(nobleSuite.sha256, state, text)} />
        <Card title={key}>
          <Value value={value} />
          <OriginFields of={origin} />
        </Card>
      </>
    )
    // Use a neutral colour, because green would look like an endorsement of a suspect station or a revoked key.
    const note = `${t('proofTime', { time: formatTime(provenAtMs) })} ${originText(origin)}`
    const sentence = { text: t(isAlone ? 'proofAlone' : 'validState', { key, height }), note }
    return { sentence, details, isValid: true }
  } catch (error) {
    const subject = kind === 'proof' ? 'proofNotUsed' : 'entryNotProven'
    return { sentence: failure(subject, error, { name: nameOfFile(file), text, light }) }
  }
}
