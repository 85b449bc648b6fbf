import { observerProposal } from '../../../src/contracts/governance/observers/records.ts'
import type { Driver } from '../driver.ts'
import { DELAY_MS, decision, replacement, retireKeys } from '../generate/deployments.ts'
import { switchBack } from '../generate/governance.ts'
import { call, enact, keyAt, proposal } from '../generate/network.ts'

/** What governance has from version 2.5.0 on. */

const TAKEOVER = replacement('grid', keyAt('ed25519', 4_400))
const ROLES = { kind: 'roles', organization: 'lab', roles: [] }

async function budget(driver: Driver): Promise<void> {
  for (const values of [{}, ...[65_535, 65_536, 0].map((dailyBytesMax) => ({ dailyBytesMax }))]) {
    const change = { kind: 'parameters', contract: 'governance', values: JSON.stringify(values) }
    await driver.block(decision(driver, [change]))
  }
}

async function observers(driver: Driver): Promise<void> {
  const add = (peerId: string, organization = 'lab') => observerProposal({ addObserver: { organization, peerId } })
  const remove = (peerId: string) => observerProposal({ removeObserver: { peerId } })
  for (const changes of [
    [add('a'), add('b')],
    [add('a')],
    [add('c', 'nobody')],
    [remove('a')],
    [remove('a')],
    [add('a', 'grid')],
    [{ kind: 'expel', organization: 'lab' }],
  ]) {
    await driver.block(decision(driver, changes))
    await driver.ask('governance.observers')
  }
}

async function openVotes(driver: Driver): Promise<void> {
  const vote = (id: number, approve: boolean) => call('governance.vote', 'grid', { proposal: id, approve })
  const roles = proposal(driver, [ROLES])
  await driver.must(roles, roles, { ...roles, from: 'grid' }, vote(0, true), vote(1, false))
  await enact(driver, TAKEOVER)
  driver.timeMs += DELAY_MS
  await driver.must(retireKeys(driver, 'ptb', 'grid', ['admin', 'operator']), retireKeys(driver, 'body', 'grid', []))
  await driver.ask('governance.proposals')
}

async function waysBack(driver: Driver): Promise<void> {
  const back = switchBack(driver, '2.4.0')
  for (const [first, second, undo] of [
    [TAKEOVER, back, { kind: 'keep-admins', organization: 'grid' }],
    [back, TAKEOVER, { kind: 'cancel-switch', contract: 'governance' }],
  ] as const) {
    await driver.aside(async () => {
      await driver.block([proposal(driver, [first, second]), proposal(driver, [second])])
      await enact(driver, first)
      await driver.block([proposal(driver, [second])])
      await enact(driver, second, undo)
      await driver.ask('governance.proposals')
    })
  }
}

export async function governanceTakeoverScenario(driver: Driver): Promise<void> {
  for (const part of [budget, observers, openVotes, waysBack]) await driver.aside(() => part(driver))
}
