import { describe, expect, it, onTestFinished, vi } from 'vitest'
import type { NodeParts, TunedOptions } from '../../src/node/create-node.ts'
import { CounterMap } from '../../src/node/monitoring/counters.ts'
import { shieldLogger } from '../../src/node/monitoring/logger.ts'
import { sinkOf } from '../../src/node/monitoring/standard-streams.ts'
import type { LogFields } from '../../src/protocol/ports.ts'
import type { Outcome } from '../../src/replica/index.ts'
import { Ingress } from '../../src/replica/peering/ingress.ts'
import { silent } from '../support/in-process.ts'
import { soleNode } from '../support/real-network.ts'
import type { RealNode } from '../support/real-node.ts'

interface Started {
  readonly files: RealNode
  readonly node: NodeParts
  readonly errors: readonly LogFields[]
  encode(): Promise<Uint8Array>
  /** Returns the list to which the replica adds its answers: `final`, or the code of a refusal. */
  submit(bytes: Uint8Array): readonly string[]
}

async function start(options: Partial<TunedOptions> = {}): Promise<Started> {
  const files = await soleNode()
  onTestFinished(() => files.network.close())
  onTestFinished(() => void vi.restoreAllMocks())
  const errors: LogFields[] = []
  const node = await files.start({ logger: { ...silent, error: (fields) => errors.push(fields) }, ...options })
  const client = files.client()
  const entry = { category: 'c', subject: 's', payload: 'p' }
  return {
    files,
    node,
    errors,
    encode: async () => (await client.encode('logbook', 'append', entry)).bytes,
    submit(bytes) {
      const answers: string[] = []
      node.replica.submit(bytes, {}, (outcome) => answers.push(outcome.kind === 'final' ? 'final' : outcome.code))
      return answers
    },
  }
}

const nextTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))

function throwing(): never {
  throw new Error('the database is busy')
}

const FAILURES: readonly [string, () => unknown][] = [
  ['throws', throwing],
  ['rejects', async () => throwing()],
  ['rejects with an unprintable value', () => Promise.reject(Object.assign(Object.create(null), { size: 1n }))],
]

describe.each(FAILURES)('a callback that %s', (_, fail) => {
  it('does not affect other listeners or submissions, and is logged and counted', async () => {
    const { node, errors, encode } = await start()
    const heights: number[] = []
    node.replica.onFinal(fail)
    node.replica.onFinal(({ sealed }) => heights.push(sealed.header.height))
    const bytes = await encode()
    node.replica.submit(bytes, {}, fail)
    const outcome = await new Promise<Outcome>((resolve) => node.replica.submit(bytes, {}, resolve))
    await nextTurn()
    expect(heights).toContain(outcome.kind === 'final' && outcome.block.sealed.header.height)
    expect(node.replica.status().health).toBe('running')
    expect(new Set(errors.map(({ callback }) => callback))).toEqual(new Set(['submit', 'onFinal']))
    expect(node.counters.get('callback-errors')).toBe(heights.length + 1)
  })

  it('does not disrupt the node when it is used as the logger or as `onHalt`', async () => {
    vi.spyOn(sinkOf('stderr'), 'write').mockReturnValue()
    const onHalt = vi.fn(fail)
    const logger = { debug: fail, info: fail, warn: fail, error: fail }
    const { files, node, encode, submit } = await start({ logger, onHalt })
    expect((await files.append('p')).status).toBe('done')
    vi.spyOn(Ingress.prototype, 'verifyTransactions').mockRejectedValue(new Error('broken'))
    const answers = submit(await encode())
    await nextTurn()
    expect(answers).toEqual(['replica/halted'])
    expect(onHalt).toHaveBeenCalledOnce()
    await node.stop()
  })
})

it("a failing logger's first error is reported on standard error, and every error is counted", () => {
  const write = vi.spyOn(sinkOf('stderr'), 'write').mockReturnValue()
  onTestFinished(() => write.mockRestore())
  const counters = new CounterMap()
  const logger = shieldLogger({ ...silent, info: throwing, error: throwing }, counters)
  logger.info({}, 'one')
  logger.info({}, 'two')
  expect(write.mock.calls).toEqual([[expect.stringContaining('the database is busy')]])
  expect(counters.get('callback-errors')).toBe(2)
})

it('a listener that re-registers itself is called only once per block', async () => {
  const { files, node } = await start()
  const heights: number[] = []
  const listen = (): void => {
    const remove = node.replica.onFinal(({ sealed }) => {
      heights.push(sealed.header.height)
      remove()
      if (heights.length < 100) listen()
    })
  }
  listen()
  const { height } = await files.append('p')
  expect(heights.filter((heard) => heard === height)).toEqual([height])
})

describe('every submission gets exactly one response', () => {
  it('if the node stops during signature verification, or has already stopped', async () => {
    const { node, encode, submit } = await start()
    const [first, second] = [await encode(), await encode()]
    let finish = (_: readonly boolean[]): void => undefined
    const verdicts = new Promise<readonly boolean[]>((resolve) => {
      finish = resolve
    })
    vi.spyOn(Ingress.prototype, 'verifyTransactions').mockReturnValue(verdicts)
    const answers = submit(first)
    await nextTurn()
    await node.stop()
    expect(answers).toEqual(['replica/stopping'])
    finish([true])
    await nextTurn()
    expect(answers).toEqual(['replica/stopping'])
    expect(submit(second)).toEqual(['replica/stopping'])
    expect(node.replica.status().health).toBe('stopped')
  })

  it('if the replica stops while submissions are at different stages', async () => {
    const { node, encode, submit } = await start()
    const answers: (readonly string[])[] = []
    for (const bytes of await Promise.all(Array.from({ length: 20 }, encode))) {
      await nextTurn()
      answers.push(submit(bytes))
    }
    await node.replica.stop()
    expect(answers).toEqual(answers.map(() => [expect.stringMatching(/^(final|replica\/stopping)$/)]))
  })

  it('if the replica halts partway through admitting transactions that were verified together', async () => {
    const { node, encode, submit } = await start()
    const all = await Promise.all([encode(), encode(), encode()])
    vi.spyOn(node.runtime, 'admit')
      .mockReturnValueOnce({ code: 'runtime/unknown-method', detail: '' })
      .mockReturnValueOnce(undefined)
      .mockImplementation(throwing)
    const answers = all.map(submit)
    await nextTurn()
    expect(answers).toEqual([['runtime/unknown-method'], ['replica/halted'], ['replica/halted']])
  })

  it('even if the submitted value is not a byte array', async () => {
    const { node, submit } = await start()
    expect(submit(undefined as never)).toEqual(['api/internal'])
    expect(node.replica.status().health).toBe('running')
  })
})
