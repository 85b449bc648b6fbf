import { expect, it } from 'vitest'
import { utf8 } from '../../../src/base/bytes.ts'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { decodeStoredLinks, decodeViewLinks, readViewLinks } from '../../../src/protocol/codec/view-links.ts'
import { LINKS } from '../../support/recorded.ts'

const { sha256 } = nativeSuite
const to = (view: number) => ({ ...LINKS[0], view })
const signedBy = (signatures: readonly object[]) => ({ ...to(2), certificate: { view: 1, regency: 1, signatures } })

it.each([
  ['an empty link', {}],
  ['null', null],
  ['a repeated link', to(1)],
  ['a skipped view', to(3)],
  ['an unreadable signature', signedBy([{}])],
  ['too many signatures', signedBy(Array(200).fill({ replica: 0, signature: '' }))],
])('the view link reader stops at %s, and keeps the preceding links', (_, bad) => {
  const list = readViewLinks(sha256, [to(1), bad, to(2)])
  expect(list).toMatchObject({ links: [{ view: { id: 1 } }], problem: expect.any(String) })
})

it('the view link reader rejects an overlong list without reading any link', () => {
  const documents = [1, 2, 3].map(to)
  expect(readViewLinks(sha256, documents, 3).links).toHaveLength(3)
  expect(readViewLinks(sha256, documents, 2)).toEqual({ links: [], problem: 'there are more than 2 view links' })
})

it("a ledger's stored recovery links may skip views, but an ordinary list of view links may not", () => {
  const bytes = utf8(JSON.stringify([to(2), to(5)]))
  expect(decodeStoredLinks(sha256, bytes)).toHaveLength(2)
  expect(decodeViewLinks(sha256, bytes)).toBeUndefined()
})
