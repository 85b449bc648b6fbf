import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { InProcessNetwork, testReplica, until } from '../support/in-process.ts'
import { inProcess, lastJson, type Outcome, temporaryFolder } from './support.ts'

const at = temporaryFolder()
let network: InProcessNetwork
let url: string
let where: string[]

beforeAll(async () => {
  network = new InProcessNetwork(1, {}, {}, 2)
  await network.start(0)
  url = await network.serve(0)
  writeFileSync(at('genesis.json'), JSON.stringify(network.genesis))
  writeFileSync(at('other.json'), JSON.stringify({ ...network.genesis, network: 'other' }))
  where = ['--genesis', at('genesis.json'), '--url', url]
  for (const payload of ['one', 'two', 'three']) await network.append(0, payload)
})
afterAll(() => network.close())

const lines = ({ stdout }: Outcome) =>
  stdout
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as Record<string, unknown>)

describe('etalon events', () => {
  it('prints one line for each event', async () => {
    const text = await inProcess('events', ...where)
    expect([text.exit, text.stderr]).toEqual([0, 'blocks 1 to 3: 3 events\n'])
    expect(text.stdout).toMatch(/^1 \d{4}-\S+Z logbook\/appended category=test .*\n2 /)
  })

  it('filters by contract and start height', async () => {
    const some = await inProcess('events', ...where, '--from', '2', '--contract', 'logbook', '--json')
    expect(lines(some)).toMatchObject([
      { height: 2, name: 'logbook/appended', transaction: expect.any(String) },
      { height: 3 },
      { from: 2, to: 3, events: 2 },
    ])
    expect(lastJson(await inProcess('events', ...where, '--contract', 'log', '--json'))).toMatchObject({ events: 0 })
    expect((await inProcess('events', ...where, '--from', '0')).exit).toBe(2)
  })

  it('follows new blocks, resumes after a lost connection, and exits on Ctrl-C', async () => {
    const others = process.listeners('SIGINT')
    const real = globalThis.fetch
    const isReported = () => said(process.stderr.write).includes('retrying')
    globalThis.fetch = (...request) =>
      String(request[0]).includes('/v1/blocks/5/') && !isReported()
        ? Promise.reject(new TypeError('fetch failed'))
        : real(...request)
    try {
      const following = inProcess('events', ...where, '--from', '3', '--follow', '--json')
      await network.append(0, 'four')
      await until(isReported, 'a lost connection')
      await network.append(0, 'five')
      await until(() => said(process.stdout.write).includes('"height":5'), 'the event of block 5')
      // Listeners of libraries that other tests have loaded would end this process.
      for (const listener of process.listeners('SIGINT')) if (!others.includes(listener)) listener('SIGINT')
      const outcome = await following
      expect(outcome.exit).toBe(0)
      expect(outcome.stderr).toMatch(/does not answer; retrying\nresumed from block 5\n/)
      expect(lines(outcome).map(({ height }) => height)).toEqual([3, 4, 5, undefined])
    } finally {
      globalThis.fetch = real
    }
  })
})

describe('etalon export', () => {
  const verify = (file: string) => inProcess('export', 'verify', at(file), '--genesis', at('genesis.json'), '--json')

  it('writes blocks that verify offline, even across a view change', async () => {
    await network.start(1)
    await network.changeView([{ kind: 'add', ...testReplica(1) }], [0])
    await until(() => network.get(0).replica.status().view === 1, 'the view begins')
    await network.append(0, 'in the next view')
    const exported = await inProcess('export', ...where, '--out', at('blocks.jsonl'), '--json')
    const { from, to, transactions } = lastJson(exported)
    expect([exported.exit, from]).toEqual([0, 1])
    const valid = await verify('blocks.jsonl')
    expect([valid.exit, lastJson(valid)]).toEqual([0, { valid: true, from, to, transactions }])
    expect(readFileSync(at('blocks.jsonl'), 'utf8')).toContain('{"format":"etalon-view-1"')
  })

  it("writes files that fail verification if an event is changed, a block is removed, or a block's transactions are removed", async () => {
    const all = readFileSync(at('blocks.jsonl'), 'utf8').trimEnd().split('\n')
    const [first = '', second = ''] = all
    const { transactions, proof, ...block } = JSON.parse(second)
    const empty = JSON.stringify({ ...block, transactions: [], proof: { ...proof, receipts: [] } })
    const changes = {
      'changed.jsonl': [first, second.replace('logbook/appended', 'logbook/appendee')],
      'missing.jsonl': all.toSpliced(1, 1),
      'emptied.jsonl': [first, empty],
      'text.jsonl': [first, 'no JSON'],
    }
    for (const [file, lines] of Object.entries(changes)) {
      writeFileSync(at(file), lines.join('\n'))
      const invalid = await verify(file)
      expect([invalid.exit, lastJson(invalid)], file).toMatchObject([
        1,
        { from: 1, to: 1, problem: expect.stringMatching(/^line 2: /) },
      ])
    }
  })

  it('exports a range of blocks, rejects an empty range, and does not overwrite an existing file', async () => {
    const some = await inProcess('export', ...where, '--from', '2', '--to', '3', '--out', at('some.jsonl'), '--json')
    expect(lastJson(some)).toMatchObject({ from: 2, to: 3, transactions: 2 })
    const exported = readFileSync(at('some.jsonl'), 'utf8')
    expect((await inProcess('export', ...where, '--out', at('some.jsonl'))).exit).toBe(2)
    expect(readFileSync(at('some.jsonl'), 'utf8')).toBe(exported)
    expect((await inProcess('export', ...where, '--from', '3', '--to', '2', '--out', at('none'))).exit).toBe(2)
    expect((await inProcess('export', ...where)).exit).toBe(2)
    const early = ['--from', '1', '--to', '1', '--out', at('early.jsonl')]
    expect((await inProcess('export', '--genesis', at('other.json'), '--url', url, ...early)).exit).toBe(1)
    expect(existsSync(at('early.jsonl'))).toBe(false)
    expect((await verify('nowhere')).exit).toBe(2)
    expect((await inProcess('export', 'verify', at(), '--genesis', at('genesis.json'))).exit).toBe(2)
  })
})

/** Everything written to a stream that `inProcess` spies on. */
const said = (write: unknown): string =>
  (write as { readonly mock: { readonly calls: readonly unknown[][] } }).mock.calls.map(([text]) => text).join('')
