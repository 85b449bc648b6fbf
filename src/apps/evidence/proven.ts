import { nativeSuite } from '../../base/crypto/native.js'
import { defined } from '../../base/defined.js'
import { usage } from '../../base/errors.js'
import { fileText, textLines } from '../../base/file-text.js'
import type { LightClient } from '../../client/index.js'
import type { Digest, Genesis, Height } from '../../protocol/types/index.js'
import { readSeries } from '../bills/index.js'
import { fuelEvidenceOf } from '../fuel/index.js'
import { outcomeOf, readBatchRecord, readDatedState, readFleetRecord } from '../records/index.js'
import { verifyExport } from './block-export.js'
import { badOption, type EvidenceOptions, type EvidenceVerdict } from './interface.js'
import type { EvidenceKind } from './kind.js'
import { verifyLogExport } from './log-export.js'
import { verifyReceipt } from './receipt.js'
import { RecordingClient } from './recording-client.js'

/**
 * Verifies a file, and returns the headers on which its verdict rests.
 * @param proof as in `EvidenceOptions`
 * @throws EtalonError as `verifyEvidence`, and `cli/usage` for a kind of file that takes no time stamps
 */
export async function headersOf(
  { kind, bytes }: { readonly kind: EvidenceKind | 'ledger'; readonly bytes?: Uint8Array | undefined },
  genesis: Genesis,
  proof: string | undefined,
): Promise<ReadonlyMap<Digest, Height>> {
  if (
    bytes === undefined ||
    kind === 'ledger' ||
    kind === 'records' ||
    kind === 'certificate' ||
    kind === 'smart-meter-export' ||
    kind === 'divergence' ||
    kind === 'block-export'
  ) {
    throw usage(
      'time stamps do not apply to this kind of file',
      'Pass a receipt, a proof, a series, or a logbook export.',
    )
  }
  const light = new RecordingClient(genesis, nativeSuite)
  await verifyProven(light, kind, fileText(bytes), { proof })
  return light.headers
}

/** Verifies a file that a network has signed. */
export async function verifyProven(
  light: LightClient,
  kind: Exclude<EvidenceKind, 'records' | 'certificate' | 'smart-meter-export'>,
  text: string,
  options: EvidenceOptions,
): Promise<EvidenceVerdict> {
  const { proof } = options
  switch (kind) {
    case 'receipt': {
      const verdict = verifyReceipt(light, text, proof === undefined ? undefined : { name: 'the proof', text: proof })
      if (proof === undefined || verdict.verdicts !== undefined) return { kind, ...verdict }
      throw badOption('the proof option applies only to the receipt of an anchored record')
    }
    case 'state': {
      const state = readDatedState(light, nativeSuite.sha256, text)
      return { kind, valid: true, ...state, ...defined({ fuel: fuelEvidenceOf(nativeSuite.sha256, state, text) }) }
    }
    case 'batch-record': {
      const verdict = readBatchRecord(light, nativeSuite, text, proof)
      return { kind, valid: outcomeOf(verdict) === 'valid', ...verdict }
    }
    case 'fleet-record': {
      const verdict = readFleetRecord(light, nativeSuite, text, proof)
      return { kind, valid: outcomeOf(verdict) === 'valid', ...verdict }
    }
    case 'series':
      return { kind, ...(await readSeries(light, nativeSuite, text, options)) }
    case 'log-export':
      return { kind, valid: true, ...verifyLogExport(light, text) }
    case 'divergence':
      // Loaded on demand, because only this kind of file needs the contracts, which are large.
      return { kind, ...(await (await import('./divergence.js')).verifyDivergence(light.genesis, text)) }
    case 'block-export':
      return { kind, ...(await verifyExport(light, () => textLines(text), 'the file')) }
  }
}
