import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { unreadable } from '../../../node/bounded-file.js'
import type { Age } from '../../../verify/age/report.js'
import { judgeAge } from '../../../verify/age/verdict.js'
import { headersOf } from '../../../verify/proven.js'
import { trustStoreOf } from '../../../verify/x509/trust.js'
import { readTrustFiles } from '../../certificate-files.js'
import { FILE_BYTES_MAX, readBinaryFile, readTextFile } from '../../files.js'
import { genesisOf } from '../../network.js'
import { usage } from '../../output.js'
import { card } from '../../table.js'
import { optionalTime } from '../../times.js'
import type { Evidence } from './evidence-file.js'
import type { VerifyOptions } from './options.js'

/** Judges the time stamps of a file. It throws if they speak against the file, before any verdict is printed. */
export async function ageOf(
  evidence: Evidence,
  options: VerifyOptions,
): Promise<{ readonly age: Age; readonly text: string }> {
  const { timestamps, tsaTrust, crl, proof } = options
  const distrustAfterMs = optionalTime('--distrust-after', options.distrustAfter)
  if (timestamps !== undefined && tsaTrust === undefined && (distrustAfterMs ?? crl) !== undefined) {
    throw usage(
      '--distrust-after and --crl need --tsa-trust',
      'Name the certificates of the authorities that you trust.',
    )
  }
  const genesis = genesisOf(options)
  const headers = await headersOf(evidence, genesis, proof && readTextFile(proof))
  const trust = tsaTrust && trustStoreOf(readTrustFiles(tsaTrust), readTrustFiles(crl))
  const age = judgeAge({
    genesis,
    headers,
    files: timestamps === undefined ? {} : filesIn(timestamps),
    trust,
    distrustAfterMs,
  })
  const { blocks, revocation, notes } = age.timestamps
  const text = card(age.existedBy === null ? 'age UNKNOWN' : `existed by ${age.existedBy}`, [
    ...[...new Set(blocks.flatMap(({ authority }) => authority ?? []))].map((it) => ['stamped by', it] as const),
    ['revocation', revocation === 'unknown' ? revocation : 'no certificate of an authority is revoked'],
    ['not covered', 'the signers and recoveries that the file names; those in the stamped files count'],
    ...notes.map((it) => ['note', it] as const),
  ])
  return { age, text }
}

/** Each file is read when it is used. */
function filesIn(folder: string): Readonly<Record<string, Uint8Array>> {
  try {
    // macOS adds a file `._NAME` for each one on a memory stick.
    const names = readdirSync(folder).filter((it) => !it.startsWith('._'))
    const files = names.map((name) => [
      name,
      { enumerable: true, get: () => readBinaryFile(join(folder, name), FILE_BYTES_MAX.record) },
    ])
    return Object.create(null, Object.fromEntries(files))
  } catch (error) {
    throw unreadable(folder, error)
  }
}
