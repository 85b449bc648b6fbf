import { describe, expect, it } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { Random } from '../../src/base/random.ts'
import { newestVersions } from '../../src/contracts/engine/next-version.ts'
import { IDENTITY_VERSIONS } from '../../src/contracts/identity/index.ts'
import { callsOf, JOBS, rightsText } from '../../src/contracts/identity/model.ts'
import { BUILT_IN_CONTRACTS, canonicalBytes, codeHashOf } from '../../src/contracts/index.ts'
import { Chain, genesisOf, p256Key } from './support.ts'

const NOTE = { category: 'note', subject: 'scale', payload: 'checked' }
const keyOf = (seed: number) => ({ keyType: 'p256', publicKey: p256Key(seed).compressed }) as const

class Members extends Chain {
  constructor(identity = '2.1.0') {
    super(BUILT_IN_CONTRACTS, genesisOf({ contracts: { identity } }))
  }

  admin(method: string, args: object) {
    return this.send(`identity.${method}`, { from: 'maker', args })
  }

  enroll(allow?: readonly string[], kind = 'operator') {
    return this.admin('enroll', { name: 'anna', ...keyOf(1), kind, allow })
  }

  signed(seed: number, method: string, args: object = NOTE) {
    return this.send(method, { from: 'maker', authentication: { mode: 'signed', ...keyOf(seed) }, args })
  }

  switchTo(version: string): void {
    const code = codeHashOf(
      IDENTITY_VERSIONS.find((it) => it.version === version),
      nativeSuite,
    )
    const approved = [{ version, code, from: this.height, proposal: 0 }]
    this.state.apply([{ key: 'governance/contracts/identity', value: canonicalBytes(approved) }])
  }
}

describe("a member's limits", () => {
  it.each([
    [undefined, ''],
    [['*'], ''],
    [['logbook.*'], ''],
    [['pki.anchor', 'logbook.append'], ''],
    [[], 'anna of maker is read-only'],
    [['pki.*'], 'anna of maker is not allowed to call logbook.append'],
    [['log.*', 'logbook.app', 'logbook.Append'], 'anna of maker is not allowed to call logbook.append'],
  ])('of %j answer logbook.append with "%s"', (allow, detail) => {
    const chain = new Members()
    chain.enroll(allow)
    expect(chain.signed(1, 'logbook.append').receipt).toMatchObject({
      code: detail && 'identity/not-authorized',
      detail,
    })
  })

  it('give no right that its kind lacks, so it cannot lift them', () => {
    const chain = new Members()
    chain.enroll(['identity.*'])
    expect(chain.signed(1, 'identity.limit', { name: 'anna', allow: ['*'] }).code).toBe('identity/not-authorized')
  })

  it('cannot be given to an admin', () => {
    const chain = new Members()
    expect(chain.enroll([], 'admin').code).toBe('identity/admin-unlimited')
    expect(chain.admin('limit', { name: 'admin', allow: [] }).code).toBe('identity/admin-unlimited')
    expect(chain.enroll(['*'], 'admin').code).toBe('')
  })

  it('cannot be asked for before the vote', () => {
    const chain = new Members('2.0.0')
    expect(chain.enroll([]).code).toBe('runtime/invalid-arguments')
    expect(chain.admin('limit', { name: 'operator', allow: [] }).code).toBe('runtime/unknown-method')
  })

  it.each(['logbook', 'logbook.', '*.append', 'reader', 'logbook.append ', 'pki.*.*'])(
    'cannot contain "%s"',
    (entry) => {
      expect(new Members().enroll([entry]).code).toBe('runtime/invalid-arguments')
    },
  )

  it('appear in the member and in the audit log', async () => {
    const chain = new Members()
    chain.enroll(['pki.b', 'pki.a', 'pki.b'])
    const member = async () => (await chain.ask('identity.member', { organization: 'maker', name: 'anna' })).value
    expect((await member()).allow).toEqual(['pki.a', 'pki.b'])
    chain.admin('limit', { name: 'anna', allow: ['pki.a', '*'] })
    expect(await member()).not.toHaveProperty('allow')
    expect((await chain.ask('identity.audit', {})).value).toMatchObject([
      { event: 'identity/enrolled', data: { allow: ['pki.a', 'pki.b'] } },
      { event: 'identity/limited', data: { previous: ['pki.a', 'pki.b'], allow: ['*'], by: 'admin' } },
    ])
  })

  it('change only by the admin, in random histories of rotations and votes', () => {
    const lists = [['*'], [], ['logbook.*'], ['identity.rotate'], ['identity.rotate', 'logbook.append']]
    for (let seed = 1; seed <= 20; seed++) {
      const random = new Random(seed)
      const chain = new Members()
      let [allow, key, version] = [random.pick(lists), 1, '2.1.0']
      const isAllowed = (contract: string) => allow.some((it) => it === '*' || it.startsWith(contract))
      chain.enroll(allow)
      const steps = [
        () => {
          const next = random.pick(lists)
          expect(chain.admin('limit', { name: 'anna', allow: next }).code === '').toBe(version === '2.1.0')
          if (version === '2.1.0') allow = next
        },
        () => {
          version = random.pick(['2.0.0', '2.1.0'])
          chain.switchTo(version)
        },
        () => expect(chain.admin('rotate', { name: 'anna', ...keyOf(++key) }).code).toBe(''),
        () => {
          const { code } = chain.signed(key, 'identity.rotate', { name: 'anna', ...keyOf(key + 1) })
          expect(code === '').toBe(isAllowed('identity'))
          if (code === '') key += 1
        },
      ]
      for (let i = 0; i < 12; i++) {
        random.pick(steps)()
        expect(chain.signed(key, 'logbook.append').code === '', `seed ${seed}`).toBe(isAllowed('logbook'))
      }
    }
  })
})

describe('the jobs', () => {
  it('name only methods that exist', () => {
    const methods = newestVersions(BUILT_IN_CONTRACTS).flatMap(({ name, methods }) =>
      Object.keys(methods).map((it) => `${name}.${it}`),
    )
    expect(methods).toEqual(expect.arrayContaining(Object.values(JOBS).flat()))
  })

  it.each([
    [undefined, 'every call'],
    [['reader'], 'read-only'],
    [['reader', '*'], 'every call'],
    [['gateway'], 'the calls of a gateway'],
    [['inspector', 'pki.inspect'], 'the calls of an inspector'],
    [['reader', 'logbook.*', 'fuel.inspect'], 'fuel.inspect, logbook.*'],
  ])('in %j are described as "%s"', (allow, text) => {
    expect(rightsText(callsOf(allow))).toBe(text)
  })
})
