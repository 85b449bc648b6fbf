import { EtalonError } from '../../base/errors.ts'
import { badOption } from './interface.ts'

const remedy = 'Add that option, or omit this one.'

/**
 * Rejects an option that would have no effect, because the user would wrongly assume that its check was made.
 * @param given each option's name in `EvidenceOptions`, paired with how the user wrote it
 * @param spell formats an option name as the user would write it
 * @returns whether the options ask for the age of the file
 * @throws EtalonError `verify/bad-option`
 */
export function checkOptions(
  file: { readonly name: string; readonly options: readonly string[] },
  given: readonly (readonly [name: string, written: string])[],
  spell: (name: string) => string,
): boolean {
  const other = given.find(([name]) => !file.options.includes(name))
  if (other !== undefined) throw badOption(`${other[1]} does not apply to ${file.name}`)
  const written = (...names: readonly string[]) => given.find(([name]) => names.includes(name))?.[1]
  const demand = (option: string | undefined, needed: string): void => {
    if (option !== undefined && !written(needed))
      throw new EtalonError('verify/bad-option', `${option} needs ${spell(needed)}`, { remedy })
  }
  const asksAge = written('timestamps', 'distrustAfterMs') !== undefined
  demand(written('curve'), 'publicKey')
  const trusting = written('trustFileKey')
  const source = file.options.includes('timestamps')
    ? written('tsaTrust')
    : written('publicKey', 'proof', 'trust', 'crl')
  if (trusting !== undefined && source !== undefined) {
    const remedy = `Omit ${trusting}.`
    throw new EtalonError('verify/bad-option', `${trusting} cannot be combined with ${source}`, { remedy })
  }
  const selectsOnlyForBills = file.options.includes('publicKey') && !file.options.includes('fromMs')
  if (selectsOnlyForBills) demand(written('register', 'serial', 'session', 'user', 'outlet'), 'billed')
  if (!asksAge && file.options.includes('timestamps')) demand(written('crl', 'tsaTrust', 'trustFileKey'), 'timestamps')
  if (written('timestamps')) demand(written('distrustAfterMs', 'crl'), 'tsaTrust')
  return asksAge
}
