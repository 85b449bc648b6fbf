import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { BUILT_IN_CONTRACTS, createRuntime, defineContract } from '../../../src/contracts/index.ts'
import { verifyEvidence } from '../../../src/entries/verify.ts'
import { batchStatement } from '../../../src/protocol/chain/index.ts'
import { decodeHeader, encodeBlockBody, makeValue, sealHeader } from '../../../src/protocol/codec/block.ts'
import { encodeFrame } from '../../../src/protocol/codec/frame.ts'
import { batchDigest, statementBytes } from '../../../src/protocol/codec/statements.ts'
import { encodeBatch, encodeBatchBody } from '../../../src/protocol/codec/transaction.ts'
import type { DivergenceDocument } from '../../../src/replica/execution/audit/divergence-file.ts'
import { type InProcessNetwork, testGenesis, testSigner, until } from '../../support/in-process.ts'
import {
  addObserver,
  isLevel,
  numberOf,
  observableNetwork,
  observedNetwork,
  VOTERS,
} from '../../support/observed-network.ts'
import { otherRelease } from '../../support/other-release.ts'

const { sha256 } = nativeSuite
const ENTRY = { category: 'test', subject: 'subject', payload: 'entry' }
const OTHER_HASH = 'ab'.repeat(32)
const QUORUM = [0, 1, 2].map((replica) => ({ replica, organization: `org${replica}` }))

let network: InProcessNetwork
let saved: DivergenceDocument

const status = () => network.get(4).replica.status()
const verify = (file, genesis = network.genesis) => verifyEvidence(JSON.stringify(file), { genesis })

async function keep(file) {
  saved = file
}

/** Starts the observer with a store in memory. */
async function observe({ release = (runtime) => runtime, save = keep } = {}) {
  saved = undefined
  const { contracts, genesis } = network
  const newRuntime = () => release(createRuntime({ contracts, suite: nativeSuite, genesis }))
  await network.stop(4)
  await network.start(4, { observer: {}, release, divergence: { claim: undefined, newRuntime, save } })
}

async function halted() {
  await until(() => status().health === 'halted', 'the observer halts', 20_000)
  return status().problem
}

describe('O4: if a quorum certifies a wrong state root,', () => {
  let height = 0
  beforeAll(async () => {
    network = observableNetwork()
    // The content decides, because replicas add blocks of their own at any time after a vote.
    const isLyingAbout = (transactions) => transactions.some(({ args }) => Buffer.from(args).includes('dishonest'))
    const release = (runtime) => {
      const [honest, other] = [
        runtime.execution.bind(runtime),
        otherRelease({ execution: runtime.execution.bind(runtime) }),
      ]
      const execution = (...args) => (isLyingAbout(args[1]) ? other.execution(...args) : honest(...args))
      return Object.assign(runtime, { execution })
    }
    await Promise.all(VOTERS.map((id) => network.start(id, { release })))
    await network.changeView([{ kind: 'remove', replica: 3 }, addObserver(4)], VOTERS)
    await until(() => network.get(0).replica.status().view === 1, 'the view changes')
    await network.append(0, 'honest')
    await network.written([0, 1, 2])
    height = (await network.append(0, 'dishonest')).block.sealed.header.height
    await observe()
    await halted()
  })
  afterAll(() => network.close())

  it('the observer halts, and its evidence proves the fault across a view change', async () => {
    expect(status().problem).toMatch(/replica\/diverged.*divergence\.json/)
    expect(status().finalized).toBeLessThan(height)
    expect(saved.views).toHaveLength(1)
    expect(saved.bodies.length).toBeGreaterThan(1)
    const verdict = await verify(saved)
    expect(verdict).toMatchObject({
      kind: 'divergence',
      valid: false,
      finding: 'wrong-result',
      field: 'stateRoot',
      height,
    })
    expect(verdict.signers.length).toBeGreaterThan(1)
    expect(QUORUM).toEqual(expect.arrayContaining(verdict.signers))
  })

  it('the verifier does not blame the quorum for the correct blocks before the faulty one', async () => {
    const verdict = await verify({ ...saved, bodies: saved.bodies.slice(0, -1) })
    expect(verdict).toMatchObject({ valid: true, finding: 'quorum-right', height: height - 1 })
  })
})

