import { formatObis, parseObis } from '../../../metrology/formats/frozen/obis.ts'
import { isProblem } from '../../../metrology/formats/frozen/problem.ts'
import { type Billed, compareBill } from './bill.ts'
import { energiesOf, hasGapsIn, type Register, type SeriesEnergy } from './energy.ts'
import type { SeriesFinding } from './findings.ts'
import type { BillLine } from './sources.ts'

/** Determines which register a bill refers to. */

const IMPORTED_TOTAL = /^1-\w+:1\.8\.[0e]\*255$/
/** Matches the four OBIS codes that OCMF reserves for total imported charging energy. */
const CHARGED_TOTAL = /^1-\w+:17[6-9]\.8\.[0e]\*255$/

/**
 * Returns the quantity that a register measures. All totals of imported energy map to `import`, whatever their channel
 * and whether or not they include cable loss. Any other register is its own quantity.
 */
export const quantityOf = (register: string): string =>
  IMPORTED_TOTAL.test(register) || CHARGED_TOTAL.test(register) ? 'import' : register

export const isExport = ({ register }: Pick<SeriesEnergy, 'register'>): boolean =>
  /^1-\w+:(?:2|19[2-5])\./.test(register)

/**
 * Returns the energy of every register, the energy of the billed one, and all findings.
 * @param before the findings that are not specific to a register
 */
export function billedEnergy(
  registers: readonly Register[],
  before: readonly SeriesFinding[],
  line: BillLine,
  billed: Billed | undefined,
): { energies: readonly SeriesEnergy[]; energy: SeriesEnergy | null; findings: readonly SeriesFinding[] } {
  const energies = energiesOf(registers, before)
  let energy =
    line.register === undefined ? bestFitting(billed, usualRegisters(energies)) : named(energies, line.register)
  const own = registers.find(({ register }) => register === energy?.register)
  // For a single session, report only the billed register's findings, because a station may sign other registers
  // outside its sessions.
  const reported = line.session === undefined || own === undefined ? registers : [own]
  const findings = [...before, ...reported.flatMap((it) => it.findings)]
  if (own !== undefined && line.register === undefined) {
    const changed = changeOf(own, registers)
    findings.push(...changed)
    if (changed.length > 0) energy = energiesOf([{ ...own, findings: changed }], before)[0]
    if (billed !== undefined && mayLackImport(energy, before)) energy = undefined
  }
  return { energies, energy: energy ?? null, findings }
}

/**
 * Returns whether the energy is an export while records are missing. A bill that names no register more likely refers
 * to the import, whose readings may be in the missing records.
 */
export const mayLackImport = (energy: SeriesEnergy | null | undefined, findings: readonly SeriesFinding[]): boolean =>
  Boolean(energy && isExport(energy)) && hasGapsIn(findings)

function named(energies: readonly SeriesEnergy[], wanted: string): SeriesEnergy | undefined {
  const code = parseObis(wanted)
  const fitting = energies.filter(({ register }) =>
    isProblem(code) ? register.endsWith(`:${wanted}*255`) : register === formatObis(code),
  )
  return fitting.length === 1 ? fitting[0] : undefined
}

/**
 * Returns the candidate registers for a bill that names none. If there is just one register, that is the candidate.
 * Otherwise they are the import totals or, failing that, the only register that is not an export. The list is empty if
 * the choice is ambiguous.
 */
function usualRegisters(energies: readonly SeriesEnergy[]): readonly SeriesEnergy[] {
  if (energies.length === 1) return energies
  const matching = (form: RegExp): readonly SeriesEnergy[] => energies.filter(({ register }) => form.test(register))
  const imported = matching(IMPORTED_TOTAL)
  // Import totals on several channels belong to different outlets. The bill could cover any of them, so choose none.
  if (imported.length > 1) return []
  const totals = [...imported, ...matching(CHARGED_TOTAL)]
  if (totals.length > 0) return totals
  const others = energies.filter((it) => !isExport(it))
  return others.length === 1 ? others : []
}

/**
 * Picks the register that best matches the bill. A station may sign its energy both with and without cable loss, and
 * bills do not state which one they use.
 */
function bestFitting(billed: Billed | undefined, energies: readonly SeriesEnergy[]): SeriesEnergy | undefined {
  const verdicts = energies.map((it) => billed && compareBill(billed, [it]).verdict)
  return energies[verdicts.indexOf('matches')] ?? energies[verdicts.indexOf('undecided')] ?? energies[0]
}

/** Reports a charge whose end is missing from the billed register but appears in another, non-export register. */
function changeOf({ register, basis, ends }: Register, registers: readonly Register[]): readonly SeriesFinding[] {
  const known = new Set(ends.flatMap(({ counted, timeMs }) => [counted, timeMs]))
  const others = registers.filter((it) => basis === 'transactions' && !isExport(it)).flatMap((it) => it.ends)
  const end = others.find(({ counted, timeMs }) => !known.has(counted) && !known.has(timeMs))
  return end ? [{ code: 'register-changed', timeMs: end.timeMs, counter: end.counted.counter, register }] : []
}
