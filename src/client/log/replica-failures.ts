import type { EtalonError } from '../../base/errors.ts'
import { shownAddress } from '../transport/connections.ts'

/** Longest text of one replica that an error repeats, in characters. */
const REASON_LENGTH_MAX = 200

/** The last failure of a request to a service, at each address. */
export type Failures = Map<string, EtalonError>

/** Returns whether a replica that has failed may still reply if it is asked again. */
export const mayReplyLater = ({ code }: EtalonError): boolean =>
  /^(reply\/pending|read\/behind|replica\/busy|api\/too-many-requests)$/.test(code)

export const mayPass = (failures: Failures): boolean => failures.values().some(mayReplyLater)

/** Adds each replica's failure to a clause. */
export function withFailures(reason: string, failures: Failures): string {
  const reports = [...failures].map(
    ([url, { message }]) => `${shownAddress(url)}: ${message.slice(0, REASON_LENGTH_MAX)}`,
  )
  return reports.length === 0 ? reason : `${reason} (${reports.join('; ')})`
}
