import type { Route } from 'playwright-core'

/** Answers a request for a page of an event chain, with one bit of its first receipt flipped. */
export async function withAlteredReceipt(route: Route): Promise<void> {
  const response = await route.fetch()
  const json = await response.json()
  const [first] = json.blocks[0].receipts
  const bytes = Buffer.from(first.receipt, 'base64')
  bytes[bytes.length - 4] ^= 1
  first.receipt = bytes.toString('base64')
  await route.fulfill({ response, json })
}
