import { nativeSuite } from '../../base/crypto/native.ts'
import { defined } from '../../base/defined.ts'
import { usage } from '../../base/errors.ts'
import { fileText, textLines } from '../../base/file-text.ts'
import type { LightClient } from '../../client/index.ts'
import type { Digest, Genesis, Height } from '../../protocol/types/index.ts'
import { readSeries } from '../bills/index.ts'
import { fuelEvidenceOf } from '../fuel/index.ts'
import { outcomeOf, readBatchRecord, readDatedState, readFleetRecord } from '../records/index.ts'
import { verifyExport } from './block-export.ts'
import { badOption, type EvidenceOptions, type EvidenceVerdict } from './interface.ts'
import type { EvidenceKind } from './kind.ts'
import { verifyLogExport } from './log-export.ts'
import { verifyReceipt } from './receipt.ts'
import { RecordingClient } from './recording-client.ts'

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
      return { kind, ...(await (await import('./divergence.ts')).verifyDivergence(light.genesis, text)) }
    case 'block-export':
      return { kind, ...(await verifyExport(light, () => textLines(text), 'the file')) }
  }
}
