/**
 * Looks for a user in a record without the formats' parsers.
 * It relies neither on the stated format nor on a valid record, because a refused call is published too. The Python client
 * has the same patterns, and both are tested on the same texts.
 */

/** The members of a `BareRecord` that matter here. */
export type Message = { readonly format: string; readonly message: string }

/** Matches a user that is not blank in OCMF, also if the record is quoted in JSON or XML. */
const OCMF_USER = /(?:"|&quot;)ID\\*(?:"|&quot;)\s*:\s*(?:[-\d]|\\*(?:"|&quot;)\s*(?!\s|\\*(?:"|&quot;)))/
/** Matches a user that is not blank in a Mennekes bill, and in the OCPP message around a record. */
const OTHER_USER = /[<:]CustomerIdent>\s*[^<\s]|"id(?:Tag|Token)\\*"\s*:\s*(?!\s|null|\\*"\s*\\*")/
const PCDF_USER = /\(SI:[^()*]/
/**
 * Matches what tells PCDF from a note such as "(SI: kg)", even in a fragment: its prefix, another of its fields next to
 * a bracket, or the whole field `user*type*transaction`.
 */
const PCDF_CONTENT = /128\.8\.0\(|\)\((?:CS|HW|DT|PK|SG):|\((?:ST|CT|CD|TV|BV|CSC|SP|RV):[^()]*\)\(|\(SI:[^()*]+\*\d+\*/
/** Matches the start of an Alfen record, however damaged, if a field is long enough for a card's four bytes in base32. */
const ALFEN_CONTENT = /^\s*AP;(?:[^;]*;)*?[A-Za-z2-7]{7,}=*(?:;|\s*$)/
/** Matches an Alfen record inside other text, unless its user is zero as in `ALFEN_WITHOUT_USER`. */
const QUOTED_ALFEN_USER = /AP;(?:[^;]*;){3}(?!\w{86}[AIQY]A{31}[A-H])\w{87}/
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
  if (OTHER_USER.test(message) || QUOTED_ALFEN_USER.test(message)) return true
  if (PCDF_USER.test(message) && (format === 'pcdf' || PCDF_CONTENT.test(message))) return true
  if ((format === 'ocmf' || message.includes('OCMF|')) && OCMF_USER.test(unescapeId(message))) return true
  return (format === 'alfen' || ALFEN_CONTENT.test(message)) && !ALFEN_WITHOUT_USER.test(message)
}

/** JSON can escape the letters of a member's name. */
const unescapeId = (text: string): string => text.replaceAll('\\u0049', 'I').replaceAll('\\u0044', 'D')

/** Returns whether a message may be that of an EDL40 meter. */
export const mayBeEdl40 = ({ format, message }: Message): boolean =>
  EDL40_FORMATS.some((it) => it === format) || EDL40_CONTENT.test(message)
