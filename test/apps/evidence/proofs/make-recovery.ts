import { generateKeyPairSync, sign } from 'node:crypto'
import { toBase64, toHex } from '../../../../src/base/bytes.ts'
import { nativeSuite } from '../../../../src/base/crypto/native.ts'
import { ed25519PublicKey } from '../../../../src/base/crypto/native-keys.ts'
import { foundingVersions } from '../../../../src/contracts/index.ts'
import {
  batchOf,
  EtalonClient,
  exportLog,
  fleetBatchOf,
  fleetLeaf,
  fleetRecordFile,
  instrumentStateKey,
  recordStatement,
} from '../../../../src/entries/client.ts'
import { createSigner } from '../../../../src/node/keys/signer.ts'
import { decodeHeader } from '../../../../src/protocol/codec/block.ts'
import { statementBytes } from '../../../../src/protocol/codec/statements.ts'
import { viewLinkDocument } from '../../../../src/protocol/codec/view-links.ts'
import type { SealedHeader } from '../../../../src/protocol/types/index.ts'
import { InProcessNetwork, PATIENT, testSeed, until } from '../../../support/in-process.ts'
import { testRecovery } from '../../../support/recovery.ts'
import type { Files } from './cases.ts'

const { sha256 } = nativeSuite

/** Files from both sides of a recovery's base, and files of the new view, which contain the recovery. */
export async function recoveryFiles() {
  const network = new InProcessNetwork(1, PATIENT, { endorsements: 1 }, 2)
  Object.assign(network.genesis, { contracts: foundingVersions() })
  await network.start(0)
  const { genesis } = network
  const { ledger, replica } = network.get(0)
  const { networkId } = replica.context
  const options = { genesis, urls: [await network.serve(0)], suite: nativeSuite, readYourWrites: true }
  const by = (index: number) => new EtalonClient({ ...options, identity: network.identity(index, 'admin') })
  const client = by(0)
  const { privateKey, publicKey } = generateKeyPairSync('ed25519')
  const pem = publicKey.export({ type: 'spki', format: 'pem' }) as string
  await client.submit('pki', 'propose', { instrument: 'm', type: 'meter', pem })
  await by(1).submit('pki', 'endorse', { instrument: 'm', attested: 'register' })
  const recordOf = (counter: number) => {
    const signature = toBase64(sign(null, Buffer.from(recordStatement('m', counter, '42')), privateKey))
    return { format: 'etalon-1', message: '42', counter, signature } as const
  }

  async function anchored(counter: number) {
    await client.submit('logbook', 'record', { category: 'a', subject: 'b', payload: `${counter}` })
    const single = await client.submit('pki', 'anchor', { instrument: 'm', ...recordOf(counter) })
    const entry = { instrument: 'm', key: 1, record: recordOf(counter + 1) }
    const own = await client.submit('pki', 'anchorBatch', batchOf(sha256, 'm', [entry.record]).statement)
    const fleet = await client.submit(
      'pki',
      'anchorRecords',
      fleetBatchOf(sha256, [fleetLeaf(sha256, entry)]).statement,
    )
    const inBatch = { format: 'etalon-batch-record-1', record: entry.record, index: 0, path: [], receipt: own.file }
    await until(() => ledger.tip().header.height === fleet.height, 'all to be written')
    return {
      receipt: single.file,
      state: await client.stateFile(instrumentStateKey('m')),
      log: (await exportLog(client, { by: 'category', name: 'a' })).text,
      block: JSON.stringify(await client.block(fleet.height)),
      batchRecord: (state: string) => JSON.stringify({ ...inBatch, instrument: state }),
      fleetRecord: (state: string) => fleetRecordFile(entry, { index: 0, path: [], receipt: fleet.file, state }),
    }
  }

  const kept = await anchored(1)
  const seed = testSeed('recovered')
  const keys = new Map([[0, toHex(ed25519PublicKey(seed))]])
  const old = { id: 0, replicas: genesis.replicas }
  const link = viewLinkDocument(await testRecovery({ networkId, ledger, old, keys, signers: [0] }))
  const lost = await anchored(3)
  await network.close()

  /** Returns a state file as the new view certifies it. */
  function inNewView(text: string): string {
    const { answer, ...file } = JSON.parse(text)
    const { header, hash } = decodeHeader(sha256, Buffer.from(answer.header, 'base64')) as SealedHeader
    const vote = {
      view: 1,
      kind: 'accept',
      regency: 1,
      cid: header.height,
      digest: header.value,
      header: hash,
    } as const
    const signatures = [{ replica: 0, signature: toBase64(createSigner(seed).sign(statementBytes(networkId, vote))) }]
    return JSON.stringify({
      ...file,
      views: [link],
      answer: { ...answer, certificate: { view: 1, regency: 1, signatures } },
    })
  }
  return { genesis, networkId, link, kept, lost, inNewView }
}

export function recoveryVectors(made: Awaited<ReturnType<typeof recoveryFiles>>): Files {
  const { genesis, networkId, link, kept, lost, inNewView } = made
  const rows = (['batchRecord', 'fleetRecord'] as const).flatMap((kind) => [
    [`${kind} below the base, with the recovery`, kept[kind](inNewView(lost.state)), 'valid good active'],
    [`${kind} above the base, without the recovery`, lost[kind](lost.state), 'valid good active'],
    [`${kind} above the base, with the recovery`, lost[kind](inNewView(lost.state)), 'not-proven'],
  ])
  return {
    networks: { lost: { genesis: JSON.stringify(genesis), id: toHex(networkId), links: [link] } },
    bases: rows.map(([, text = '']) => ({ network: 'lost', text })),
    cases: rows.map(([name = '', , verdict = ''], base) => ({ name, base, edit: [0, 0, ''], verdict })),
  }
}