describe('an observer with faulty software', () => {
  const changed = (text) => {
    const bytes = Buffer.from(text, 'base64')
    bytes[bytes.length - 1] ^= 1
    return bytes.toString('base64')
  }
  let transaction = ''
  beforeAll(async () => {
    network = await observedNetwork()
    await observe({ release: otherRelease })
    transaction = (await network.append(0, 'honest')).block.transactions[0]
    await halted()
  })
  afterAll(() => network.close())

  it("saves evidence that shows that the quorum's block is correct", async () => {
    expect(await verify(saved)).toMatchObject({ valid: true, finding: 'quorum-right' })
  })

  it('cannot frame the quorum by changing or withholding state', async () => {
    const findings = new Set()
    for (const [i, preimage] of saved.preimages.entries()) {
      const preimages = i % 2 === 0 ? saved.preimages.with(i, changed(preimage)) : saved.preimages.toSpliced(i, 1)
      const { finding, reason } = await verify({ ...saved, preimages })
      findings.add(finding === 'undecided' ? reason : finding)
    }
    findings.delete('quorum-right')
    expect([...findings]).toEqual(['the file lacks a part of the state that execution needs'])
  })

  it('cannot frame the quorum by calling a transaction a duplicate', async () => {
    const verdict = await verify({ ...saved, duplicates: [transaction] })
    expect(verdict).toMatchObject({ valid: false, finding: 'undecided', reason: expect.stringContaining('duplicates') })
  })

  it('cannot frame the quorum by altering the headers, bodies or certificates in its evidence', async () => {
    const withRoot = (text) => {
      const { header } = decodeHeader(sha256, Buffer.from(text, 'base64'))
      return Buffer.from(sealHeader(sha256, { ...header, stateRoot: OTHER_HASH }).bytes).toString('base64')
    }
    const body = Buffer.from(saved.bodies[0], 'base64').toString('latin1').replace('honest', 'forged')
    const changes = [
      ...saved.headers.map((text, i) => ({ headers: saved.headers.with(i, withRoot(text)) })),
      { bodies: [Buffer.from(body, 'latin1').toString('base64')] },
      { bodies: [] },
      { certificate: { ...saved.certificate, signatures: saved.certificate.signatures.slice(0, 2) } },
      { rival: saved.certificate },
      { rival: saved.certificate, headers: saved.headers.with(0, withRoot(saved.headers[0])) },
      { headers: 7 },
      { preimages: ['*'] },
    ]
    for (const change of changes)
      await expect(verify({ ...saved, ...change })).rejects.toMatchObject({ code: 'proof/not-proven' })
    await expect(verify(saved, testGenesis(5))).rejects.toMatchObject({ code: 'proof/other-network' })
  })
})

it("a verifier that lacks one of the network's contracts blames nobody", async () => {
  network = observableNetwork()
  onTestFinished(() => network.close())
  network.contracts = [
    ...BUILT_IN_CONTRACTS,
    defineContract({ name: 'custom', methods: { call: { handler: () => 7 } } }),
  ]
  await observedNetwork(network)
  await observe({ release: otherRelease })
  await network.append(0, 'honest')
  await halted()
  expect(await verify(saved)).toMatchObject({
    valid: false,
    finding: 'undecided',
    reason: expect.stringContaining('lacks the contracts'),
  })
})

