import { EtalonError } from '../base/errors.ts'
import type { Contract } from './engine/contract.ts'
import type { Warning } from './engine/interface.ts'

/** Detects custom contracts that take the name of a built-in contract, and so would replace it. */

/** What a network loses with each built-in contract. */
const LOSSES: Readonly<Record<string, string>> = {
  fuel: 'cannot register fuel dispensers or rank them by refuels',
  governance: 'can never vote, so it cannot change a replica, a consensus key, a setting or a contract version',
  identity: 'knows no organization or member, so it refuses every call',
  logbook: 'cannot keep logbook entries',
  measuring: 'cannot register measuring systems or record their results',
  pki: 'cannot register instruments or anchor their readings',
  privacy: 'cannot add up encrypted readings',
}

const hasAll = (own: object, builtIn: object): boolean => Object.keys(builtIn).every((name) => name in own)

/**
 * Returns whether a contract takes a built-in name without continuing that contract. A real next version has all the
 * methods and queries of some built-in version, whether or not `nextVersion` derived it.
 */
function takesName(contract: Contract, builtIn: readonly Contract[]): boolean {
  const versions = builtIn.filter(({ name }) => name === contract.name)
  const continues = ({ methods, queries }: Contract): boolean =>
    hasAll(contract.methods, methods) && hasAll(contract.queries, queries)
  return versions.length > 0 && !versions.some(continues)
}

/** Returns one warning for each built-in name that is taken. */
export function takenNames(contracts: readonly Contract[], builtIn: readonly Contract[]): readonly Warning[] {
  const names = new Set(contracts.filter((contract) => takesName(contract, builtIn)).map(({ name }) => name))
  return [...names].map((contract) => ({
    contract,
    method: '',
    problem:
      `it has the name of a built-in contract, but does not follow it. A network that runs it ${LOSSES[contract]}. ` +
      'Rename it, or derive it with `nextVersion`',
  }))
}

/**
 * Checks the contracts of a network that is about to be founded. An existing network only gets the warnings, because
 * its genesis cannot change.
 * @throws EtalonError `config/contract-module` if a custom contract would replace a built-in one
 */
export function refuseTakenNames(contracts: readonly Contract[], builtIn: readonly Contract[]): void {
  const name = takenNames(contracts, builtIn)[0]?.contract
  if (name === undefined) return
  const message = `a custom contract has the name of the built-in contract ${name}, without which a network ${LOSSES[name]}`
  const remedy = 'Rename the contract, or derive it from the built-in one with `nextVersion`.'
  throw new EtalonError('config/contract-module', message, { remedy })
}

export const warningText = ({ contract, method, problem }: Warning): string =>
  `${method === '' ? contract : `${contract} ${method}`}: ${problem}`
