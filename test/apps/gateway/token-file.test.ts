import { chmodSync, rmSync, writeFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { TokenFile } from '../../../src/apps/gateway/http/token-file.ts'
import { temporaryFolder } from '../../cli/support.ts'

const at = temporaryFolder()
const write = (content: string | Buffer) => writeFileSync(at('tokens'), content, { mode: 0o600 })
const accepted = (file: TokenFile) => ['old', 'new', ''].filter((token) => file.has(token))

async function opened(content: string | Buffer = 'old\n'): Promise<TokenFile> {
  rmSync(at('tokens'), { force: true })
  write(content)
  return await settled(new TokenFile(at('tokens')))
}

async function settled(file: TokenFile): Promise<TokenFile> {
  await file.check()
  await file.check()
  return file
}

it.each([
  ['comments and blank lines', '# until June\nold\n\n  new  '],
  ['a byte order mark and CRLF', '\ufeffold\r\nnew\r\n'],
  ['UTF-16', Buffer.from('\ufeffold\r\nnew\r\n', 'utf16le')],
])('a token file with %s has one token per line', async (_, content) => {
  const file = await opened(content)
  expect([accepted(file), file.problem]).toEqual([['old', 'new'], undefined])
})

it('a token file that is caught in the middle of a write revokes nothing', async () => {
  const file = await opened()
  write('')
  expect([await file.check(), accepted(file)]).toEqual([false, ['old']])
  write('old\nnew\n')
  expect([await file.check(), await file.check(), accepted(file)]).toEqual([false, true, ['old', 'new']])
})

it('an emptied token file revokes its tokens, also after a restart', async () => {
  const file = await opened()
  write('\n')
  for (const it of [await settled(file), new TokenFile(at('tokens'))])
    expect([accepted(it), it.problem]).toEqual([[], expect.stringContaining('has no tokens')])
})

const shared = (content: string) => () => [write(content), chmodSync(at('tokens'), 0o644)]

it.each([
  ['is missing', () => rmSync(at('tokens')), [], 'cannot read'],
  ['others can read, and that lacks the token', shared('new'), [], 'can be read by others'],
  ['others can read, and that has a further token', shared('old\nnew'), ['old'], 'can be read by others'],
])('a token file that %s can only revoke, and is reported until it is fixed', async (_, spoil, tokens, text) => {
  const file = await opened()
  spoil()
  expect([accepted(await settled(file)), file.problem]).toEqual([tokens, expect.stringContaining(text)])
  write('new')
  chmodSync(at('tokens'), 0o600)
  expect([accepted(await settled(file)), file.problem]).toEqual([['new'], undefined])
})

it('a typo in a token file keeps no removed token alive, and is reported without its text', async () => {
  const file = await opened()
  write('new\nsecret with spaces\n')
  expect(accepted(await settled(file))).toEqual(['new'])
  expect(file.problem).toBe(`line 2 of ${at('tokens')} is not a token, and is ignored`)
})

it('a file without any valid line is refused at startup', async () => {
  await expect(opened('{ "format": "etalon-keys-1" }')).rejects.toMatchObject({ code: 'keys/invalid' })
})
