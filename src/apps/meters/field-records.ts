import { EtalonError } from '../../base/errors.ts'
import { readContainer } from '../../metrology/formats/containers/container.ts'
import { isProblem } from '../../metrology/formats/frozen/problem.ts'
import type { RecordFormat } from '../../metrology/rules/pki/signed-record.ts'
import { formatOf, readCorrectedRecord } from '../records/index.ts'

/** Reads records that contain their own signature, for the commands that submit them to a network. */

export interface FieldRecord {
  readonly format: RecordFormat
  readonly message: string
}

/**
 * Returns the distinct records in a text, sorted by counter.
 * @returns `undefined` if the text is neither a record nor a container
 * @throws EtalonError `records/invalid` if a container is empty, or has a record that cannot be read
 */
export function fieldRecords(text: string): readonly [FieldRecord, ...FieldRecord[]] | undefined {
  const contained = readContainer(text)
  if (contained === undefined) {
    const format = formatOf(text)
    return format && [{ format, message: text }]
  }
  if (isProblem(contained)) throw invalid(contained.problem)
  const counted = contained.map(({ text: message, damage }, index) => {
    if (damage !== undefined) throw invalid(damage)
    const format = formatOf(message)
    if (format === undefined) throw invalid(`record ${index + 1} is in no supported format`)
    const read = readCorrectedRecord('p256', { instrument: '', format, message })
    if (isProblem(read)) throw invalid(`record ${index + 1}: ${read.problem}`)
    return { format, message, counter: read.counter ?? 0, timeMs: read.timeMs ?? 0 }
  })
  const [first, ...rest] = [...new Map(counted.map((it) => [it.message.trim(), it])).values()]
    .toSorted((a, b) => a.counter - b.counter || a.timeMs - b.timeMs)
    .map(({ format, message }) => ({ format, message }))
  if (first === undefined) throw invalid('the container has no records')
  return [first, ...rest]
}

const invalid = (problem: string): EtalonError =>
  new EtalonError('records/invalid', problem, { remedy: 'See what the file holds with `etalon meter verify FILE`.' })
