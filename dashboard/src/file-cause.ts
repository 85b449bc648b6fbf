import { toHex } from '../../src/base/bytes.ts'
import { EtalonError } from '../../src/base/errors.ts'
import { newerText } from '../../src/base/file-formats.ts'
import { PROOF_JSON } from '../../src/base/file-json.ts'
import { withoutMark } from '../../src/base/file-text.ts'
import { jsonExcess } from '../../src/base/json-limits.ts'
import { foreignNetworkOf } from '../../src/client/foreign-network.ts'
import type { LightClient } from '../../src/client/light-client.ts'
import type { Sentence } from './parts/verdict.tsx'
import { currentLanguage } from './texts.ts'
import { t } from './verify-texts.ts'

/** Explains why a file is not proven. It tells the same causes apart as `etalon verify`, in every language. */

type Cause = 'cutOff' | 'otherNetwork' | 'newerRelease' | 'tooLarge' | 'tooOld' | 'malformed' | 'altered' | 'discarded'

const BY_CODE: Readonly<Record<string, Cause>> = {
  'genesis/invalid': 'malformed',
  'proof/not-a-proof': 'malformed',
  'proof/too-large': 'tooLarge',
  'proof/too-old': 'tooOld',
  'receipt/not-a-receipt': 'cutOff',
  'release/newer': 'newerRelease',
}

/** Returns whether a text is not JSON. One that is too costly to parse does not count. */
export function isCutOff(text: string): boolean {
  if (jsonExcess(text, PROOF_JSON) !== undefined) return false
  try {
    JSON.parse(withoutMark(text))
    return false
  } catch {
    return true
  }
}

/** The file that failed: its JSON text, and the client that checked it. */
export interface Failed {
  readonly text?: string
  readonly light?: LightClient
}

const foreignNetwork = ({ text = '', light }: Failed): string | undefined =>
  light && foreignNetworkOf(text, light.networkId)

function causeOf(code: string, failed: Failed): Cause {
  const { text, light } = failed
  if (text !== undefined && code !== 'proof/too-large') {
    if (isCutOff(text)) return 'cutOff'
    if (newerText(text, '') !== undefined) return 'newerRelease'
    if (foreignNetwork(failed) !== undefined) return 'otherNetwork'
    if (code === '' && jsonExcess(text, PROOF_JSON) !== undefined) return 'tooLarge'
  }
  return BY_CODE[code] ?? (light?.recoveries.length ? 'discarded' : 'altered')
}

type Subject = 'notVerified' | 'recordNotProven' | 'seriesNotProven' | 'entryNotProven' | 'exportNotRead'

/** Returns the verdict on a file that failed, with advice that fits the cause. */
export function failure(
  subject: Subject | 'proofNotUsed' | 'genesisNotUsed',
  error: unknown,
  failed: Failed & { readonly name?: string },
): Sentence {
  const own = error instanceof EtalonError ? error : undefined
  const cause = causeOf(own?.code ?? '', failed)
  const ids = { named: foreignNetwork(failed), own: failed.light && toHex(failed.light.networkId) }
  // The verifier's own finding is in English. One that wraps another error may quote a parser.
  const isQuoted =
    own !== undefined && own.cause === undefined && currentLanguage() === 'en' && isFinding(cause, failed)
  return {
    // An outdated proof says nothing against the reading.
    ...(cause !== 'tooOld' && { isGood: false }),
    text: t(subject, { name: failed.name, problem: `${t(`cause-${cause}`)}.` }),
    note: `${t(`advice-${cause}`, ids)}${isQuoted ? ` ${t('finding', { finding: own.message })}` : ''}`,
  }
}

/** Returns whether the verifier's message adds to the cause. */
const isFinding = (cause: Cause, { text }: Failed): boolean =>
  text === undefined || ['altered', 'discarded', 'malformed', 'tooLarge', 'tooOld'].includes(cause)
