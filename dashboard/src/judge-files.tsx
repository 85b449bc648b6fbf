import { fuelEvidenceOf } from '../../src/apps/fuel/browser.js'
import { judgeResult } from '../../src/apps/measuring/browser.js'
import {
  approvalNotice,
  instrumentStateKey,
  judgeAnchored,
  readBatchRecord,
  readFleetRecord,
  resultSigner,
} from '../../src/apps/records/index.js'
import { toHex } from '../../src/base/bytes.js'
import { nobleSuite } from '../../src/base/crypto/index.js'
import type { EtalonError } from '../../src/base/errors.js'
import { verifiedReceipt } from '../../src/client/calls/verified-receipt.js'
import { LightClient } from '../../src/client/light-client.js'
import { readStateFile } from '../../src/client/reads/state-file.js'
import type { InstrumentRecord } from '../../src/metrology/rules/pki/key-status.js'
import { soleSigners } from '../../src/protocol/chain/index.js'
import { parseGenesis } from '../../src/protocol/codec/genesis.js'
import { ProvenFuel } from './fuel/proven.js'
import { type JudgedSeries, type SeriesJudge, seriesJudge } from './judge-series.js'
import { originOf } from './origin.js'
import { BatchRecord, recordSentence } from './parts/batch-record.js'
import { Card } from './parts/card.js'
import { OriginFields, originText } from './parts/origin.js'
import { type CheckedReceipt, Receipt } from './parts/receipt.js'
import { receiptSentence } from './parts/receipt-verdict.js'
import { Value } from './parts/value.js'
import { problemText } from './texts.js'
import { t } from './verify-texts.js'

/** Computes the verdict for each file on the verification page. */

export interface NamedFile {
  readonly name: string
  readonly text: string
}

export interface Files {
  readonly genesis: readonly NamedFile[]
  /** Receipts, batch record files and series. */
  readonly evidence: readonly NamedFile[]
  readonly state: readonly NamedFile[]
  /** Plain files of signed records. */
  readonly records: readonly NamedFile[]
}

export interface Judged extends JudgedSeries {
  readonly name: string
  /** Present for a series, whose verdict takes longer. */
  readonly series?: SeriesJudge
}

interface Network {
  readonly light: LightClient
  readonly genesis: string
}

/** Returns the format that a file names, without its number. */
export const formatOf = (text: string): string | undefined => /"format"\s*:\s*"(etalon-[a-z-]+)-[0-9]+"/.exec(text)?.[1]

const failure = (key: 'notVerified' | 'proofNotUsed' | 'recordNotProven' | 'genesisNotUsed', error: unknown) => ({
  sentence: { isGood: false, text: t(key, { problem: problemText(error) }) },
})

/**
 * Returns a verdict for each file. A usable genesis gets none, and neither does a single state file that accompanies a
 * single evidence file.
 */
export function judgeFiles({ genesis, evidence, state }: Files): readonly Judged[] {
  const networks: Network[] = []
  const unusable: Judged[] = []
  for (const { name, text } of genesis) {
    try {
      networks.push({ light: new LightClient(parseGenesis(text)), genesis: text })
    } catch (error) {
      unusable.push({ name, ...failure('genesisNotUsed', error) })
    }
  }
  const [first] = networks
  if (first === undefined) return unusable
  // This only selects a genesis. The verification compares the ids.
  const networkOf = (text: string) => networks.find(({ light }) => text.includes(toHex(light.networkId))) ?? first
  const [onlyState] = state.length === 1 && evidence.length === 1 ? state : []
  const judgeAll = (): readonly Judged[] => {
    const states = state.map(({ name, text }) => ({ name, text, ...judgeState(networkOf(text), text) }))
    const judged = evidence.map(({ name, text }) => {
      const network = networkOf(text)
      const newest = (instrument: string | undefined) =>
        states
          .filter(
            (it) => it.network === network && instrument !== undefined && it.key === instrumentStateKey(instrument),
          )
          .sort((a, b) => b.height - a.height)[0]
      // A user who provides one state file for one evidence file expects it to be used, so a mismatch is an error.
      const stateOf = (instrument: string | undefined) => (onlyState ?? newest(instrument))?.text
      const format = formatOf(text)
      if (format === 'etalon-series') {
        const series = seriesJudge(network.light, [text], stateOf(/"instrument"\s*:\s*"([^"]+)"/.exec(text)?.[1]))
        return { name, sentence: { text: t('readingFiles') }, series }
      }
      return { name, ...(format?.endsWith('-record') ? judgeRecord : judgeReceipt)(network, text, stateOf) }
    })
    if (evidence.length > 0) return onlyState === undefined ? [...judged, ...states] : judged
    return states.length === 1 ? states.map((it) => ({ ...it, sentence: it.alone })) : states
  }
  // One file may contain the recovery that abandoned another file's block, so a first pass collects all view links.
  if (evidence.length + state.length > 1) judgeAll()
  return [...unusable, ...judgeAll()]
}

