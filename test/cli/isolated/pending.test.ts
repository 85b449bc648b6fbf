import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { pendingTransaction, submitOnce } from '../../../src/cli/submit/pending-transactions.ts'
import {
  type EncodedTransaction,
  type EtalonClient,
  OutcomeUnknownError,
  type VerifiedReceipt,
} from '../../../src/entries/client.ts'
import { temporaryFolder } from '../support.ts'

vi.mock('node:fs', async (original) => {
  const fs = await original<typeof import('node:fs')>()
  return { ...fs, writeFileSync: vi.fn(fs.writeFileSync) }
})

const at = temporaryFolder()
const INTENT = ['network', 'maker', 'key', 'logbook', 'append', { subject: 'scale-1' }]
const receipt = (transaction: string) => ({ transaction }) as VerifiedReceipt
const transaction = (digit: string): EncodedTransaction => ({
  id: digit.repeat(64),
  bytes: Uint8Array.of(1, 2),
  validUntilMs: 5,
})

/** Stands for a client. Each submission takes the next result. */
function clientWith(results: { readonly submit?: VerifiedReceipt; readonly outcome?: VerifiedReceipt | 'unknown' }) {
  const submitEncoded = vi.fn(async (sent: EncodedTransaction) => {
    if (results.submit === undefined) throw new OutcomeUnknownError(sent, '2 of 4 replicas vote, and 3 must')
    return results.submit
  })
  const outcome = vi.fn(async (sent: EncodedTransaction) => {
    if (results.outcome === 'unknown') throw new OutcomeUnknownError(sent, '2 of 4 replicas vote, and 3 must')
    return results.outcome
  })
  return { submitEncoded, outcome } as unknown as EtalonClient & { submitEncoded: typeof submitEncoded }
}

beforeEach(() => {
  vi.stubEnv('XDG_STATE_HOME', at('state'))
  vi.spyOn(process.stderr, 'write').mockReturnValue(true)
})
afterEach(() => {
  vi.unstubAllEnvs()
  vi.restoreAllMocks()
})

it('a repeated command reuses the same transaction until its outcome is known', async () => {
  const first = transaction('1')
  await expect(submitOnce(clientWith({}), INTENT, async () => first)).rejects.toMatchObject({ transaction: first })
  expect(pendingTransaction(first.id)).toEqual(first)

  const encode = vi.fn(async () => transaction('2'))
  await expect(submitOnce(clientWith({ outcome: 'unknown' }), INTENT, encode)).rejects.toThrow(first.id)
  expect(await submitOnce(clientWith({ outcome: receipt(first.id) }), INTENT, encode)).toEqual(receipt(first.id))
  expect(encode).not.toHaveBeenCalled()
  expect(pendingTransaction(first.id)).toBeUndefined()

  const done = clientWith({ submit: receipt('2') })
  expect(await submitOnce(done, INTENT, encode)).toEqual(receipt('2'))
  expect(done.submitEncoded).toHaveBeenCalledWith(transaction('2'))
})

it('a repeated command submits a new transaction if the earlier one expired without being executed', async () => {
  await expect(submitOnce(clientWith({}), INTENT, async () => transaction('3'))).rejects.toThrow()
  const client = clientWith({ submit: receipt('4') })
  expect(await submitOnce(client, INTENT, async () => transaction('4'))).toEqual(receipt('4'))
  expect(client.submitEncoded).toHaveBeenCalledWith(transaction('4'))
})

it('different commands do not share a pending transaction', async () => {
  await expect(submitOnce(clientWith({}), INTENT, async () => transaction('5'))).rejects.toThrow()
  const client = clientWith({ submit: receipt('6') })
  await submitOnce(client, [...INTENT.slice(0, -1), { subject: 'scale-2' }], async () => transaction('6'))
  expect(client.submitEncoded).toHaveBeenCalledWith(transaction('6'))
})

