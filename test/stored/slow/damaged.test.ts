import { cpSync, rmSync } from 'node:fs'
import { isDeepStrictEqual } from 'node:util'
import { describe, expect, it } from 'vitest'
import { releasesSince } from '../../../scripts/release/releases.mjs'
import { EtalonClient } from '../../../src/entries/client.ts'
import { DamageMarks } from '../../../src/ledger/damage/marks.ts'
import { notesIn } from '../../../src/ledger/damage/notes.ts'
import type { NodeStatus } from '../../../src/node/api/responses.ts'
import { readConfig } from '../../../src/node/config/config.ts'
import { startNode } from '../../../src/node/create-node.ts'
import { eventually } from '../../support/eventually.ts'
import { silent } from '../../support/in-process.ts'
import { isLong } from '../../support/search.ts'
import { resume } from '../resume.ts'
import { changeJson, etalon, fixtureCopies, jsonOf, type Place } from '../support.ts'

/** test/fixtures/README.md describes these folders. */

const copy = fixtureCopies()
const CONFIG = 'damaged/network/utility/config.json'
const DATA = 'damaged/network/utility/data'
const WHOLE = { holds: true, replayed: true, oldest: 1, problems: [] }

function lostBlock(at: Place): readonly object[] {
  const { height } = jsonOf(at('damaged/lost.json'))
  return [{ from: height, to: height }]
}

/** The ledger of f575f63 has the same files as that of 63e3b76, so only the campaigns open it. */
const OPENED = releasesSince('86d0d8d').filter((release) => isLong || release !== 'f575f63')

describe.each(OPENED)("release %s's ledger with a replaced table and damage marks", (release) => {
  it('still lists the lost block, in the status of a replica without peers and in `ledger verify`', async () => {
    const at = copy(release)
    // Read the marks themselves, because a start would find so recent a loss again without them.
    expect(new DamageMarks(notesIn(at(`${DATA}/ledger`))).blocks).toEqual(lostBlock(at))
    const { api } = jsonOf(at(CONFIG)) as { api: object }
    changeJson(at(CONFIG), { listen: [], api: { ...api, port: 0, reads: 'open' } })
    const node = await startNode(readConfig(at(CONFIG)), { logger: silent })
    const damaged = () => node.replica.status().history.damaged
    // Since 0.9.0, a repair keeps the damaged file. Each start reads it, and marks its blocks until they are verified.
    if (release !== '86d0d8d') await eventually(() => isDeepStrictEqual(damaged(), lostBlock(at)), 'the verification')
    const listed = damaged()
    await node.stop()
    expect(listed).toEqual(lostBlock(at))
    const verified = await etalon(at, `ledger verify --config /${CONFIG}`)
    expect(verified).toMatchObject({ exit: 1, json: jsonOf(at('printed/ledger-damaged.json')) })
  })

  it('keeps the intact blocks of the damaged page if that release crashed during the repair', async () => {
    const at = copy(release)
    rmSync(at(DATA), { recursive: true })
    cpSync(at('damaged/interrupted'), at(DATA), { recursive: true })
    expect(jsonOf(at(`${DATA}/ledger/DAMAGE`)).blocks).not.toEqual(lostBlock(at))
    const imported = await etalon(at, `ledger import /damaged/network/nmi/data --config /${CONFIG}`)
    expect(imported).toMatchObject({ exit: 0, json: { repaired: lostBlock(at) } })
    expect((await etalon(at, `ledger verify --config /${CONFIG} --replay`)).json).toMatchObject(WHOLE)
  })

  it('is repaired from a peer, and then serves the lost receipt', async () => {
    const at = copy(release)
    await resume(at, 'damaged/network', async ({ light: { genesis } }, [, , , url]) => {
      const status = async () => (await (await fetch(`${url}/v1/status`)).json()) as NodeStatus
      await eventually(async () => ((await status()).history.damaged ?? []).length === 0, 'the block is repaired')
      const client = new EtalonClient({ genesis, urls: [url], timeoutMs: 200_000 })
      const { transaction, height, result } = jsonOf(at('damaged/lost.json'))
      expect(await client.receipt(String(transaction))).toMatchObject({ height, result })
    })
    expect((await etalon(at, `ledger verify --config /${CONFIG} --replay`)).json).toMatchObject(WHOLE)
  })
})
