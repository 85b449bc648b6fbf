import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { journey } from '../../support/journey.ts'

/**
 * The journeys of operators: every command in these pages runs against real replica processes, and must print what the
 * page shows. Each page needs only a newly founded network.
 */

/** Files and folders that the pages create. */
const FOUNDED = /^(nmi|notified|maker|utility|lab|safe|genesis)/

const { expectOutput, folder, follow, terminal, withPorts } = await journey()

/** Replaces the network, whose running replicas have these folders, with a new one. */
async function foundAgain(running: string): Promise<void> {
  await terminal.run(`for o in ${running}; do stop $o; done`)
  for (const name of readdirSync(folder).filter((name) => FOUNDED.test(name))) {
    rmSync(join(folder, name), { recursive: true })
  }
  await follow('found-a-network.md')
}

it('the steps in found-a-network.md work as written', () => follow('found-a-network.md'))

it('the steps in change-replicas.md work as written', () => follow('change-replicas.md'))

it('the steps in rotate-keys.md work as written', async () => {
  await foundAgain('nmi notified maker utility')
  await follow('rotate-keys.md')
})

it('the steps in back-up.md work as written', async () => {
  await foundAgain('nmi notified maker utility-2')
  await follow('back-up.md')
})

it('the steps in recover.md work as written', () => follow('recover.md'))

it('the steps in keep-the-history.md work as written', async () => {
  await terminal.run('rm -r backup')
  await follow('keep-the-history.md')
})

// The pages on backups make no proposal and keep the view, so their network is as good as a new one.
it('the steps in upgrade.md work as written', () => follow('upgrade.md'))

it('if two processes use the same key, both processes and a peer report it, and neither process votes', async () => {
  // The second process looks for the first one at a wrong address, as behind a firewall. Otherwise it would not start.
  const config = readFileSync(join(folder, 'maker/config.json'), 'utf8')
  mkdirSync(join(folder, 'twin'))
  const second = withPorts('4008')
  const changed = config.replace(withPorts('4003'), second).replace(withPorts('8003'), withPorts('8008'))
  const document = { ...JSON.parse(changed), peers: { 2: [`/ip4/127.0.0.1/tcp/${second}`] } }
  writeFileSync(join(folder, 'twin/config.json'), JSON.stringify(document))
  await terminal.run('cp maker/keys.json genesis.json twin; start twin')
  const [first, twin, other] = ['8003', '8008', '8001'].map((port) => `--url http://127.0.0.1:${port}`)
  await expectOutput(`etalon why ${first}`, /Another process is using this replica's key/)
  await expectOutput(`etalon why ${other}`, /Replica 2 of maker is not voting: two processes are using its key/)
  await expectOutput(`etalon why ${twin}`, /Another\s+process\s+is\s+probably\s+using\s+its\s+key/)
  await expectOutput(`etalon status ${first} ${twin}`, /^2 +maker +abstains .*\n2 +maker +(abstains|follows) /m)
  for (const name of ['maker', 'twin', 'nmi']) {
    expect(readFileSync(join(folder, name, 'log'), 'utf8'), name).toMatch(
      /(nother process is (probably )?using|two processes are using)/,
    )
  }
  await terminal.run('stop twin; stop maker; start maker')
  await expectOutput(`etalon status ${first} --wait 3m`, /^2 +maker +running/m)
})

it('the only replica of a network can rotate its consensus key', async () => {
  await terminal.run('stop nmi; stop notified-2; stop maker; stop utility')
  const run = async (command: string, expected: RegExp) =>
    expect(await terminal.run(withPorts(command))).toMatch(expected)
  const address = '--replica-id 0 --address /ip4/127.0.0.1/tcp/4009 --api-port 8009'
  await run(`etalon init organization --id solo --name Solo --roles nmi ${address} --out solo`, /organization solo/)
  await run('etalon init genesis --network one --out solo/genesis.json solo/public.json', /wrote/)
  await run('export ETALON_URL=http://127.0.0.1:8009 ETALON_GENESIS=solo/genesis.json; start solo', /^$/)
  await run('etalon status --wait 3m', /^0 +solo +running/m)
  await run('stop solo', /^$/)
  await run('etalon keys add --config solo/config.json --public solo/new-key.json', /new key for replica 0/)
  await run('start solo', /^$/)
  await run('etalon status --wait 3m', /^0 +solo +running/m)
  await run('etalon org propose rotate-replica 0 solo/new-key.json --key solo/admin.key.json', /proposal 0/)
  await run('etalon org vote 0 --approve --key solo/admin.key.json', /1 for, 0 against; 1 needed/)
  await expectOutput('etalon status', /^0 +solo +running +\d+ +\d+ +1 +1 /m)
  const { consensusKey } = JSON.parse(readFileSync(join(folder, 'solo/new-key.json'), 'utf8'))
  await run('etalon query governance view --key solo/admin.key.json', new RegExp(consensusKey))
  const note = `'{"category":"note","subject":"solo","payload":"signed with the new key"}'`
  await run(`etalon tx submit logbook append ${note} --key solo/admin.key.json`, /outcome +done/)
})