/** Leaves the file of a command that waits for its receipt, as if another process had written it. */
function leftBy(pid: number | undefined, intent: readonly unknown[], sent: EncodedTransaction) {
  const waiting = { submitEncoded: () => new Promise(() => undefined) } as unknown as EtalonClient
  void submitOnce(waiting, intent, async () => sent)
  return vi.waitFor(() => {
    const folder = at('state/etalon/pending')
    const path = join(folder, readdirSync(folder).find((name) => name.includes(sent.id)) ?? '')
    writeFileSync(path, JSON.stringify({ ...JSON.parse(readFileSync(path, 'utf8')), pid }))
  })
}

it('a pending transaction is resumed if its command was killed, but not if that command is still running', async () => {
  const client = clientWith({ submit: receipt('new'), outcome: receipt('earlier') })
  await leftBy(spawnSync(process.execPath, ['--version']).pid, ['killed'], transaction('7'))
  expect(await submitOnce(client, ['killed'], async () => transaction('8'))).toEqual(receipt('earlier'))
  await leftBy(process.ppid, ['running'], transaction('9'))
  expect(await submitOnce(client, ['running'], async () => transaction('a'))).toEqual(receipt('new'))
})

it('a pending transaction is kept for resending if its refusal is unconfirmed, and dropped if the refusal is confirmed', async () => {
  const refusing = (marks: object) =>
    ({ submitEncoded: () => Promise.reject(Object.assign(new Error(), marks)) }) as unknown as EtalonClient
  await expect(submitOnce(refusing({}), ['refused'], async () => transaction('b'))).rejects.toThrow()
  expect(pendingTransaction(transaction('b').id)).toBeUndefined()
  await expect(submitOnce(refusing({ unconfirmed: true }), ['refused'], async () => transaction('c'))).rejects.toThrow()
  const client = clientWith({ submit: receipt('c') })
  await submitOnce(client, ['refused'], async () => transaction('d'))
  expect(client.submitEncoded).toHaveBeenCalledExactlyOnceWith(transaction('c'))
})

it.each([0, 1_000])(
  'a pending transaction is resumed exactly once, even if a write to its file stopped after %i bytes',
  async (bytes) => {
    const intent = ['full disk', bytes]
    const failing = clientWith({})
    failing.submitEncoded.mockImplementation(async (sent) => {
      vi.mocked(writeFileSync).mockImplementationOnce((path, text) => {
        writeFileSync(path, String(text).slice(0, bytes))
        throw new Error('ENOSPC')
      })
      throw new OutcomeUnknownError(sent, 'no answer')
    })
    const say = vi.fn()
    await expect(submitOnce(failing, intent, async () => transaction('e'), say)).rejects.toThrow('no answer')
    const client = clientWith({ submit: receipt('new'), outcome: receipt('earlier') })
    expect(await submitOnce(client, intent, async () => transaction('f'))).toEqual(receipt('earlier'))
    expect(await submitOnce(client, intent, async () => transaction('f'))).toEqual(receipt('new'))
    expect(say).not.toHaveBeenCalled()
  },
)

it.each([
  ['empty', () => ''],
  ['cut off', (text: string) => text.slice(0, 60)],
  ['without its bytes', (text: string) => text.replace('"bytes"', '"bytez"')],
  ['about another transaction', (text: string) => text.replace('"id":"0', '"id":"1')],
])('a pending file that is %s is kept, and stops only a repeat of its command', async (name, spoil) => {
  vi.stubEnv('XDG_STATE_HOME', at(name))
  await expect(submitOnce(clientWith({}), INTENT, async () => transaction('0'))).rejects.toThrow()
  const folder = at(name, 'etalon', 'pending')
  const path = join(folder, readdirSync(folder)[0] ?? '')
  writeFileSync(path, spoil(readFileSync(path, 'utf8')))
  const client = clientWith({ submit: receipt('new') })
  await expect(submitOnce(client, INTENT, async () => transaction('1'))).rejects.toMatchObject({
    code: 'cli/unreadable',
    remedy: expect.stringContaining(transaction('0').id),
  })
  expect([client.submitEncoded.mock.calls, readdirSync(folder).length]).toEqual([[], 1])
  expect(await submitOnce(client, ['other'], async () => transaction('2'))).toEqual(receipt('new'))
})
