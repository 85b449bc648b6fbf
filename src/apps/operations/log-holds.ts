import { EtalonError } from '../../base/errors.ts'
import { encodeLogNotes, holdsOf, type LogNotes, readLogNotes } from '../../node/services/index.ts'
import type { Ledger } from '../../protocol/ports.ts'
import type { LogHold } from '../../replica/index.ts'

/** Without the notes, nobody knows which blocks are needed. The replica writes them again when it starts. */
function notesOf(ledger: Ledger): LogNotes {
  const notes = readLogNotes(ledger)
  if (notes !== undefined) return notes
  throw new EtalonError('ledger/corrupt', 'the positions of the replicated services are damaged', {
    remedy: 'Start the replica with its services, which records them again. Then repeat the command.',
  })
}

/**
 * Returns how many of the newest blocks must stay, so that there are at least `keep`, and the services of all logs but
 * the released ones can continue.
 * @throws EtalonError `client/bad-arguments` if a released log is unknown, `ledger/corrupt`
 */
export function keptForLogs(
  ledger: Ledger,
  keep: number,
  released: readonly string[],
): { readonly blocks: number; readonly holds: readonly LogHold[] } {
  const notes = notesOf(ledger)
  const unknown = released.find((log) => !notes.has(log))
  if (unknown !== undefined) {
    const remedy = `Name one of its logs: ${[...notes.keys()].join(', ') || 'it has none'}.`
    throw new EtalonError('client/bad-arguments', `this replica has no log ${unknown}`, { remedy })
  }
  const holds = [...notes].flatMap(([log, note]) => (released.includes(log) ? [] : holdsOf(ledger, log, note)))
  const { height } = ledger.tip().header
  return { blocks: Math.max(keep, ...holds.map(({ needs }) => height - needs + 1)), holds }
}

/** Forgets the services of some logs, until a program starts them again. */
export async function releaseServices(ledger: Ledger, logs: readonly string[]): Promise<void> {
  if (logs.length === 0) return
  const notes = new Map(notesOf(ledger))
  for (const [log, note] of notes) if (logs.includes(log)) notes.set(log, { ...note, position: undefined })
  await ledger.saveLogNotes(encodeLogNotes(notes))
}
