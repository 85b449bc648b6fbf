import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { nativeSuite } from '../../../../src/base/crypto/native.ts'
import { EtalonClient, EtalonError, LightClient, readStateFile } from '../../../../src/entries/client.ts'
import { readViewLink, type ViewLinkDocument } from '../../../../src/protocol/codec/view-links.ts'
import type { ViewLink } from '../../../../src/protocol/types/index.ts'
import { InProcessNetwork, testReplica, until } from '../../../support/in-process.ts'
import { jsonMutations } from '../../../support/json-mutations.ts'

/** A client that has only the genesis document follows the views (consensus.md, rule V5). */

let network: InProcessNetwork
let url: string

beforeAll(async () => {
  network = new InProcessNetwork(4, {}, {}, 6)
  for (const id of [0, 1, 2, 3, 4, 5]) await network.start(id)
  for (const id of [4, 5]) {
    await network.changeView([{ kind: 'add', ...testReplica(id) }], [0, 1, 2, 3])
    await until(() => network.get(0).replica.status().view === id - 3, 'the view begins')
  }
  url = await network.serve(0)
})

afterAll(async () => {
  await network.close()
})

const newClient = () =>
  new EtalonClient({ genesis: network.genesis, urls: [url], suite: nativeSuite, identity: network.identity(0) })
const entry = (payload: string) => ({ category: 'test', subject: 'subject', payload })

async function links(): Promise<readonly ViewLink[]> {
  const { links: documents } = (await (await fetch(`${url}/v1/views`)).json()) as { links: ViewLinkDocument[] }
  return documents.flatMap((document) => readViewLink(nativeSuite.sha256, document) ?? [])
}

describe('given only the genesis, a client', () => {
  it('verifies a receipt from a later view, and verifies its receipt file offline', async () => {
    const receipt = await newClient().submit('logbook', 'append', entry('later'))
    expect(receipt.proven.finality.certificate.view).toBe(2)
    const light = new LightClient(network.genesis, nativeSuite)
    expect(light.readReceipt(receipt.file)).toHaveProperty('proven')
    expect(light.newestView).toBe(2)
  })

  it('fetches the view links that it needs for a state proof, or for a receipt from the channel', async () => {
    const client = newClient()
    expect((await client.state('governance/register')).value).toMatchObject({ view: 2 })
    expect(client.light.newestView).toBe(2)
    const other = newClient()
    const channel = await other.channel()
    const submitted = await channel.submit(await other.encode('logbook', 'append', entry('on the channel')))
    expect(submitted.kind).toBe('final')
    channel.close()
  })

  it('rejects a receipt without its view links or with a flipped bit in them', async () => {
    const { file, proven } = await newClient().submit('logbook', 'append', entry('bits'))
    const light = () => new LightClient(network.genesis, nativeSuite)
    const { views: _, ...bare } = proven
    expect(light().receiptProblem(bare)).toMatch(/view 2 is not known/)
    const at = file.indexOf('"views"')
    for (let i = at; i < file.length; i += 7) {
      const changed = Buffer.from(file)
      changed[i] = (changed[i] ?? 0) ^ 1
      expect('proven' in light().readReceipt(changed.toString('utf8')), `byte ${i}`).toBe(false)
    }
  })
})

describe('a state file', () => {
  const fresh = () => new LightClient(network.genesis, nativeSuite)
  const read = (text: string) => readStateFile(fresh(), nativeSuite.sha256, text)

  it('contains the view links that are needed to verify it from the genesis file alone', async () => {
    const client = newClient()
    await client.submit('logbook', 'append', entry('before the file'))
    const text = await client.stateFile('governance/register')
    expect((JSON.parse(text) as { views: unknown[] }).views).toHaveLength(2)
    expect(read(text)).toMatchObject({ key: 'governance/register', value: { view: 2 } })
    const { views: _, ...bare } = JSON.parse(text) as { views: unknown }
    expect(() => read(JSON.stringify(bare))).toThrow('links to its view are missing')
  })

  it.each(['identity/organizations/org0', 'identity/organizations/nobody'])(
    'for %s is refused after any change, except the removal of surplus signatures',
    async (key) => {
      const text = await newClient().stateFile(key)
      const said = read(text)
      const document = JSON.parse(text) as unknown
      const accepted: string[] = []
      for (const [change, changed] of jsonMutations(document)) {
        try {
          expect(read(JSON.stringify(changed)), change).toEqual(said)
          accepted.push(change)
        } catch (error) {
          if (!(error instanceof EtalonError)) throw error
        }
      }
      expect(accepted.filter((change) => !/signatures without \d+$/.test(change))).toEqual([])
      expect(() => read(text.replace('"height":', '"height":1,"height":'))).toThrow()
    },
  )

  it('still verifies after its JSON is reformatted', async () => {
    const text = await newClient().stateFile('identity/organizations/org0')
    expect(read(JSON.stringify(JSON.parse(text), undefined, 4).replaceAll('\n', '\r\n'))).toEqual(read(text))
  })

  it('is either refused or unchanged in meaning after a bit flip', async () => {
    const text = await newClient().stateFile('identity/organizations/org0')
    const said = JSON.stringify(read(text))
    let refused = 0
    for (let i = 0; i < text.length; i += 11) {
      const changed = Buffer.from(text)
      changed[i] = (changed[i] ?? 0) ^ 1
      try {
        expect(JSON.stringify(read(changed.toString('utf8'))), `byte ${i}`).toBe(said)
      } catch (error) {
        if (!(error instanceof EtalonError)) throw error
        expect(error.code).toMatch(/^proof\//)
        refused += 1
      }
    }
    expect(refused).toBeGreaterThan(text.length / 11 / 2)
  })
})

describe('V5: a light client', () => {
  it('accepts view links only in order, and only if each is proven by the previous view', async () => {
    const [one, two] = (await links()) as [ViewLink, ViewLink]
    const light = () => new LightClient(network.genesis, nativeSuite)
    expect(light().follow([one, two])).toBeUndefined()
    expect(light().follow([two])).toMatch(/no link to view 1/)
    expect(light().follow([{ ...one, view: two.view }])).toMatch(/no link/)
    expect(light().follow([{ ...one, view: { ...two.view, id: 1 } }])).toMatch(/names a view other than/)
    expect(light().follow([one, { ...two, certificate: one.certificate }])).toMatch(/not proven by the previous view/)
    expect(light().follow([{ ...one, sealed: two.sealed }])).toMatch(/certificate is for another block/)
  })

  it("rejects a view's certificate for a block after that view has ended", async () => {
    const [one] = (await links()) as [ViewLink]
    const light = new LightClient(network.genesis, nativeSuite)
    const later = { ...one.certificate, cid: one.certificate.cid + 1 }
    const sealed = { ...one.sealed, header: { ...one.sealed.header, height: later.cid } }
    const finality = { headers: [], certificate: later }
    expect(light.headerProblem(sealed, finality)).toMatch(/signature/)
    light.follow([one])
    expect(light.headerProblem(sealed, finality)).toMatch(/not known to certify/)
  })
})
