import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { expect, it, onTestFinished, vi } from 'vitest'
import { inProcess, lastJson, temporaryFolder } from '../../cli/support.ts'
import { pathsIn, sha256Of } from '../../stored/support.ts'

const FIXTURE = 'test/fixtures/timestamps'
const RELEASE = 'test/fixtures/33160e8'
const at = temporaryFolder()
const filesIn = (folder: string) => readdirSync(folder).map((it) => [it, sha256Of(readFileSync(`${folder}/${it}`))])

it('the time-stamp fixtures still match their pinned hash', () => {
  const files = pathsIn(FIXTURE).filter((it) => statSync(it).isFile())
  expect(sha256Of(Buffer.concat(files.map((it) => readFileSync(it))))).toBe(
    '24f937336ecfc2efc0d09edc68ed4738415b19ac85827e4acd211eee5567e9d9',
  )
})

it('attached time stamps match the fixture byte for byte, and still verify after the first certificate expires', async () => {
  vi.setSystemTime('2026-06-01')
  onTestFinished(() => void vi.useRealTimers())
  for (const file of [`${RELEASE}/receipts/logbook.json`, `${RELEASE}/receipts/after-recovery.json`]) {
    await inProcess('timestamp', 'attach', file, '--data', `${FIXTURE}/folder`, '--out', at('first'))
    const stamps = ['--timestamps', `${FIXTURE}/attached`, '--tsa-trust', `${FIXTURE}/root.pem`]
    const outcome = await inProcess('verify', file, '--genesis', `${RELEASE}/network/genesis.json`, ...stamps, '--json')
    expect(lastJson(outcome)).toMatchObject({ valid: true, existedBy: '2026-01-01T00:00:00.000Z' })
  }
  expect(filesIn(at('first'))).toEqual(filesIn(`${FIXTURE}/attached`))
})

it('attaching time stamps to the same folder again succeeds, but never replaces a file with different content', async () => {
  const out = at('again')
  const file = `${RELEASE}/receipts/logbook.json`
  const attach = () => inProcess('timestamp', 'attach', file, '--data', `${FIXTURE}/folder`, '--out', out)
  await attach()
  expect((await attach()).exit).toBe(0)
  const record = `${out}/${readdirSync(out).find((it) => it.endsWith('.ers'))}`
  writeFileSync(record, 'an earlier record')
  expect(await attach()).toMatchObject({
    exit: 2,
    stderr: expect.stringContaining(`${record} already exists with different content`),
  })
  expect(readFileSync(record, 'utf8')).toBe('an earlier record')
})
