import { formatObis, parseObis } from '../../metrology/formats/frozen/obis.js'
import { isProblem } from '../../metrology/formats/frozen/problem.js'
import { type Billed, compareBill } from './bill.js'
import { energiesOf, hasGapsIn, type Register, type SeriesEnergy } from './energy.js'
import type { SeriesFinding } from './findings.js'
import type { BillLine } from './sources.js'

/** Chooses the register that a bill means. */

const IMPORTED_TOTAL = /^1-\w+:1\.8\.[0e]\*255$/
/** The four totals of imported energy that OCMF reserves for charging. */
const CHARGED_TOTAL = /^1-\w+:17[6-9]\.8\.[0e]\*255$/

/** Returns what a register counts. The totals of import differ only by the loss in the cable. */
export const quantityOf = (register: string): string =>
  IMPORTED_TOTAL.test(register) || CHARGED_TOTAL.test(register) ? 'import' : register

export const isExport = ({ register }: Pick<SeriesEnergy, 'register'>): boolean =>
  /^1-\w+:(?:2|19[2-5])\./.test(register)

/**
 * Returns the energy of every register and of the billed one, and all findings.
 * @param before the findings that concern no single register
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
  // A station may sign further registers outside its sessions.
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

/** A bill that names no register more likely means the import than the export, and that may be in missing records. */
export const mayLackImport = (energy: SeriesEnergy | null | undefined, findings: readonly SeriesFinding[]): boolean =>
  Boolean(energy && isExport(energy)) && hasGapsIn(findings)

function named(energies: readonly SeriesEnergy[], wanted: string): SeriesEnergy | undefined {
  const code = parseObis(wanted)
  const fitting = energies.filter(({ register }) =>
    isProblem(code) ? register.endsWith(`:${wanted}*255`) : register === formatObis(code),
  )
  return fitting.length === 1 ? fitting[0] : undefined
}

/** Returns the registers that a bill may mean if it names none: the totals of import, or else the only one that is no export. */
function usualRegisters(energies: readonly SeriesEnergy[]): readonly SeriesEnergy[] {
  if (energies.length === 1) return energies
  const matching = (form: RegExp): readonly SeriesEnergy[] => energies.filter(({ register }) => form.test(register))
  const imported = matching(IMPORTED_TOTAL)
  // Several channels are several outlets, and a bill may cover any of them.
  if (imported.length > 1) return []
  const totals = [...imported, ...matching(CHARGED_TOTAL)]
  if (totals.length > 0) return totals
  const others = energies.filter((it) => !isExport(it))
  return others.length === 1 ? others : []
}

/** A station may sign its energy with and without the loss in its cable, and a bill does not say which it means. */
function bestFitting(billed: Billed | undefined, energies: readonly SeriesEnergy[]): SeriesEnergy | undefined {
  const verdicts = energies.map((it) => billed && compareBill(billed, [it]).verdict)
  return energies[verdicts.indexOf('matches')] ?? energies[verdicts.indexOf('undecided')] ?? energies[0]
}

/** Finds a charge that ends in another register of import, and not in the billed one. */
function changeOf({ register, basis, ends }: Register, registers: readonly Register[]): readonly SeriesFinding[] {
  const known = new Set(ends.flatMap(({ counted, timeMs }) => [counted, timeMs]))
  const others = registers.filter((it) => basis === 'transactions' && !isExport(it)).flatMap((it) => it.ends)
  const end = others.find(({ counted, timeMs }) => !known.has(counted) && !known.has(timeMs))
  return end ? [{ code: 'register-changed', timeMs: end.timeMs, counter: end.counted.counter, register }] : []
}
