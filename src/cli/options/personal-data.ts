import { refusePersonalData } from '../../metrology/formats/personal-data.ts'

/** The option of every command that could put personal data on the ledger. */

export const PUBLISH_PERSONAL_DATA = [
  '--publish-personal-data',
  'allow user ids and load profiles on the ledger, where every organization keeps them for ever',
] as const

export interface PersonalDataOptions {
  readonly publishPersonalData?: true | undefined
}

/** Call it before the command sends anything. @throws EtalonError `cli/personal-data` */
export function checkPersonalData(call: Parameters<typeof refusePersonalData>[0], options: PersonalDataOptions): void {
  if (options.publishPersonalData !== true) refusePersonalData(call, PUBLISH_PERSONAL_DATA[0])
}
