import { nativeSuite } from '../../../../src/base/crypto/native.ts'
import { readSeries, type SeriesOptions, type SeriesVerdict } from '../../../../src/entries/client.ts'
import { newLight } from './ledger.ts'

/** The form of test/vectors/proofs/series.json, and the verdicts of this implementation. */

export type Options = Omit<SeriesOptions, 'checkSignatures'>

export interface SeriesVectors {
  readonly genesis: string
  readonly files: {
    readonly name: string
    readonly text: string
    /** A verdict has at least the stated members. A text is the code of an error. */
    readonly questions: { readonly options: Options; readonly verdict: object | string }[]
  }[]
}

/** Returns the verdict, or the code of the error. */
export async function verdictOn(file: string | object, options: Options = {}): Promise<SeriesVerdict | string> {
  try {
    return await readSeries(newLight(), nativeSuite, typeof file === 'string' ? file : JSON.stringify(file), options)
  } catch (error) {
    if ((error as Error).name === 'EtalonError') return (error as { code: string }).code
    throw error
  }
}
