import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { ACTIONS } from '../../../spec/actions/index.ts'
import { INVARIANTS } from '../../../spec/invariants.ts'
import { sizesOf } from '../../../spec/quorums.ts'
import * as state from '../../../spec/state.ts'
import { AXIOMS } from '../../../spec/system.ts'
import { THEOREMS } from '../../../spec/theorems.ts'
import { assigned, brokenGuards, evaluate, step } from '../../../spec/tools/evaluate.ts'
import { quorumOf } from '../../../src/consensus/index.ts'
import { LIMITS } from '../../../src/protocol/types/index.ts'

/**
 * Concrete runs of the specification, which show that the proof is not vacuous. The view `old` has nodes 0 to 3, and `new`
 * has 4 to 7. Nodes 3 and 7 are Byzantine. A header lists its values, and the value `c` changes the view. W is 1.
 */

const range = (length: number) => Array.from({ length }, (_, i) => i)
const viewOf = (node) => (node < 4 ? 'old' : 'new')
const correct = (node) => node % 4 !== 3
const valueAt = (header, height) => header[height - 1] ?? 'a'
/** STOPDATA are written `sender regency base lock`, with the regency of the lock just above the base. */
const field = (index: number) => (stopData) => Number(stopData.split(' ')[index])
const SYNC = { 0: '0 2 0 1', 1: '1 2 0 0', 3: '3 2 0 0' }

const SYSTEM = {
  domains: {
    Bool: [false, true],
    Int: range(7),
    Node: range(8),
    View: ['old', 'new'],
    Quorum: ['012', '013', '023', '123', '456', '457'],
    Value: ['a', 'c'],
    Header: ['a', 'c', 'aaac', 'aaaca', 'aaacaa'],
    StopData: [SYNC[0], SYNC[1], '0 2 0 0'],
    Sync: ['sync'],
  },
  meanings: {
    W: () => 1,
    correct,
    viewOf,
    genesisView: () => 'old',
    firstHeight: (view) => (view === 'old' ? 1 : 6),
    sound: () => true,
    quorumView: (quorum) => viewOf(Number(quorum[0])),
    member: (node, quorum) => quorum.includes(node),
    common: (one, other) => Number([...one].find((node) => correct(node) && other.includes(node)) ?? 0),
    valueAt,
    viewAt: (header, height) => (header.slice(0, Math.max(0, height - 2)).includes('c') ? 'new' : 'old'),
    differAt: (one, other) => range(8).find((height) => valueAt(one, height) !== valueAt(other, height)) ?? 0,
    sender: field(0),
    stopRegency: field(1),
    stopBase: field(2),
    lockRegency: (stopData, height) => (height === field(2)(stopData) + 1 ? field(3)(stopData) : 0),
    syncQuorum: () => '013',
    stopDataIn: (_, node) => SYNC[node] ?? SYNC[3],
    candidate: () => true,
  },
}

class Run {
  now = assigned(SYSTEM, state.INITIAL)
  readonly taken = new Set<string>()

  constructor() {
    for (const n of [0, 1, 2]) this.take('start from the genesis', { n })
  }

  try(name: string, parameters: object) {
    const action = ACTIONS.find((it) => it.name === name) ?? expect.fail(`no action ${name}`)
    return { next: step(this.now, action, parameters), broken: brokenGuards(this.now, action, parameters) }
  }

  take(name: string, parameters: object): void {
    const { next, broken } = this.try(name, parameters)
    expect(broken, `${name} ${JSON.stringify(parameters)}`).toEqual([])
    this.now = next
    this.taken.add(name)
  }

  prepare(q: string, r: number, h: number, v: string): void {
    for (const n of [...q].map(Number).filter(correct)) {
      this.take('write', { n, h, v, base: 0, gap: 2, highest: 1 })
      this.take('sync', { n })
      this.take('send WRITE', { n, r, h, v })
    }
    this.take('prepare', { q, r, h, v })
  }

  accept(n: number, r: number, c: string): void {
    this.take('log ACCEPT', { n, h: c.length, v: c.at(-1) })
    this.take('sync', { n })
    this.take('send ACCEPT', { n, r, k: c.length, c, floor: c.length - 1 })
  }

  decide(q: string, r: number, c: string, learners: number[]): void {
    const k = c.length
    this.prepare(q, r, k, c.at(-1))
    for (const n of [...q].map(Number).filter(correct)) this.accept(n, r, c)
    this.take('certify', { q, r, k, c })
    for (const n of learners) {
      this.take('finalize', { n, r, k, c })
      this.take('write a run', { n, k })
    }
  }

  /** Node 0 accepts the first block, and then the leader changes. */
  changeLeader(): void {
    this.prepare('013', 1, 1, 'a')
    this.accept(0, 1, 'a')
    for (const n of [0, 1]) {
      this.take('log STOP', { n, r: 2 })
      this.take('sync', { n })
      this.take('send STOP', { n, r: 2 })
    }
    for (const n of [0, 1]) {
      this.take('install a regency', { n, r: 2, q: '013' })
      this.take('promise', { n, d: SYNC[n] })
      this.take('sync', { n })
      this.take('send STOPDATA', { n, d: SYNC[n] })
    }
    this.take('catch up with a regency', { n: 2, r: 2 })
    this.take('log the regency', { n: 2 })
  }

