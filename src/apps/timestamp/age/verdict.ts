import { EtalonError } from '../../../base/errors.ts'
import { errorMessage } from '../../../base/thrown.ts'
import { timeText } from '../../../base/time-text.ts'
import type { Digest, Genesis, Height } from '../../../protocol/types/index.ts'
import { UNSTAMPED, unconfirmedKeys } from '../../verdicts/index.ts'
import type { TrustStore } from '../../x509/index.ts'
import { fingerprintOf } from '../../x509/index.ts'
import { type RecordAge, RecordVerifier, type UnsupportedRecord } from './record-age.ts'
import type { Age } from './report.ts'
import { readStampedFile } from './stamped-file.ts'

/** Determines the age of an evidence file from the time stamps on the block headers that it depends on. */

/**
 * Maximum number of evidence records per evidence file.
 * @limit records. Beyond the limit: `proof/too-large`
 */
export const RECORDS_MAX = 20_000

export interface AgeQuestion {
  readonly genesis: Genesis
  /** The headers that the file's proofs depend on. */
  readonly headers: ReadonlyMap<Digest, Height>
  /** The files written by `etalon timestamp attach`, keyed by name. */
  readonly files: Readonly<Record<string, Uint8Array>>
  readonly trust: TrustStore | undefined
  /** Whether to accept the authorities' certificates in the stamps, if there is no `trust`. */
  readonly trustFileKey?: boolean | undefined
  readonly distrustAfterMs: number | undefined
}

/**
 * @throws EtalonError `proof/bad-time-stamp`, `proof/not-stamped-in-time`, `proof/too-large`, `release/newer`, and
 * `proof/unsupported-algorithm` if none of those is proven but a record that this Node cannot verify is needed
 */
export function judgeAge(question: AgeQuestion): Age {
  const { headers, distrustAfterMs, trust } = question
  const { stamped, unverified, faults, signers } = readRecords(question)
  const notes = new Set([...faults, ...[...unverified.values()].flat().map(({ why }) => why)])
  const isInTime = (timeMs = Number.POSITIVE_INFINITY): boolean =>
    distrustAfterMs === undefined || timeMs <= distrustAfterMs
  const blocks = [...headers]
    .sort((a, b) => a[1] - b[1])
    .map(([hash, height]) => {
      const others = stamped.get(height) ?? []
      const [best] = others.filter((it) => it.hash === hash).sort((a, b) => (a.age?.timeMs ?? 0) - (b.age?.timeMs ?? 0))
      const open = unverified.get(height) ?? []
      const own = open.filter((it) => it.hash === hash)
      if (own.length > 0 && (best === undefined || !isInTime(best.age?.timeMs))) {
        const needed =
          trust === undefined && distrustAfterMs !== undefined ? undefined : own.find((it) => isInTime(it.claimedMs))
        return { height, hash, age: best?.age, unsupported: needed?.why }
      }
      if (best === undefined && faults.length > 0)
        throw new EtalonError('proof/bad-time-stamp', `block ${height} has no valid time stamp; ${faults[0]}`)
      if (best === undefined && others.length + open.length > 0)
        throw new EtalonError(
          'proof/bad-time-stamp',
          `the stamped block ${height} is not the one on which the file rests`,
        )
      if (best === undefined) notes.add(`block ${height} has no time stamp`)
      if (others.some((it) => it.hash !== hash))
        notes.add(`another block ${height} is stamped too: one of them is forged, or a recovery replaced it`)
      if (best?.age?.lapse !== undefined) notes.add(best.age.lapse)
      return { height, hash, age: best?.age, unsupported: undefined }
    })
  const late = blocks.find(({ age, unsupported }) => unsupported === undefined && !isInTime(age?.timeMs))
  if (late !== undefined) {
    const earliest = late.age === undefined ? '' : `; its earliest one is from ${timeText(late.age.timeMs)}`
    throw new EtalonError(
      'proof/not-stamped-in-time',
      `block ${late.height} has no time stamp from before ${timeText(distrustAfterMs ?? 0)}${earliest}`,
    )
  }
  const unverifiable = blocks.find(({ unsupported }) => unsupported !== undefined)
  if (unverifiable !== undefined)
    throw new EtalonError(
      'proof/unsupported-algorithm',
      `the time stamp of block ${unverifiable.height} was not checked; ${unverifiable.unsupported}`,
    )
  if (trust === undefined)
    notes.add('the authorities were not checked, because no trust anchors were given (--tsa-trust)')
  const isStamped = blocks.length > 0 && blocks.every(({ height }) => stamped.has(height))
  const undecided = isStamped ? unconfirmedKeys('authority', signers) : UNSTAMPED
  const ages = blocks.flatMap(({ age }) => age ?? [])
  const isProven = ages.length > 0 && ages.length === blocks.length
  const unchecked = ages.flatMap((it) => it.unchecked)
  return {
    existedBy: isProven ? timeText(Math.max(...ages.map(({ timeMs }) => timeMs))) : null,
    ...(!isProven && { undecided }),
    timestamps: {
      blocks: blocks.map(({ height, hash, age }) => ({
        height,
        hash,
        existedBy: age ? timeText(age.timeMs) : null,
        authority: age?.authority ?? null,
      })),
      revocation: isProven && unchecked.length === 0 ? 'not-revoked' : 'unknown',
      notes: [...new Set([...notes, ...unchecked])],
    },
  }
}

