import { beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { built } from '../../../support/built-code.ts'
import { shortOrLong } from '../../../support/search.ts'
import { type Case, casesOf, FOCUSED, type Member, OPERATORS, type Pick, picker } from '../cases.ts'
import { type Difference, isDocumented } from '../documented.ts'
import { node, OPERATORS_SOURCE, sandboxWith } from '../engines.ts'

/** Calls every built-in of the sandbox there and in Node. The sandbox must give the same outcome, or throw. */

const CALLS_PER_MEMBER = shortOrLong(16, 400)
let pick: Pick
beforeEach(() => {
  pick = picker(Number(process.env.ETALON_FIRST_SEED ?? 1))
})

/** A source that mentions these gets every replacement. */
const MENTIONS = `console TextEncoder TextDecoder structuredClone Date toLocaleString localeCompare sort RegExp.$1
  RegExp.escape WeakRef BigInt`
const contract = "export default defineContract({ name: 'probe' })"

type Sandbox = ReturnType<typeof sandboxWith>
type Named = readonly (readonly [name: string, testCase: Case])[]

const nameOf = ({ owner, key }: Member): string => `${owner}[${key}]`
const callsOf = (members: readonly Member[], count: number): Named =>
  members.flatMap((member) => casesOf(member, count, pick).map((testCase) => [nameOf(member), testCase] as const))

/** Returns the undocumented differences, and the names of the cases that gave a result, and the same in both. */
function compare(sandbox: Sandbox, named: Named) {
  const cases = named.map(([, testCase]) => testCase)
  const [inSandbox, inNode] = [sandbox.run(cases), node.run(cases)]
  const differences: Difference[] = []
  const agreed: string[] = []
  for (const [index, [name, testCase]] of named.entries()) {
    const outcome = inSandbox[index]
    if (outcome === null) continue
    if (outcome === inNode[index]) agreed.push(name)
    else differences.push({ name, testCase, sandbox: outcome, node: inNode[index] })
  }
  return {
    undocumented: differences
      .filter((it) => !isDocumented(it))
      .slice(0, 20)
      .map((it) => JSON.stringify(it)),
    agreed,
  }
}

/** Returns Node's members of the sandbox's globals. An older Node lacks a few, and those cannot be compared. */
function membersToCompare(sandbox: Sandbox): Member[] {
  const globals = sandbox.members().filter(({ owner }) => owner === 'globalThis')
  const names = globals.map(({ key }) => JSON.parse(key)).filter((name) => name in globalThis)
  return node.members(names).filter(({ key }) => key !== '"constructor"')
}

describe('the sandbox', () => {
  let sandbox: Sandbox
  beforeAll(async () => {
    sandbox = sandboxWith(
      await built(`globalThis.mentions = ${JSON.stringify(MENTIONS)}\n${OPERATORS_SOURCE}${contract}`),
    )
  })

  it('either matches Node or throws on generated calls to built-ins, apart from documented differences', () => {
    const members = membersToCompare(sandbox)
    const { undocumented, agreed } = compare(sandbox, callsOf(members, CALLS_PER_MEMBER))
    expect(undocumented).toEqual([])
    // A sandbox that always threw would pass too.
    expect(new Set(agreed).size).toBeGreaterThan(0.85 * members.length)
    expect(members.length).toBeGreaterThan(700)
  })

  it('either matches Node or throws on operators, dates, streams, collation, sort ties and clones', () => {
    const count = (name: string): number => CALLS_PER_MEMBER * (OPERATORS.includes(name) ? 6 : 20)
    const named = Object.entries(FOCUSED).flatMap(([name, generate]) =>
      Array.from({ length: count(name) }, () => [name, generate(pick)] as const),
    )
    const { undocumented, agreed } = compare(sandbox, named)
    expect(undocumented).toEqual([])
    const shareOf = (name: string): number => agreed.filter((it) => it === name).length / count(name)
    const shareMin = (name: string): number => (name.includes('Date') || OPERATORS.includes(name) ? 0.2 : 0.6)
    expect(Object.keys(FOCUSED).filter((name) => shareOf(name) < shareMin(name))).toEqual([])
  })

  it('has no undocumented differences from Node even if the code file is built without the replacements for built-ins', async () => {
    const bare = sandboxWith(await built(contract))
    const isReplaced = /Date|Locale|locale|[sS]ort|"escape"|WeakRef|Text|Clone|"grow"/
    const members = membersToCompare(sandbox).filter((it) => it.isFunction && isReplaced.test(nameOf(it)))
    expect(members.length).toBeGreaterThan(60)
    expect(compare(bare, callsOf(members, CALLS_PER_MEMBER)).undocumented).toEqual([])
  })
})