describe('a faulty block from a voter', () => {
  afterEach(() => network.close())

  async function setUp(options = {}) {
    network = await observedNetwork()
    await observe(options)
    await isLevel(network, 4)
    await until(() => network.get(0).transport.connected().includes(numberOf(4)), 'the observer is connected')
  }

  /** Sends the observer a block above its tip, with a transaction in a batch of replica 0. */
  function send(transaction, changes = {}, signers = [0, 1, 2]) {
    const { ledger, replica } = network.get(4)
    const { networkId } = replica.context
    const batch = encodeBatchBody(0, { incarnation: 2 ** 40, number: 1 }, [transaction])
    const digest = batchDigest(sha256, networkId, batch)
    const signed = encodeBatch(batch, 0, testSigner('replica 0').sign(batchStatement(networkId, 0, digest)))
    const { header, hash: previous } = ledger.tip()
    const value = makeValue(sha256, header.timeMs, [digest])
    const height = header.height + 1
    const sealed = sealHeader(sha256, { ...header, height, previous, value: value.digest, ...changes })
    const vote = { kind: 'accept', view: 0, regency: 1, cid: height, digest: value.digest, header: sealed.hash }
    const sign = (id) => testSigner(`replica ${id}`).sign(statementBytes(networkId, vote))
    const certificate = { ...vote, signatures: signers.map((id, replica) => ({ replica, signature: sign(id) })) }
    const blocks = [{ sealed, body: encodeBlockBody(value.bytes, [signed]), certificate }]
    const frame = encodeFrame({ kind: 'reply', reply: { batches: [], values: [], blocks } })
    network.get(0).transport.send(numberOf(4), 'transfer', frame)
    return height
  }

  const call = (identity = network.identity(1)) => network.encode(identity, 'logbook', 'append', ENTRY)
  const badlySigned = () => {
    const identity = network.identity(1)
    return call({ ...identity, signer: { ...identity.signer, sign: testSigner('a thief').sign } })
  }

  it.each([
    ['an invalid signature', badlySigned],
    [
      "a client that another organization's replica vouched for",
      () => call({ organization: 'org1', client: 'meter-reader' }),
    ],
  ])('is proof of forgery if it contains a transaction with %s', async (_, forge) => {
    await setUp()
    const { bytes, id } = await forge()
    const height = send(bytes)
    expect(await halted()).toContain(`forged transaction ${id}`)
    const expected = { valid: false, finding: 'forged-transaction', transaction: id, height, signers: QUORUM }
    expect(await verify(saved)).toMatchObject(expected)
  })

  it('is proof of a fork if it is certified but has a different parent hash', async () => {
    await setUp()
    const height = send((await call()).bytes, { previous: OTHER_HASH }) - 1
    expect(await halted()).toContain('a fork')
    const verdict = await verify(saved)
    expect(verdict).toMatchObject({ valid: false, finding: 'fork', height, signers: QUORUM })
    expect(verdict.rivalSigners.length).toBeGreaterThanOrEqual(3)
  })

  it('is judged "undecided" if its contract-set hash differs, because governance may have added a trusted module', async () => {
    await setUp()
    send((await call()).bytes, { contracts: OTHER_HASH })
    await halted()
    expect(await verify(saved)).toMatchObject({
      finding: 'undecided',
      reason: expect.stringContaining('lacks the contracts'),
    })
  })

  it('is judged "undecided" if it repeats a transaction, because the evidence lacks the earlier block', async () => {
    await setUp()
    const transaction = await call()
    await network.submit(0, transaction)
    await isLevel(network, 4)
    send(transaction.bytes)
    await halted()
    expect(saved.duplicates).toEqual([transaction.id])
    expect(await verify(saved)).toMatchObject({ finding: 'undecided', reason: expect.stringContaining('duplicates') })
  })

  it('does not halt the observer unless a quorum has certified it', async () => {
    await setUp()
    const { bytes } = await badlySigned()
    send(bytes, {}, [0, 0, 0])
    send(bytes, { previous: OTHER_HASH }, [0, 0, 0])
    await until(() => network.get(4).counters.get('rejected.bad-certificate') > 0, 'it is rejected', 20_000)
    await network.append(1, 'still followed')
    const { finalized } = network.get(1).replica.status()
    await until(() => status().finalized >= finalized || status().health === 'halted', 'it follows or halts')
    expect([status().health, saved]).toEqual(['running', undefined])
  })

  it('halts the observer even if the evidence cannot be saved', async () => {
    await setUp({ save: () => Promise.reject(new Error('no room')) })
    send((await badlySigned()).bytes)
    expect(await halted()).toContain('The evidence was not saved')
  })
})
