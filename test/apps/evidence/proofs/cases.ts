import { linksProblem } from '../../../../src/apps/evidence/block-export.ts'
import { outcomeOf } from '../../../../src/apps/records/batch-record.ts'
import { nativeSuite } from '../../../../src/base/crypto/native.ts'
import type { CryptoSuite } from '../../../../src/base/crypto/suite.ts'
import { parseExactJson } from '../../../../src/base/exact-json.ts'
import { withoutMark } from '../../../../src/base/file-text.ts'
import { blockProblem } from '../../../../src/client/reads/block-document.ts'
import {
  LightClient,
  parseGenesis,
  readBatchRecord,
  readFleetRecord,
  readStateFile,
} from '../../../../src/entries/client.ts'
import type { ViewLinkDocument } from '../../../../src/protocol/codec/view-links.ts'

/** The form of test/vectors/proofs/files.json, and the verdicts of this implementation. */

export type Edit = readonly [at: number, length: number, text: string]

export interface Files {
  readonly networks: Record<string, { genesis: string; id: string; links: ViewLinkDocument[] }>
  readonly bases: { network: string; text: string }[]
  readonly cases: { name: string; base: number; edit: Edit; verdict: string }[]
}

export const ascii = (json: string): string =>
  json.replace(/[\u007f-\uffff]/g, (it) => `\\u${it.charCodeAt(0).toString(16).padStart(4, '0')}`)

export function editOf(from: string, to: string): Edit {
  let [at, end] = [0, 0]
  const shorter = Math.min(from.length, to.length)
  while (at < shorter && from[at] === to[at]) at++
  while (at + end < shorter && from[from.length - 1 - end] === to[to.length - 1 - end]) end++
  return [at, from.length - at - end, to.slice(at, to.length - end)]
}

/** Most mutations leave most signatures as they are. */
function rememberingSuite(): CryptoSuite {
  const good = new Set<string>()
  return {
    ...nativeSuite,
    verifyEd25519(key, message, signature) {
      const name = `${key.length} ${signature.length} ${Buffer.concat([key, signature, message]).toString('latin1')}`
      if (!good.has(name) && nativeSuite.verifyEd25519(key, message, signature)) good.add(name)
      return good.has(name)
    },
  }
}

/** Returns the function that gives the verdict on an edited base. */
export function judgeOf({ networks, bases }: Pick<Files, 'networks' | 'bases'>) {
  const suite = rememberingSuite()
  const geneses = new Map(Object.entries(networks).map(([name, { genesis }]) => [name, parseGenesis(genesis)]))
  return (base: number, [at, length, insert]: Edit): string => {
    const { network, text } = bases[base] as Files['bases'][number]
    const light = new LightClient(geneses.get(network) as never, suite)
    if (text.startsWith('{"format":"etalon-block-1"')) linksProblem(light, networks[network]?.links ?? [])
    try {
      return verdictOn(light, suite, text.slice(0, at) + insert + text.slice(at + length))
    } catch (error) {
      if (error instanceof SyntaxError || (error as Error).name === 'EtalonError') return 'not-proven'
      throw error
    }
  }
}

function verdictOn(light: LightClient, suite: CryptoSuite, text: string): string {
  const { format, height } = JSON.parse(withoutMark(text)) ?? {}
  const unless = (problem: unknown) => (problem ? 'not-proven' : 'proven')
  if (format === 'etalon-receipt-1') return unless('problem' in light.readReceipt(text))
  if (format === 'etalon-state-1') return unless(!readStateFile(light, suite.sha256, text))
  if (format === 'etalon-block-1')
    return unless(blockProblem(light, suite.sha256, parseExactJson(withoutMark(text)), height))
  const verdict = (format === 'etalon-fleet-record-1' ? readFleetRecord : readBatchRecord)(light, suite, text)
  return `${outcomeOf(verdict)} ${verdict.cryptographic.verdict} ${verdict.legal?.status ?? '-'}`
}
