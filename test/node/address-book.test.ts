import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { AddressBook } from '../../src/node/joining/address-book.ts'
import type { Libp2pTransport } from '../../src/p2p/libp2p-transport.ts'

// The method is optional, so the compiler does not notice a wrapper that omits it.
it("the address book's transport wrapper delegates arrivingBytes to the underlying transport", () => {
  const data = mkdtempSync(join(tmpdir(), 'etalon-addresses-'))
  onTestFinished(() => rmSync(data, { recursive: true }))
  const inner = { arrivingBytes: (peer: number) => 100 * peer } as Libp2pTransport
  expect(new AddressBook(inner, { data }, { nowMs: () => 0 }).transport.arrivingBytes?.(2)).toBe(200)
})
