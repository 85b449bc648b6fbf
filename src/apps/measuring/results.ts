import { createHash } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { fromUtf8 } from '../../base/bytes.js'
import { nativeSuite } from '../../base/crypto/native.js'
import { EtalonError } from '../../base/errors.js'
import type { EtalonClient } from '../../client/client.js'
import type { LightClient } from '../../client/index.js'
import { measuringKeys, type SoftwareRecord } from '../../contracts/index.js'
import { evaluate, type Finding, findingHash, inputHash, isShipped } from '../../contracts/measuring/evaluation.js'
import { readTextFile } from '../../node/files/whole-file.js'
import type { Seal } from '../../sealed/seals.js'

interface Measured {
  readonly finding: Finding
  readonly findingHash: string
}

export function measuredOf(light: LightClient, path: string): Measured {
  const read = light.readReceipt(readTextFile(path))
  if ('problem' in read) {
    throw new EtalonError('receipt/not-proven', read.problem, {
      remedy: 'Run `etalon verify` for details, and request the receipt from a replica again.',
    })
  }
  const { receipt } = read.proven
  const isMeasured = receipt.events.some(({ name }) => name === 'measuring/measured')
  const result: unknown = isMeasured ? JSON.parse(fromUtf8(receipt.result) ?? 'null') : null
  if (result === null) {
    throw new EtalonError('measure/no-result', `${path} is not the receipt of a measurement`)
  }
  return result as Measured
}

/** Computes a result again on this machine. @throws EtalonError `measure/input-differs`, `measure/other-code` */
export async function evaluateAgain(
  client: EtalonClient,
  { finding, findingHash: recorded }: Measured,
  inputs: Readonly<Record<string, unknown>>,
): Promise<{ readonly same: boolean; readonly again: Finding | undefined }> {
  const { software, version } = finding
  const hash = inputHash(nativeSuite, inputs)
  if (hash !== finding.inputHash) {
    const message = `the raw data have hash ${hash}, the receipt has ${finding.inputHash}`
    throw new EtalonError('measure/input-differs', message)
  }
  const record = (await client.state(measuringKeys.software(software, version))).value as SoftwareRecord | undefined
  if (record === undefined || !isShipped(record)) {
    const message = `this installation lacks ${finding.algorithm} with code ${finding.codeHash}`
    throw new EtalonError('measure/other-code', message, { remedy: 'Use a version of etalon that has it.' })
  }
  const evaluated = evaluate(nativeSuite, record, inputs)
  const again = 'finding' in evaluated ? evaluated.finding : undefined
  return { same: again !== undefined && findingHash(nativeSuite, again) === recorded, again }
}

/** Returns the hash of the sources of an algorithm, or `undefined` if a file is missing. */
export function hashOf(folder: URL, { files }: Seal): string | undefined {
  const hash = createHash('sha256').update('etalon algorithm code 1\n')
  for (const file of files) {
    const url = new URL(file, folder)
    if (!existsSync(url)) return undefined
    const text = readFileSync(url)
    hash.update(`src/${file} ${text.length}\n`).update(text).update('\n')
  }
  return hash.digest('hex')
}
