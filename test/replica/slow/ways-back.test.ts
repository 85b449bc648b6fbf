import { afterEach, expect, it, vi } from 'vitest'
import { toHex, utf8 } from '../../../src/base/bytes.ts'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { BUILT_IN_CONTRACTS, codeHashOf } from '../../../src/contracts/index.ts'
import { administratorsOf } from '../../../src/node/storage/administrators.ts'
import { takeoverStatement } from '../../../src/protocol/codec/key-statement.ts'
import { InProcessNetwork, PATIENT, testSigner, until } from '../../support/in-process.ts'

/** What replicas do by themselves after a vote, on a network that gets no other transactions. */

let network: InProcessNetwork
afterEach(() => network.close())

function switchTo(name, version, from = 0) {
  const contract = BUILT_IN_CONTRACTS.find((it) => it.name === name && it.version === version)
  const code = contract === undefined ? 'ab'.repeat(32) : codeHashOf(contract, nativeSuite)
  return { kind: 'contract', contract: name, version, code, from }
}
const releases = () => network.get(1).replica.releases()
const runs = (name, version) =>
  releases().contractVersions.some((it) => it.name === name && it.version === version && it.inForce)

async function startWithGovernance24(warn = () => undefined) {
  network = new InProcessNetwork(4, PATIENT)
  await Promise.all([0, 1, 2, 3].map((id) => network.start(id, id === 1 ? { warn } : {})))
  await network.changeView([switchTo('governance', '2.4.0')], [0, 1, 2])
  await until(() => runs('governance', '2.4.0') && releases().pendingSwitches.length === 0, 'governance 2.4.0 runs')
}

it('V1: an idle network adds blocks to reach a contract version switch a few heights ahead, and lists a distant switch as pending', async () => {
  await startWithGovernance24()
  await network.changeView([switchTo('fuel', '1.1.0', 100_000), switchTo('pki', '2.2.0')], [0, 1, 2])
  await until(() => runs('pki', '2.2.0') && releases().pendingSwitches.length === 1, 'pki 2.2.0 runs')
  expect(releases().pendingSwitches).toMatchObject([{ name: 'fuel', version: '1.1.0', from: 100_000, proposal: 1 }])
})

it('an admin takeover retires all 232 old members of an organization, even while its replica is offline', async () => {
  const warn = vi.fn()
  await startWithGovernance24(warn)
  const thief = network.identity(3, 'admin')
  const enrolments = Array.from({ length: 230 }, (_, i) => {
    const { keyType, publicKey } = testSigner(`accomplice ${i}`)
    const kind = i % 50 === 0 ? 'admin' : 'operator'
    return network.call(0, thief, 'identity', 'enroll', { name: `accomplice-${i}`, kind, keyType, publicKey })
  })
  expect((await Promise.all(enrolments)).filter(({ code }) => code !== '')).toEqual([])
  await network.stop(3)
  // The first listing of each replica fails, which must only delay the takeover.
  const listings = [0, 1, 2].map((id) =>
    vi.spyOn(network.get(id).ledger, 'list').mockRejectedValueOnce(new Error('replaced')),
  )

  const signer = testSigner('new admin')
  const admin = { name: 'new-admin', keyType: signer.keyType, publicKey: signer.publicKey }
  const possession = toHex(await signer.sign(utf8(takeoverStatement('org3', admin))))
  await network.changeView(
    [{ kind: 'replace-admin', organization: 'org3', admin, possession, delayMs: 10_000 }],
    [0, 1, 2],
  )
  await network.written([0, 1, 2])
  await until(() => releases().takeovers.length === 0, 'the new admin takes over')

  for (const listing of listings) listing.mockRestore()
  await network.written([0, 1, 2])
  const { ledger } = network.get(1)
  const members = (await ledger.list('identity/members/org3/', 1_000)).map(({ value }) =>
    JSON.parse(Buffer.from(value)),
  )
  expect(members).toHaveLength(233)
  expect(members.filter(({ retired }) => retired === null).map(({ name }) => name)).toEqual(['new-admin'])
  expect((await administratorsOf(ledger, ['org3'])).map(({ name }) => name)).toEqual(['new-admin'])
  const retirement = await network.call(1, { organization: 'org3', signer }, 'identity', 'retire', { name: 'client' })
  expect(retirement.code).toBe('identity/already-retired')
  const warnings = warn.mock.calls.filter(([, text]) => text === 'a vote approved a new admin for an organization')
  expect(warnings).toEqual([[{ organization: 'org3', proposal: 1, due: expect.any(String) }, expect.any(String)]])
})

it('V1: an idle network does not add blocks to reach a version switch if its replicas lack that contract version', async () => {
  network = new InProcessNetwork(1, PATIENT)
  const inputs = []
  await network.start(0, { observe: (event) => event.kind === 'input' && inputs.push(event.input.kind) })
  await network.changeView([switchTo('fuel', '9.0.0')], [0])
  await network.written([0])
  inputs.length = 0
  // Each round of the periodic work reports its measurements.
  await until(() => inputs.filter((kind) => kind === 'measured').length >= 2, 'two rounds have passed')
  expect(inputs).not.toContain('awaited')
  expect(network.get(0).replica.releases().pendingSwitches).toMatchObject([{ name: 'fuel', version: '9.0.0' }])
})
