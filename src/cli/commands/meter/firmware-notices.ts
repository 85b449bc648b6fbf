import type { AnchoredFirmware } from '../../../apps/meters/index.ts'
import { firmwareText } from '../../../metrology/formats/firmware.ts'
import { say } from '../../output.ts'

/** Notices of firmware changes between anchored records. */

export function sayFirmware({ changes, notCompared }: AnchoredFirmware): void {
  for (const change of changes) say(`notice: ${firmwareText(change)} at counter ${change.counter}`)
  if (notCompared === 0) return
  say(
    `the firmware versions of ${notCompared} records were not compared; that needs their text, which a replica gives only to its own organization (--key)`,
  )
}
