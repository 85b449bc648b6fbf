import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { get } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { brotliDecompressSync, gunzipSync } from 'node:zlib'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { compressedFile } from '../../../src/node/api/compressed-files.ts'
import { soleNode } from '../../support/real-network.ts'

const node = await soleNode()
const [STYLE] = /assets\/[\w-]+\.css/.exec(readFileSync('dist/dashboard/index.html', 'utf8'))
const PLAIN = readFileSync(`dist/dashboard/${STYLE}`)

beforeAll(() => node.start())
afterAll(() => node.network.close())

/** Unlike `fetch`, it leaves the body as it was sent. */
async function request(headers: object, method = 'GET') {
  const { promise, resolve, reject } = Promise.withResolvers()
  get(`${node.url}/${STYLE}`, { method, headers }, resolve).on('error', reject)
  const response = await promise
  return { status: response.statusCode, headers: response.headers, body: Buffer.concat(await response.toArray()) }
}

it.each([
  ['gzip, deflate, br, zstd', 'br', brotliDecompressSync],
  ['gzip, deflate', 'gzip', gunzipSync],
  ['br;q=0, gzip', 'gzip', gunzipSync],
  ['identity', undefined, (bytes) => bytes],
  ['', undefined, (bytes) => bytes],
])('a browser that accepts "%s" gets a file with the encoding %s', async (accepted, encoding, decode) => {
  const { headers, body } = await request({ 'accept-encoding': accepted })
  expect(headers['content-encoding']).toBe(encoding)
  expect(headers).toMatchObject({
    'content-length': `${body.length}`,
    'cache-control': expect.stringContaining('immutable'),
  })
  expect(headers.vary).toContain('accept-encoding')
  expect(decode(body).equals(PLAIN)).toBe(true)
})

it('HEAD, revalidation and ranges work for a browser that accepts compression', async () => {
  const accepts = { 'accept-encoding': 'br' }
  const { headers } = await request(accepts)
  const head = await request(accepts, 'HEAD')
  expect([head.headers['content-length'], head.body.length]).toEqual([headers['content-length'], 0])
  expect((await request({ ...accepts, 'if-none-match': headers.etag })).status).toBe(304)
  expect(await request({ ...accepts, range: 'bytes=0-9' })).toMatchObject({ status: 206, body: PLAIN.subarray(0, 10) })
})

it('a file is compressed once, and again only after it has changed or could not be read', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'etalon-compressed-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const path = join(folder, 'page.js')
  await expect(compressedFile(path, '1', 'gzip')).rejects.toMatchObject({ code: 'ENOENT' })
  writeFileSync(path, 'first')
  const first = await compressedFile(path, '1', 'gzip')
  writeFileSync(path, 'second')
  expect(await compressedFile(path, '1', 'gzip')).toBe(first)
  expect(`${gunzipSync(await compressedFile(path, '2', 'gzip'))}`).toBe('second')
})