/**
 * Returns a judge for the total if the files are several series and one genesis. It does not accept extra state files.
 */
export function sumOfFiles({ genesis, evidence, state, records }: Files): Judged | undefined {
  const [only, other] = genesis
  const areSeries = evidence.length > 1 && evidence.every(({ text }) => formatOf(text) === 'etalon-series')
  if (!areSeries || only === undefined || other !== undefined || state.length + records.length > 0) return undefined
  const texts = evidence.map(({ text }) => text)
  return {
    name: '',
    sentence: { text: t('readingFiles') },
    series: seriesJudge(new LightClient(parseGenesis(only.text)), texts),
  }
}

/** Returns the state file by which to judge a record of an instrument. */
type StateOf = (instrument: string | undefined) => string | undefined

function judgeReceipt({ light, genesis }: Network, text: string, stateOf: StateOf): Omit<Judged, 'name'> {
  let checked: CheckedReceipt
  try {
    const read = light.readReceipt(text)
    if ('problem' in read) throw new Error(read.problem)
    const receipt = verifiedReceipt(light.networkId, read.proven)
    checked = {
      receipt,
      origin: originOf(light, text),
      ...soleSigners(light.genesis, read.proven),
      signer: judgeResult(receipt),
      genesis,
      isAlone: true,
    }
  } catch (error) {
    return failure('notVerified', error)
  }
  const event = checked.receipt.events.find(({ name }) => name === 'pki/anchored' || name === 'pki/batch-anchored')
  const named = (event?.data as { readonly instrument: string } | undefined) ?? resultSigner(checked.receipt)
  const state = stateOf(named?.instrument)
  if (state !== undefined) {
    try {
      const proven = readStateFile(light, nobleSuite.sha256, state)
      const current = { legal: judgeAnchored(proven, checked.receipt), knownAtHeight: proven.height }
      const notice = approvalNotice(proven.value as InstrumentRecord | undefined)
      checked = { ...checked, ...notice, current, signer: judgeResult(checked.receipt, proven), state }
    } catch (error) {
      return failure('proofNotUsed', error)
    }
  }
  return { sentence: receiptSentence(checked), details: <Receipt {...checked} /> }
}

function judgeRecord({ light }: Network, text: string, stateOf: StateOf): Omit<Judged, 'name'> {
  const read = formatOf(text) === 'etalon-fleet-record' ? readFleetRecord : readBatchRecord
  try {
    const own = read(light, nobleSuite, text)
    const state = stateOf(own.instrument)
    const verdict = state === undefined ? own : read(light, nobleSuite, text, state)
    const origin = originOf(light, text)
    return { sentence: recordSentence(verdict, origin), details: <BatchRecord verdict={verdict} origin={origin} /> }
  } catch (error) {
    const advice = (error as EtalonError).code === 'proof/not-proven' ? { note: t('recordNotProvenNote') } : {}
    return { sentence: { ...failure('recordNotProven', error).sentence, ...advice } }
  }
}

/**
 * Verifies a state file.
 * @returns its verdict, a separate sentence for when it is the only file, and its key and height if it is proven
 */
function judgeState(network: Network, text: string) {
  try {
    const state = readStateFile(network.light, nobleSuite.sha256, text)
    const { key, height, value } = state
    const fuel = fuelEvidenceOf(nobleSuite.sha256, state, text)
    const origin = originOf(network.light, text)
    const note = originText(origin)
    const details = (
      <>
        <ProvenFuel of={fuel} />
        <Card title={key}>
          <Value value={value} />
          <OriginFields of={origin} />
        </Card>
      </>
    )
    const sentence = { isGood: true, text: t('validState', { key, height }), note }
    // Use a neutral colour, because green would look like an endorsement of a suspect station.
    const alone = { text: t(fuel === undefined ? 'proofAlone' : 'validState', { key, height }), note }
    return { network, key, height, sentence, alone, details }
  } catch (error) {
    const { sentence } = failure('proofNotUsed', error)
    return { network, key: undefined, height: 0, sentence, alone: sentence }
  }
}
