import { formatCodeFile } from '../../contracts/code/code-file.ts'

/** The names of the deployed contracts, which all run the same script. */
export const DEPLOYED: readonly string[] = ['purses', 'wallets']
/** The sum of the two purses in each contract's state. It must be the same at every height. */
export const TOTAL = 1_000

/**
 * Returns the contract's source. `move` transfers from one purse to the other, and `spill` runs out of fuel halfway
 * through. The purses would stop adding up to `TOTAL` if the changes of `spill` were kept, or if the variable `calls`
 * persisted between calls.
 */
const scriptOf = (version: number): string => `
  let calls = 0
  var etalon = (request, host) => {
    const [kind, name] = JSON.parse(request)
    const get = (key) => Number(host(JSON.stringify(['get', key])))
    const add = (key, amount) => host(JSON.stringify(['set', key, get(key) + amount]))
    if (kind === 'genesis') return '["done",[{"key":"left","value":${TOTAL}}]]'
    if (kind !== 'method') return JSON.stringify(['done', get('left') + get('right')])
    add('left', -${version} - calls++)
    while (name === 'spill');
    add('right', ${version})
    return '["done",${version}]'
  }`

export function fileOf(contract: string, version: number): string {
  const call = { summary: '', args: { type: 'object', additionalProperties: false }, refusals: [] }
  // Give the versions different method costs, to test that replicas also agree on those.
  const methods = ['move', 'spill'].map((name) => ({
    ...call,
    name,
    signed: false,
    cost: 2 + (version % 3),
    events: [],
  }))
  const names = { engine: 1, kind: 'contract', name: contract, version: `${version}.0.0`, summary: '' } as const
  const queries = [{ ...call, name: 'total' }]
  const declaration = { ...names, reads: [], genesis: true, methods, queries, refusals: [], events: [] }
  return formatCodeFile(declaration, scriptOf(version))
}
