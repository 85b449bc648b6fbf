import { type AnchoredFirmware, anchoredFirmware } from '../../../apps/meters/index.js'
import { EtalonError } from '../../../base/errors.js'
import { type EtalonClient, type JudgedRecord, judgedRecords } from '../../../entries/client.js'
import { firmwareText } from '../../../metrology/formats/firmware.js'
import { say } from '../../output.js'

/** Notices of firmware changes between anchored records. */

export function sayFirmware({ changes, notCompared }: AnchoredFirmware): void {
  for (const change of changes) say(`notice: ${firmwareText(change)} at counter ${change.counter}`)
  if (notCompared === 0) return
  say(
    `the firmware versions of ${notCompared} records were not compared; that needs their text, which a replica gives only to its own organization (--key)`,
  )
}

/** Compares an instrument's newest records with each other, and with the one before them, if the caller may read them. */
export async function sayNewFirmware(client: EtalonClient, instrument: string, count: number): Promise<void> {
  try {
    const newest: JudgedRecord[] = []
    for await (const record of judgedRecords(client, instrument)) {
      newest.push(record)
      if (newest.length > count) break
    }
    const { changes } = await anchoredFirmware(client, instrument, newest)
    sayFirmware({ changes, notCompared: 0 })
  } catch (error) {
    // The records are already anchored, so a failed read must not fail the command.
    if (!(error instanceof EtalonError)) throw error
    say(`warning: cannot compare with the previous record: ${error.message}`)
  }
}
