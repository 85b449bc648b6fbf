import { existsSync, mkdirSync, renameSync, rmSync, statSync } from 'node:fs'
import { afterEach, expect, it, vi } from 'vitest'
import { ACCESS_BACKLOG_LENGTH_MAX, AccessLog } from '../../../../src/node/api/trace/access-log.ts'
import {
  SUMMARY_CLIENTS_MAX,
  SUMMARY_MS,
  type Summary,
  SummaryLog,
} from '../../../../src/node/api/trace/summary-log.ts'
import { temporaryFolder } from '../../../cli/support.ts'
import { eventually } from '../../../support/eventually.ts'
import { jsonLines, recordingLogger } from './support.ts'

const at = temporaryFolder()
afterEach(() => void vi.useRealTimers())

function summaries() {
  vi.useFakeTimers()
  const lines: Summary[] = []
  return { lines, log: new SummaryLog((summary) => lines.push(summary)) }
}

it("a summary logs a client's first event at once, its total after a minute, and then starts anew", () => {
  const { lines, log } = summaries()
  const client = { address: '192.0.2.1', caller: undefined }
  for (let i = 0; i < 37; i++) log.add(client, i < 30 ? 'a' : 'b')
  expect(lines).toEqual([{ ...client, count: 1, kinds: 'a=1' }])
  vi.advanceTimersByTime(SUMMARY_MS)
  log.add(client, 'b')
  vi.advanceTimersByTime(5 * SUMMARY_MS)
  expect(lines.map(({ kinds }) => kinds)).toEqual(['a=1', 'a=30 b=7', 'b=1'])
  expect(vi.getTimerCount()).toBe(0)
})

it('a summary of very many addresses has a bounded number of lines, which add up to every event', () => {
  const { lines, log } = summaries()
  for (let i = 0; i < 20_000; i++) log.add({ address: `2001:db8::${i % 10_000}`, caller: undefined }, 'a')
  vi.advanceTimersByTime(SUMMARY_MS)
  expect(lines).toHaveLength(2 * (SUMMARY_CLIENTS_MAX + 1))
  expect(lines.at(-1)).toMatchObject({ address: 'others', count: 20_000 - 2 * SUMMARY_CLIENTS_MAX })
})

it('the access log is private, and continues in a new file after a rotation', async () => {
  const log = new AccessLog(at('rotated'), recordingLogger().logger)
  log.write({ n: 1, text: 'two\nlines' })
  await eventually(() => jsonLines(at('rotated')).length === 1, 'the first line')
  renameSync(at('rotated'), at('rotated.1'))
  log.write({ n: 2 })
  await log.close()
  expect([jsonLines(at('rotated.1')), jsonLines(at('rotated'))]).toEqual([[{ n: 1, text: 'two\nlines' }], [{ n: 2 }]])
  expect(statSync(at('rotated')).mode & 0o777).toBe(0o600)
})

it('the access log counts the lines that it cannot write, warns once, and recovers', async () => {
  const { logger, log: warnings } = recordingLogger()
  expect(() => new AccessLog(at('gone', 'log'), logger)).toThrow(
    expect.objectContaining({ code: 'api/bad-access-log' }),
  )
  mkdirSync(at('gone'))
  const log = new AccessLog(at('gone', 'log'), logger)
  rmSync(at('gone'), { recursive: true })
  for (const dropped of [1, 2]) {
    log.write({ dropped })
    await eventually(() => log.dropped === dropped, 'a dropped line')
  }
  expect(warnings).toMatchObject([{ level: 'warn', dropped: 1, problem: expect.stringContaining('ENOENT') }])
  mkdirSync(at('gone'))
  log.write({ n: 3 })
  await log.close()
  expect(jsonLines(at('gone', 'log'))).toEqual([{ n: 3 }])
})

it.skipIf(!existsSync('/dev/full'))('the access log drops its lines on a full disk', async () => {
  const log = new AccessLog('/dev/full', recordingLogger().logger)
  for (const n of [1, 2, 3]) log.write({ n })
  await log.close()
  expect(log.dropped).toBe(3)
})

it('the access log drops lines instead of buffering without limit', async () => {
  const log = new AccessLog(at('flooded'), recordingLogger().logger)
  for (let i = 0; i < 10; i++) log.write({ text: 'x'.repeat(ACCESS_BACKLOG_LENGTH_MAX / 4) })
  await eventually(() => jsonLines(at('flooded')).length === 3, 'the lines that fit')
  expect(log.dropped).toBe(7)
})
