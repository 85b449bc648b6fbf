import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { RecordingClient } from '../../../apps/evidence/index.ts'
import type { Age } from '../../../apps/timestamp/index.ts'
import { judgeAge } from '../../../apps/timestamp/index.ts'
import { trustStoreOf } from '../../../apps/x509/index.ts'
import { nativeSuite } from '../../../base/crypto/native.ts'
import { unreadable } from '../../../platform/bounded-file.ts'
import { FILE_BYTES_MAX, readBinaryFile } from '../../../platform/whole-file.ts'
import type { Check } from '../../check.ts'
import { readTrustFiles } from '../../files/certificate-files.ts'
import { genesisOf } from '../../network.ts'
import { optionalTime } from '../../options/times.ts'
import { printResult } from '../../output.ts'
import { card } from '../../table.ts'
import { undecidedRows } from '../../text/undecided-text.ts'
import type { VerifyOptions } from './options.ts'

/** Checks the time stamps on the block headers that were accepted while verifying a file. */
export class AgeCheck implements Check {
  readonly light: RecordingClient
  readonly #options: VerifyOptions
  readonly #distrustAfterMs: number | undefined
  /** The result formatted for display. It is set by `finish`. */
  text = ''
  /** False if `finish` found the age to be unknown. */
  isDecided = true

  constructor(options: VerifyOptions) {
    this.#options = options
    this.#distrustAfterMs = optionalTime('--distrust-after', options.distrustAfter)
    this.light = new RecordingClient(genesisOf(options), nativeSuite)
  }

  finish(): Age & { readonly valid?: false } {
    const { timestamps, tsaTrust, trustFileKey, crl, json } = this.#options
    const { genesis, headers } = this.light
    const trust = tsaTrust && trustStoreOf(readTrustFiles(tsaTrust), readTrustFiles(crl))
    const files = timestamps === undefined ? {} : filesIn(timestamps)
    const age = judgeAge({ genesis, headers, files, trust, trustFileKey, distrustAfterMs: this.#distrustAfterMs })
    const { blocks, revocation, notes } = age.timestamps
    if (age.undecided !== undefined) {
      this.isDecided = false
      const rows = [
        ['cause', age.undecided.message] as const,
        ...undecidedRows(age.undecided, 'certificate SHA-256'),
        ...notes.map((it) => ['note', it] as const),
      ]
      // This goes before the verdict on the file's contents, because the first line must agree with the exit status.
      if (json !== true) printResult(false, undefined, card('NOT DECIDED: age UNKNOWN', rows))
      return { ...age, valid: false }
    }
    this.text = card(`existed by ${age.existedBy}`, [
      ...[...new Set(blocks.flatMap(({ authority }) => authority ?? []))].map((it) => ['stamped by', it] as const),
      [
        'revocation',
        revocation === 'unknown'
          ? revocation
          : "no time-stamp authority's certificate is revoked in a way that voids its stamp",
      ],
      ['not covered', 'the signers and recoveries named in this file; rely on those in the stamped files'],
      ...notes.map((it) => ['note', it] as const),
    ])
    return age
  }
}

/** Returns a folder's files by name. Each one is read lazily, on access. */
function filesIn(folder: string): Readonly<Record<string, Uint8Array>> {
  try {
    // Skip the `._NAME` companion files that macOS creates on USB drives.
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
