import type { Height } from '../../protocol/types/index.ts'
import { hostOf, sortedMembers } from '../code/host.ts'
import { codeText } from '../code/store.ts'
import type { Call } from '../engine/call.ts'
import type { Contract, Method, Query } from '../engine/contract.ts'
import type { Entry, Registered } from '../engine/registry.ts'
import { type DeployedCode, type ReadText, stateOf } from '../engine/system-contracts.ts'
import { GOVERNANCE } from '../governance/model.ts'
import type { Machine } from '../sandbox/machine.ts'
import { type Code, machineOfCalls, machineOfQueries } from '../sandbox/sandbox.ts'
import type { Replay } from './debug-run.ts'
import type { EndedRun, Observer } from './observer.ts'
import { Recording } from './recording.ts'

type Note = (run: Omit<EndedRun, 'code'>, replay: Replay) => void

/** Wraps deployed contracts so that each run is reported to an observer. Their results are unchanged. */
export class ObservedDeployments implements DeployedCode {
  readonly #deployed: DeployedCode
  readonly #observer: Observer
  /** Caches the wrappers, because the runtime compares contracts by identity. */
  readonly #observed = new WeakMap<Registered, Registered>()

  constructor(deployed: DeployedCode, observer: Observer) {
    this.#deployed = deployed
    this.#observer = observer
  }

  inForce(height: Height, read: ReadText): readonly Registered[] {
    return this.#deployed.inForce(height, read).map((registered) => this.#observe(registered, read))
  }

  addedAt(height: Height, read: ReadText): readonly Registered[] {
    return this.#deployed.addedAt(height, read).map((registered) => this.#observe(registered, read))
  }

  known(): Iterable<Registered> {
    return this.#deployed.known()
  }

  #observe(registered: Registered, read: ReadText): Registered {
    const known = this.#observed.get(registered)
    if (known !== undefined) return known
    const { contract, code: hash } = registered
    const text = codeText(stateOf(read, GOVERNANCE), hash) ?? ''
    const file: Code = { hash, text: () => text }
    const note: Note = (run, replay) => this.#observer.note(file, { code: contract.name, ...run }, replay)
    const wrapped = <D extends Method | Query>(
      entries: ReadonlyMap<string, Entry<D>>,
      wrap: (definition: D, name: string, note: Note) => D,
    ) =>
      new Map([...entries].map(([name, entry]) => [name, { ...entry, definition: wrap(entry.definition, name, note) }]))
    const observed: Registered = {
      ...registered,
      contract: observedGenesis(contract, note),
      methods: wrapped(registered.methods, observedMethod),
      queries: wrapped(registered.queries, observedQuery),
    }
    this.#observed.set(registered, observed)
    this.#observer.noteLoad(file, contract.name)
    return observed
  }
}

/** Runs `work`, and then calls `ended` with the error that it threw, if any. */
function watched<T>(work: () => T, ended: (error?: unknown) => void): T {
  let result: T
  try {
    result = work()
  } catch (error) {
    ended(error)
    throw error
  }
  ended()
  return result
}

function observedGenesis(contract: Contract, note: Note): Contract {
  const { genesis: original } = contract
  if (original === undefined) return contract
  const genesis: typeof original = (document) => {
    const drive = (machine: Machine): unknown => machine.send(JSON.stringify(['genesis', sortedMembers(document)]))
    const host = () => (): never => {
      throw new Error('genesis has no context')
    }
    return watched(
      () => original(document),
      (error) => note({ kind: 'genesis', name: '', fuel: machineOfCalls().fuelUsed, error }, { host, drive }),
    )
  }
  return { ...contract, genesis }
}

function observedMethod(method: Method, name: string, note: Note): Method {
  const handler: Method['handler'] = (ctx, args) => {
    const recording = new Recording()
    let fuel = 0
    const noteFuel = (used: number): void => {
      fuel = used
      ;(ctx as Call).noteFuel(used)
    }
    const replay: Replay = {
      host: (machine) => hostOf(recording.replay(ctx), machine),
      drive: (machine) => machine.send(JSON.stringify(['method', name, args])),
    }
    return watched(
      () => method.handler(recording.record(ctx, { noteFuel }), args),
      (error) => note({ kind: 'method', name, fuel, error }, replay),
    )
  }
  return { ...method, handler }
}

function observedQuery(query: Query, name: string, note: Note): Query {
  const handler: Query['handler'] = async (ctx, args) => {
    const recording = new Recording()
    const replay: Replay = {
      host: (machine) => hostOf(recording.replay(ctx), machine),
      drive(machine): void {
        for (const request of [['query', name, args], ...recording.pages.map((page) => ['page', page])]) {
          machine.send(JSON.stringify(request))
          machine.runJobs()
          machine.send('["next"]')
        }
      },
    }
    // The next query starts one microtask after the `await` below returns, so `fuelUsed` still belongs to this query.
    const ended = (error?: unknown): void =>
      note({ kind: 'query', name, fuel: machineOfQueries().fuelUsed, error }, replay)
    try {
      const answer = await query.handler(recording.record(ctx), args)
      ended()
      return answer
    } catch (error) {
      ended(error)
      throw error
    }
  }
  return { ...query, handler }
}
