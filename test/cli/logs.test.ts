import { appendFileSync, writeFileSync } from 'node:fs'
import { afterEach, expect, it, vi } from 'vitest'
import { lineText } from '../../src/cli/commands/logs.ts'
import { inProcess, spawned, temporaryFolder } from './support.ts'

const at = temporaryFolder()
const LINES = [
  '{"level":30,"time":1772366400000,"replica":2,"height":7,"why":"a slow disk","msg":"a block is final"}',
  'Error: a stack trace',
  '{"level":40,"time":1772366400100,"msg":"clock differs"}',
  '{"level":20,"time":1772366400200,"msg":"details"}',
]
const READABLE = '2026-03-01T12:00:00.000Z info  replica 2: a block is final · height=7 why="a slow disk"'

afterEach(() => vi.restoreAllMocks())

it("etalon logs prints each entry's time, level, message and fields, and passes non-JSON lines through unchanged", async () => {
  writeFileSync(at('log'), LINES.join('\n'))
  const shown = await inProcess('logs', at('log'))
  expect(shown.stdout.split('\n')).toEqual([
    READABLE,
    'Error: a stack trace',
    '2026-03-01T12:00:00.100Z warn  clock differs',
    '',
  ])
  expect(lineText(LINES[3] ?? '')).toContain('debug details')
})

it('etalon logs filters lines by level, and prints them unchanged in JSON mode', async () => {
  writeFileSync(at('log'), LINES.join('\n'))
  expect((await inProcess('logs', at('log'), '--level', 'warn', '--json')).stdout).toBe(`${LINES[2]}\n`)
  expect(await inProcess('logs', at('log'), '--level', 'loud')).toMatchObject({ exit: 2 })
  expect((await inProcess('logs', at('none'))).stderr).toContain('error cli/unreadable')
})

it('etalon logs reads standard input', async () => {
  const shown = await spawned(['logs'], { input: LINES[0] ?? '' })
  expect(shown.stdout).toBe(`${READABLE}\n`)
})

it('etalon logs --follow prints lines that are appended to the file', async () => {
  writeFileSync(at('growing'), `${LINES[0]}\n`)
  const written: string[] = []
  vi.spyOn(process.stdout, 'write').mockImplementation((text) => {
    written.push(text.toString())
    if (written.length === 1) appendFileSync(at('growing'), `${LINES[2]}\n`)
    if (written.length === 2) throw new Error('seen')
    return true
  })
  vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  const { run } = await import('../../src/cli/program.ts')
  await run(['logs', at('growing'), '--follow']).catch(() => undefined)
  expect(written).toEqual([`${READABLE}\n`, expect.stringContaining('clock differs')])
})

it('etalon logs escapes line breaks and control characters, so that each entry stays on one line', async () => {
  const entry = JSON.stringify({ level: 30, time: 0, msg: 'a\n1970 error forged\u202e' })
  writeFileSync(at('log'), `${entry}\r\nforeign \u001b[2J line\r\n`)
  expect((await inProcess('logs', at('log'))).stdout.split('\n')).toEqual([
    '1970-01-01T00:00:00.000Z info  a\\u000a1970 error forged\\u202e',
    'foreign \\u001b[2J line',
    '',
  ])
  const { stdout } = await inProcess('logs', at('log'), '--json')
  expect(stdout).not.toContain('\u202e')
  expect(JSON.parse(stdout)).toEqual(JSON.parse(entry))
})

it('etalon logs prints an overlong line in chunks, and reports a path that is a folder', async () => {
  writeFileSync(at('log'), 'x'.repeat(1_500_000))
  const parts = (await inProcess('logs', at('log'))).stdout.trimEnd().split('\n')
  expect([parts.length, parts.join('').length]).toEqual([2, 1_500_000])
  expect((await inProcess('logs', at())).stderr).toContain('it is a folder')
})
