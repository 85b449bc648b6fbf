import { type ApprovalQuestion, type ApprovalStatus, approvalText, readApproval } from '../../../apps/meters/index.ts'
import { EtalonError } from '../../../base/errors.ts'
import { type EtalonClient, instrumentStateKey } from '../../../entries/client.ts'
import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import type { Height } from '../../../protocol/types/index.ts'
import type { SubmitOptions } from '../../command.ts'
import { say } from '../../output.ts'
import { readerOf, submitCall } from '../../submit/submit-call.ts'

/** Warns an authority that vouches for something whose type approval was withdrawn. */

/** The methods of `pki` with which an authority vouches for an instrument. */
const VOUCHING: readonly string[] = ['endorse', 'setVerification', 'renewSeal', 'inspect']

export function warnOfWithdrawal(subject: string, it: ApprovalStatus | undefined): void {
  if (it?.status === 'withdrawn' || it?.status === 'not-checked')
    say(`warning: ${subject} the type approval ${approvalText(it)}`)
}

/** Reads the status of an instrument's approval. Returns `undefined` if it has none, or if its record is unreadable. */
export async function approvalOfInstrument(
  client: EtalonClient,
  instrument: string,
  question: ApprovalQuestion,
): Promise<ApprovalStatus | undefined> {
  try {
    const { value, height } = await client.state(instrumentStateKey(instrument), { minHeight: question.minHeight ?? 0 })
    const approval = (value as InstrumentRecord | undefined)?.approval
    return await readApproval(client, approval, { ...question, minHeight: height })
  } catch (error) {
    if (!(error instanceof EtalonError)) throw error
    say(`warning: the type approval of ${instrument} was not checked: ${error.message}`)
    return undefined
  }
}

/** Submits a call for one instrument. The approval is read afterwards, so that it never delays or prevents the call. */
export async function submitForInstrument<Args extends { readonly instrument: string }>(
  method: string,
  args: Args,
  options: SubmitOptions,
): Promise<void> {
  let minHeight: Height | undefined
  await submitCall('pki', method, args, options, ({ height }) => {
    minHeight = height
    return undefined
  })
  if (!VOUCHING.includes(method)) return
  const { instrument } = args
  warnOfWithdrawal(`${instrument} has`, await approvalOfInstrument(readerOf(options), instrument, { minHeight }))
}

/** Returns a function to call for each row of a list. It reads each approval once, and warns once. */
export function listWarner(
  client: EtalonClient,
  method: string,
  minHeight: Height,
): (record: InstrumentRecord | null) => Promise<void> {
  const seen = new Set<string>()
  return async (record) => {
    if (!VOUCHING.includes(method) || !record?.approval || seen.has(record.approval)) return
    seen.add(record.approval)
    const status = await readApproval(client, record.approval, { minHeight })
    warnOfWithdrawal(`the list includes instruments, such as ${record.instrument}, with`, status)
  }
}
