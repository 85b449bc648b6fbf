import { describe, expect, it, onTestFinished } from 'vitest'
import { releasesSince } from '../../../scripts/release/releases.mjs'
import { defineLog } from '../../../src/contracts/index.ts'
import { startNetwork } from '../../../src/index.ts'
import { isLong } from '../../support/search.ts'
import { etalon, fixtureCopies, textOf } from '../support.ts'

/** test/fixtures/README.md describes these files. */

const copy = fixtureCopies()
const orders = defineLog({ name: 'orders' })
const hex = (bytes) => Buffer.from(bytes).toString('hex')

/** Starts a service that collects its blocks in the form of the recording. */
function collect(node, after) {
  const blocks = []
  const service = node.replicate(orders, {
    after,
    apply(block) {
      blocks.push({ ...block, commands: block.commands.map((it) => ({ ...it, bytes: hex(it.bytes) })) })
      return block.commands.map(({ bytes }) => bytes.length)
    },
  })
  return { service, blocks }
}

/** The ledger of f575f63 has the same format as that of 63e3b76, so only the campaigns resume it. */
const OPENED = releasesSince('f575f63').filter((release) => isLong || release !== 'f575f63')

describe.each(OPENED)("release %s's ledger with a log of commands", (release) => {
  it('gives a new service every command, resumes a service after its stored block, and takes new commands', async () => {
    const at = copy(release)
    const stored = JSON.parse(textOf(at('printed/log-applied.json')))
    const { nodes, stop } = await startNetwork({ contracts: [orders], folder: at('log/network') })
    onTestFinished(stop)
    const fresh = collect(nodes[0], undefined)
    const resumed = collect(nodes[3], { height: stored[1].height, hash: stored[1].hash })
    expect(await resumed.service.submit(Buffer.from('new'))).toBe(3)
    await fresh.service.sync()

    expect(fresh.blocks.slice(0, -1)).toMatchObject(stored)
    expect(resumed.blocks).toEqual(fresh.blocks.slice(2))
    expect(fresh.blocks.map(({ commands }) => commands.map((it) => [it.organization, it.bytes]))).toEqual([
      [['nmi', hex('one pizza')]],
      ['6869', '', '6869', 'ff0080'].map((bytes) => ['maker', bytes]),
      [['utility', hex(Buffer.alloc(32_768, 'etalon'))]],
      [['notified', hex('Maß für Maß')]],
      [['utility', hex('new')]],
    ])
  })

  it('is exported exactly as the release exported it, and the export verifies', async () => {
    const at = copy(release)
    await etalon(at, 'export --config /log/network/nmi/config.json --out /again.jsonl')
    expect(textOf(at('again.jsonl'))).toBe(textOf(at('log/blocks.jsonl')))
    const { json } = await etalon(at, 'export verify /log/blocks.jsonl --genesis /log/network/genesis.json')
    expect(json).toMatchObject({ valid: true, from: 1, transactions: 4 })
  })
})
