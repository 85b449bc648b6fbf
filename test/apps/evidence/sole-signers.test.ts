import { readFileSync, writeFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { toHex, utf8 } from '../../../src/base/bytes.ts'
import { leafHash } from '../../../src/base/crypto/index.ts'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { ed25519Signer } from '../../../src/client/keys.ts'
import { LightClient } from '../../../src/client/light-client.ts'
import { verifyEvidence } from '../../../src/entries/verify.ts'
import { type SoleSigners, soleSigners } from '../../../src/protocol/chain/index.ts'
import { encodeReceipt, sealHeader, viewHash } from '../../../src/protocol/codec/block.ts'
import { networkIdOf, parseGenesis } from '../../../src/protocol/codec/genesis.ts'
import { formatProvenReceipt } from '../../../src/protocol/codec/proven-receipt.ts'
import { statementBytes } from '../../../src/protocol/codec/statements.ts'
import type { Receipt, View } from '../../../src/protocol/types/index.ts'
import { inProcess, lastJson, temporaryFolder } from '../../cli/support.ts'

const at = temporaryFolder()
const { sha256 } = nativeSuite
const stored = (path: string): string => readFileSync(`test/fixtures/1e5742b/${path}`, 'utf8')
const GENESIS = parseGenesis(stored('network/genesis.json'))
const HASH = '01'.repeat(32)
const RECEIPT: Receipt = { transaction: HASH, status: 'done', code: '', detail: '', result: utf8('1'), events: [] }
const keyOf = (replica: number) => ed25519Signer(sha256(utf8(`replica ${replica}`)))

/** Returns a receipt of the last view. Each view lists its replicas' organizations, and the first three replicas sign. */
function receiptAfter(members: readonly string[]) {
  const views = members.map((names, id) => ({
    id,
    replicas: names
      .split(' ')
      .map((organization, i) => ({ ...GENESIS.replicas[i], organization, consensusKey: keyOf(i).publicKey })),
  })) as View[]
  const genesis = { ...GENESIS, replicas: views[0].replicas }
  const networkId = networkIdOf(sha256, genesis)
  const receiptBytes = encodeReceipt(RECEIPT)
  const blocks = views.map(({ id, replicas }) => {
    const view = views[id + 1] ?? views[id]
    const sealed = sealHeader(sha256, {
      ...{ previous: HASH, value: HASH, transactionRoot: HASH, stateRoot: HASH, contracts: HASH },
      ...{ height: id + 1, timeMs: GENESIS.createdMs, transactions: 1 },
      receiptRoot: toHex(leafHash(sha256, receiptBytes)),
      view: toHex(viewHash(sha256, view)),
    })
    const vote = { kind: 'accept', view: id, cid: id + 1, regency: 1, digest: HASH, header: sealed.hash } as const
    const statement = statementBytes(networkId, vote)
    const signatures = replicas.slice(0, 3).map((it) => ({ replica: it.id, signature: keyOf(it.id).sign(statement) }))
    return { view, sealed, certificate: { ...vote, signatures } }
  })
  const { sealed, certificate } = blocks.pop() ?? expect.fail()
  const finality = { certificate, headers: [] }
  const links = blocks.length === 0 ? {} : { views: blocks }
  const proven = { receipt: RECEIPT, receiptBytes, index: 0, path: [], sealed, finality, ...links }
  return { genesis, file: formatProvenReceipt(networkId, proven) }
}

const FOUR = 'nmi notified maker utility'
const link = (view: number, organization: string): SoleSigners => ({ soleLinkSigner: { view, organization } })
const CASES: readonly (readonly [string, readonly string[], SoleSigners])[] = [
  ['four organizations', [FOUR, FOUR], {}],
  ['two organizations', [FOUR, 'nmi nmi maker nmi'], {}],
  ['a sole founder', ['nmi'], { soleSigner: 'nmi' }],
  ['one organization with a quorum of replicas', [FOUR, 'nmi nmi nmi maker'], { soleSigner: 'nmi' }],
  ['voters that a sole founder named', ['utility', FOUR, FOUR], link(1, 'utility')],
  ['a network that shrank and grew again', [FOUR, 'maker', FOUR], link(2, 'maker')],
  ['a succession of sole voters', ['nmi', 'maker', 'utility'], { soleSigner: 'utility', ...link(1, 'nmi') }],
]

describe.each(CASES)('a receipt from %s', (_, members, expected) => {
  const { genesis, file } = receiptAfter(members)
  const named = [expected.soleSigner, expected.soleLinkSigner?.organization].filter((it) => it !== undefined)
  const namedIn = (text: string): string[] => Array.from(text.matchAll(/only (\w+) certified/g), ([, name]) => name)

  it('is valid, and the library and the CLI both report any organization that certified a block alone', async () => {
    writeFileSync(at('genesis.json'), JSON.stringify(genesis))
    writeFileSync(at('receipt.json'), file)
    const command = ['verify', at('receipt.json'), '--genesis', at('genesis.json')]
    const verdicts = [await verifyEvidence(file, { genesis }), lastJson(await inProcess(...command, '--json'))]
    for (const { valid, soleSigner, soleLinkSigner } of verdicts)
      expect({ valid, soleSigner, soleLinkSigner }).toEqual({ valid: true, ...expected })
    const { exit, stdout } = await inProcess(...command)
    expect([exit, namedIn(stdout)]).toEqual([0, named])
  })
})

it('soleSigners reports an organization whose admin signed a recovery alone', () => {
  const read = new LightClient(GENESIS).readReceipt(stored('receipts/after-recovery.json'))
  const { finality, views = [] } = 'proven' in read ? read.proven : expect.fail(read.problem)
  expect(soleSigners(GENESIS, { finality, views })).toEqual({})
  const alone = views.map(({ recovery, ...rest }) =>
    recovery ? { ...rest, recovery: { ...recovery, signatures: recovery.signatures.slice(0, 1) } } : rest,
  )
  expect(soleSigners(GENESIS, { finality, views: alone })).toEqual(link(2, 'maker'))
})

it('the sole-signer test cases match the file that is shared with the Python verifier', async () => {
  const lines = CASES.map(([name, members, expected]) => {
    const { genesis, file } = receiptAfter(members)
    return `${JSON.stringify({ name, expected, genesis, receipt: JSON.parse(file) })}\n`
  })
  await expect(lines.join('')).toMatchFileSnapshot('sole-signers.jsonl')
})
