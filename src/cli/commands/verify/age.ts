import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { NotingClient } from '../../../apps/verify/age/noting-client.js'
import type { Age } from '../../../apps/verify/age/report.js'
import { judgeAge } from '../../../apps/verify/age/verdict.js'
import { trustStoreOf } from '../../../apps/verify/x509/trust.js'
import { nativeSuite } from '../../../base/crypto/native.js'
import { unreadable } from '../../../node/files/bounded-file.js'
import { FILE_BYTES_MAX, readBinaryFile } from '../../../node/files/whole-file.js'
import type { Check } from '../../check.js'
import { readTrustFiles } from '../../files/certificate-files.js'
import { genesisOf } from '../../network.js'
import { optionalTime } from '../../options/times.js'
import { card } from '../../table.js'
import type { VerifyOptions } from './options.js'

/** Judges the time stamps of the headers that the verification of a file has accepted. */
export class AgeCheck implements Check {
  readonly light: NotingClient
  readonly #options: VerifyOptions
  readonly #distrustAfterMs: number | undefined
  /** The age in words, after `finish`. */
  text = ''

  constructor(options: VerifyOptions) {
    this.#options = options
    this.#distrustAfterMs = optionalTime('--distrust-after', options.distrustAfter)
    this.light = new NotingClient(genesisOf(options), nativeSuite)
  }

  finish(): Age {
    const { timestamps, tsaTrust, crl } = this.#options
    const { genesis, headers } = this.light
    const trust = tsaTrust && trustStoreOf(readTrustFiles(tsaTrust), readTrustFiles(crl))
    const files = timestamps === undefined ? {} : filesIn(timestamps)
    const age = judgeAge({ genesis, headers, files, trust, distrustAfterMs: this.#distrustAfterMs })
    const { blocks, revocation, notes } = age.timestamps
    this.text = card(age.existedBy === null ? 'age UNKNOWN' : `existed by ${age.existedBy}`, [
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
