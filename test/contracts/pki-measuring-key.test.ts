import { expect, it } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { viewOf } from '../../src/contracts/engine/block-state.ts'
import { BUILT_IN_CONTRACTS } from '../../src/contracts/index.ts'
import { type MeasuringKey, measuringKey, SIGNATURE_COST } from '../../src/contracts/pki/keys/measuring-key.ts'
import { checkText } from '../../src/metrology/rules/pki/signed-record.ts'
import { MeterChain, testKey } from './pki-support.ts'

/** Functions of pki for other contracts (docs/explanation/contracts/pki.md). */

it("measuringKey returns the current measuring key with its status, and that key verifies the instrument's signatures", () => {
  const chain = new MeterChain()
  const ask = () => measuringKey(viewOf(chain.state, 'pki'), 'meter', chain.timeMs)
  const [one, two, tls] = [testKey('p256', 1), testKey('ed25519', 2), testKey('p256', 3)]
  expect(ask()).toBeUndefined()
  chain.register('meter', one)
  expect(ask()).toMatchObject({ key: { number: 1, key: one.key }, status: 'proposed' })
  chain.endorseKey('meter', 1)
  chain.addKey('meter', tls, { usages: ['tls'] })
  expect(ask()).toMatchObject({ key: { number: 1 }, status: 'active' })
  chain.rotate('meter', one, two)
  const key = ask() as MeasuringKey
  expect(key).toMatchObject({ key: { number: 3, curve: 'ed25519' }, status: 'active' })
  expect(checkText(nativeSuite, key.key, 'text', two.sign('text'))).toBe('good')
  expect(checkText(nativeSuite, key.key, 'text', two.sign('other'))).toBe('bad')
  expect(checkText(nativeSuite, key.key, 'text', '?')).toBe('malformed')
  chain.suspend('meter')
  expect(ask()).toMatchObject({ status: 'suspended' })
})

it('measuringKey returns `undefined` for an instrument without a measuring key', () => {
  const chain = new MeterChain()
  chain.enliven('meter', testKey('p256', 1), { usages: ['config'] })
  expect(measuringKey(viewOf(chain.state, 'pki'), 'meter', chain.timeMs)).toBeUndefined()
})

it('the only methods that cost exactly SIGNATURE_COST are six pki methods, fuel.declare and privacy.contribute', () => {
  const costly = BUILT_IN_CONTRACTS.flatMap(({ name, methods }) =>
    Object.entries(methods).flatMap(([method, { cost }]) => (cost === SIGNATURE_COST ? `${name}.${method}` : [])),
  )
  const signing = ['anchor', 'anchorBatch', 'propose', 'addKey', 'rotate', 'emergencyRotate']
  expect(new Set(costly)).toEqual(
    new Set([...signing.map((method) => `pki.${method}`), 'fuel.declare', 'privacy.contribute']),
  )
})
