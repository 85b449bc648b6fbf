// Tests the warehouse without a network: node --test warehouse.test.mjs
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { TestService } from 'etalon'
import { decode, encode, versions, warehouseService } from './warehouse.mjs'

const folder = mkdtempSync(join(tmpdir(), 'warehouse-'))
after(() => rmSync(folder, { recursive: true }))

let databases = 0
/** Each instance gets a new database. */
const factory = () => warehouseService(join(folder, `${++databases}.db`))
const seals = (/** @type {string} */ id, /** @type {number} */ change) => encode({ id, item: 'seal', change })

test('orders in one block compete for the stock', async () => {
  await using service = new TestService(versions, factory)
  await service.submit(seals('delivery', 3), 'maker')
  const replies = await service.submitBlock([seals('a', -2), seals('b', -2), seals('c', -1)])
  assert.deepEqual(replies.map(decode), [{ quantity: 1 }, { refused: 'out of stock' }, { quantity: 0 }])
})

test('a repeated request gets its first reply, and ids are kept per organization', async () => {
  await using service = new TestService(versions, factory)
  assert.deepEqual(decode(await service.submit(seals('a', 5), 'maker')), { quantity: 5 })
  assert.deepEqual(decode(await service.submit(seals('a', 5), 'utility')), { quantity: 10 })
  assert.deepEqual(decode(await service.submit(seals('a', 5), 'maker')), { quantity: 5 })
  assert.deepEqual(decode(await service.query(Buffer.from('seal'))), { quantity: 10 })
})

test('any bytes get a reply', async () => {
  await using service = new TestService(versions, factory)
  for (const bytes of [Buffer.from('null'), Uint8Array.of(0xff), seals('a', 0.5)]) {
    assert.deepEqual(decode(await service.submit(bytes)), { refused: 'not a request' })
    assert.deepEqual(decode(await service.query(bytes)), { quantity: 0 })
  }
})

test('version 1.1.0 keeps the stock, and refuses unsigned requests', async () => {
  await using service = new TestService(versions, factory, { version: '1.0.0' })
  const unsigned = { organization: 'maker', client: 'erp' }
  assert.deepEqual(decode(await service.submit(seals('a', 5), unsigned)), { quantity: 5 })
  await service.switchVersion('1.1.0')
  assert.deepEqual(decode(await service.submit(seals('b', 5), unsigned)), { refused: 'not signed' })
  assert.deepEqual(decode(await service.submit(seals('b', 5), 'maker')), { quantity: 10 })
})