  askForBounds(n: number, h: number, g: number): void {
    for (const other of [0, 1]) this.take('answer', { n: other, to: n, h, g })
    this.take('conclude', { n, q: '013', h, g })
  }

  broken(formulas: object): string[] {
    return Object.entries(formulas).flatMap(([name, formula]) => (evaluate(this.now, formula) === true ? [] : name))
  }
}

describe('the specification', () => {
  it('has axioms that hold in a concrete system, and fail if two quorums share only a Byzantine node', () => {
    const run = new Run()
    expect(run.broken(AXIOMS)).toEqual([])
    run.now = { ...run.now, meanings: { ...run.now.meanings, correct: (node) => node !== 3 && node !== 0 } }
    expect(run.broken(AXIOMS)).toEqual(['intersection'])
  })

  it('has a valid run that exercises every action, including a leader change, a lost disk and a view change', () => {
    const run = new Run()
    run.changeLeader()
    run.take('lose the disk', { n: 2 })
    run.take('start from the genesis', { n: 2 })
    run.askForBounds(2, 0, 2)
    run.take('catch up with a regency', { n: 2, r: 2 })
    for (const c of ['a', 'aa', 'aaa']) run.decide('013', 2, c, [0, 1])
    run.take('adopt a ledger', { n: 2, view: 'old', r: 2, k: 3, c: 'aaa', from: 2 })
    run.take('log the mark', { n: 1 })
    run.take('restart from the mark', { n: 1 })
    run.take('void the mark', { n: 1 })
    run.take('crash', { n: 0 })
    for (const c of ['aaac', 'aaaca']) run.decide('123', 2, c, [1, 2])
    run.take('prune', { n: 0, h: 1 })
    run.take('follow a link', { view: 'old', r: 2, k: 5, c: 'aaaca' })
    for (const n of [4, 5]) run.take('adopt a ledger', { n, view: 'old', r: 2, k: 5, c: 'aaaca', from: 5, earlier: 1 })
    run.decide('457', 1, 'aaacaa', [4])
    expect(ACTIONS.map(({ name }) => name).filter((name) => !run.taken.has(name))).toEqual([])
    expect(evaluate(run.now, state.top())).toBe(6)
    expect(run.broken({ ...INVARIANTS, ...THEOREMS })).toEqual([])
  })

  it('forbids a WRITE that conflicts with the value bound by a SYNC, and a WRITE by a barred replica', () => {
    const run = new Run()
    run.changeLeader()
    const write = (parameters) => run.try('write', { n: 1, h: 1, base: 0, highest: 1, ...parameters }).broken
    expect(write({ v: 'c', gap: 2 })).toEqual(['R6: that lock is proven, and for this value'])
    expect(write({ v: 'c', gap: 1 })).toEqual(['R7: nobody has a lock at the gap'])
    run.take('crash', { n: 1 })
    expect(write({ v: 'a', gap: 2 })).toEqual(['D3: it is not barred'])
  })

  it('has theorems that fail if a node loses its disk and votes again without abstaining', () => {
    const run = new Run()
    run.decide('013', 1, 'a', [0])
    run.take('lose the disk', { n: 1 })
    run.take('start from the genesis', { n: 1 })
    run.now = { ...run.now, meanings: { ...run.now.meanings, lost: () => false } }
    run.decide('123', 1, 'c', [2])
    expect(run.broken(THEOREMS)).toEqual(['agreement', 'ledgers', 'durability'])
  })

  it.each(['lose the disk', 'prune'])(
    'has a durability theorem that would fail if the action "%s" also emptied the other nodes\' disks',
    (name) => {
      const run = new Run()
      run.decide('012', 1, 'a', [0, 1])
      run.take(name, { n: 0, h: 1 })
      expect(run.broken(THEOREMS)).toEqual([])
      for (const erased of [{ holds: () => false }, { syncedRecordRegency: () => 0 }])
        expect(evaluate({ ...run.now, overrides: erased }, THEOREMS.durability), Object.keys(erased)[0]).toBe(false)
    },
  )

  it('uses the same quorum sizes as the code', () => {
    for (let n = 1; n <= LIMITS.replicasMax; n++) {
      const sizes = Object.entries(sizesOf(n)).map(([name, size]) => [name, evaluate(SYSTEM, size)])
      expect({ n, ...Object.fromEntries(sizes) }).toEqual(quorumOf(n))
    }
  })

  it('cites a rule of the protocol in each guard', () => {
    const page = readFileSync('docs/internals/consensus.md', 'utf8')
    const guards = ACTIONS.flatMap(({ guards, spare }) => Object.keys({ ...guards, ...spare }))
    expect(guards.filter((name) => !page.includes(`\n### ${name.split(':')[0]}. `))).toEqual([])
  })

  it('assigns each variable at most once per action', () => {
    for (const { name, effects } of [...ACTIONS, { name: 'initially', effects: state.INITIAL }])
      expect(new Set(effects.map(({ symbol }) => symbol)).size, name).toBe(effects.length)
  })
})
