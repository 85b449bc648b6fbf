/**
 * Looks for a user in a record without the formats' parsers, which would make the SDK's browser build a fifth larger.
 * It relies neither on the stated format nor on a valid record, because a refused call is published too.
 */

/** The members of a `BareRecord` that matter here. */
export type Message = { readonly format: string; readonly message: string }

/** Matches a user that is not blank in OCMF, also if the record is quoted in JSON or XML. */
const OCMF_USER = /(?:"|&quot;)ID\\*(?:"|&quot;)\s*:\s*(?:[-\d]|\\*(?:"|&quot;)\s*(?!\s|\\*(?:"|&quot;)))/
/** Matches the user in PCDF, in a Mennekes bill, and in the OCPP message around a record. */
const OTHER_USER = /\(SI:[^()*]|[<:]CustomerIdent>[^<\s]|"id(?:Tag|Token)\\*"\s*:/
/**
 * Matches an Alfen record without a user: bytes 54 to 73 of its data are zero. In base32, those are the last three bits
 * of one digit, 31 whole digits, and the first two bits of the next.
 */
const ALFEN_WITHOUT_USER = /^(?:[^;]*;){4}\w{86}[AIQY]A{31}[A-H]\w{13}=*;/
/** The formats of EDL40 meters, whose user only a parser finds, and the content by which they are known. */
export const EDL40_FORMATS = ['sml', 'mennekes', 'signed-meter-value'] as const
const EDL40_CONTENT = /^\s*(?:(?:1\s*b\s*){4}|GxsbGw)|<(?:\w+:)?(?:ChargingProcess|signedMeterValue)[\s>]/i

/** Returns whether a message shows a user, or is a damaged Alfen record. It does not look into EDL40 data. */
export function showsUser({ format, message }: Message): boolean {
  if (OTHER_USER.test(message)) return true
  if ((format === 'ocmf' || message.includes('OCMF|')) && OCMF_USER.test(unescapeId(message))) return true
  return (format === 'alfen' || /^\s*AP;/.test(message)) && !ALFEN_WITHOUT_USER.test(message)
}

/** JSON can escape the letters of a member's name. */
const unescapeId = (text: string): string => text.replaceAll('\\u0049', 'I').replaceAll('\\u0044', 'D')

/** Returns whether a message may be that of an EDL40 meter. */
export const mayBeEdl40 = ({ format, message }: Message): boolean =>
  EDL40_FORMATS.some((it) => it === format) || EDL40_CONTENT.test(message)