interface Stamped {
  readonly hash: Digest
  /** `undefined` if no trust anchors were given. */
  readonly age: RecordAge | undefined
}

/** A record that this Node cannot verify. */
interface Unverified {
  readonly hash: Digest
  /** The earliest time that it could prove. */
  readonly claimedMs: number
  readonly why: string
}

function readRecords({ genesis, files, trust, trustFileKey }: AgeQuestion): {
  readonly stamped: ReadonlyMap<Height, readonly Stamped[]>
  readonly unverified: ReadonlyMap<Height, readonly Unverified[]>
  readonly faults: readonly string[]
  /** The fingerprints of the authorities' certificates. */
  readonly signers: readonly string[]
} {
  const records = Object.keys(files).filter((name) => /\.ers$/i.test(name))
  if (records.length > RECORDS_MAX)
    throw new EtalonError('proof/too-large', `there are more than ${RECORDS_MAX} evidence records`, {
      remedy: 'Use evidence for a shorter period, with a folder of its own.',
    })
  const verifier = new RecordVerifier()
  const ages = new Map<string, RecordAge | UnsupportedRecord | undefined>()
  const stamped = new Map<Height, Stamped[]>()
  const unverified = new Map<Height, Unverified[]>()
  const faults: string[] = []
  const signers = new Set<string>()
  for (const name of records) {
    try {
      const file = files[name.slice(0, -4)]
      if (file === undefined) throw new Error('the stamped file beside it is missing')
      if (file[0] !== 0x7b || file.indexOf(0x0a) !== file.length - 1 || file.includes(0x0d)) {
        throw new Error('the stamped file has had its line breaks or encoding changed since it was written')
      }
      const { hash, header } = readStampedFile(genesis, file)
      const tokens = verifier.tokensOf(file, files[name] as Uint8Array)
      const ids = tokens.map(({ id }) => id).join()
      const anchors = tokens.map(({ signer }) => signer.x509)
      for (const it of anchors) signers.add(fingerprintOf(it))
      const own = trustFileKey === true ? { anchors, revocationLists: [] } : undefined
      const age = ages.get(ids) ?? verifier.ageOf(tokens, trust ?? own)
      ages.set(ids, age)
      const { height } = header
      if (age !== undefined && 'unsupported' in age) {
        const claimedMs = Math.min(...tokens.map(({ latestMs }) => latestMs))
        const why = `${name}: ${age.unsupported}`
        unverified.set(height, [...(unverified.get(height) ?? []), { hash, claimedMs, why }])
      } else stamped.set(height, [...(stamped.get(height) ?? []), { hash, age }])
    } catch (error) {
      if (error instanceof EtalonError) throw error
      faults.push(`${name}: ${errorMessage(error)}`)
    }
  }
  return { stamped, unverified, faults, signers: [...signers] }
}
