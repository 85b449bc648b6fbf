import type { Certificate, Signed, StopData, Sync } from '../../src/protocol/types/index.ts'
import { signedBy } from '../consensus/cluster.ts'
import { stopDataOf as emptyStopData } from '../consensus/specification/one-replica.ts'
import type { Comparison } from './compare.ts'
import { isPrepared } from './knowledge.ts'
import { digestAt, finalityOf, preparedAt } from './real-replica.ts'
import { type Choice, stopDataOf } from './regency.ts'
import { at, leaderOf, lockRegency, lockValue, type Model, membersOf, type State } from './state.ts'

export class ChangeMessages {
  readonly #sent: Signed[] = []
  readonly #s: State
  readonly #c: Model
  readonly #origins: Comparison['origins']

  constructor(s: State, c: Model, origins: Comparison['origins']) {
    this.#s = s
    this.#c = c
    this.#origins = origins
  }

  note(signed: Signed): void {
    this.#sent.push(signed)
  }

  lastStopDataOf(x: number): Signed | undefined {
    return this.#sent.findLast(({ sender, message }) => sender === x && message.kind === 'stop-data')
  }

  /** Returns the SYNC of a correct leader, or the one that a Byzantine leader builds from a choice. */
  syncOf(regency: number, choice: Choice | undefined): Sync | undefined {
    if (leaderOf(this.#c, 0, regency) === this.#c.byz) return choice && this.#byzantineSync(regency, choice)
    return this.#sent.find(({ message }) => message.kind === 'sync' && message.regency === regency)?.message as Sync
  }

  /** Returns the STOPDATA that a choice names, or nothing if a core has not sent one of them. */
  stopDataIn(regency: number, choice: Choice): Signed<StopData>[] | undefined {
    const found = membersOf(this.#c, 0)
      .filter((y) => ((choice.from >> y) & 1) === 1)
      .map((y) => {
        const versions = stopDataOf(this.#s, 0, regency, y).length
        const version = Math.min(at(choice.versions, y), versions - 1)
        return this.#sent.find(({ sender, message }): boolean => {
          const origin = message.kind === 'stop-data' ? this.#origins.get(message) : undefined
          return (
            sender === y &&
            message.regency === regency &&
            origin !== undefined &&
            'version' in origin &&
            origin.version === version
          )
        })
      })
    if (choice.byzantine) found.push(this.#lie(regency, choice))
    return found.includes(undefined) ? undefined : (found as Signed<StopData>[]).sort((a, b) => a.sender - b.sender)
  }

  /** Returns the STOPDATA of the Byzantine replica, with proofs for its true statements. */
  #lie(regency: number, { base, locks }: Choice): Signed<StopData> {
    const proofs: Certificate[] = this.#s.certificates.includes(base) ? [finalityOf(base)] : []
    const named = locks.flatMap((lock, height) => {
      if (lock === 0) return []
      const [of, value] = [lockRegency(lock), lockValue(lock)]
      if (isPrepared(this.#s, this.#c, 0, height, of, value)) proofs.push(preparedAt(height, of, value))
      return [{ height, regency: of, digest: digestAt(height, value) }]
    })
    const { cid: height, regency: of, digest, header } = finalityOf(base)
    const message = emptyStopData(regency, {
      locks: named,
      ...(height === 0 ? {} : { base: { height, regency: of, digest, header } }),
    })
    this.#origins.set(message, { base, locks })
    return signedBy(this.#c.byz, message, proofs)
  }

  #byzantineSync(regency: number, choice: Choice): Sync | undefined {
    const stopData = this.stopDataIn(regency, choice)
    const isKept = ({ kind, cid }: Certificate): boolean =>
      ((choice.stripped >> (kind === 'accept' ? 0 : cid)) & 1) === 0
    return (
      stopData && {
        kind: 'sync',
        regency,
        stopData,
        proofs: stopData.flatMap(({ proofs = [] }) => proofs).filter(isKept),
      }
    )
  }
}
