import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect } from 'vitest'
import * as ownSdk from '../../src/entries/client.ts'
import type { RealNetwork } from '../support/real-network.ts'
import { importReleased, PREVIOUS, releaseFolder } from './builds.ts'
import { type AllContractsLoad, LASTING_METERS, readingOf } from './upgrade-load.ts'

/** An interpreter that has the Python client's dependencies. */
const PYTHON = process.env.CLIENT_PYTHON

/** Lists the transactions of each meter's chain, newest first, with the TypeScript SDK of a release. */
function inTypeScript({ EtalonClient, anchoredRecords }: typeof ownSdk, genesis, url: string): Promise<string[][]> {
  const client = new EtalonClient({ genesis, urls: [url], timeoutMs: 200_000 })
  const chainOf = ({ id }) => Array.fromAsync(anchoredRecords(client, id), ({ receipt }) => receipt.transaction)
  return Promise.all(LASTING_METERS.map(chainOf))
}

/** The same with the Python client of a checkout. */
async function inPython(python: string, root: string, genesisFile: string, url: string): Promise<string[][]> {
  const args = ['-B', 'test/releases/list_chains.py', genesisFile, url, ...LASTING_METERS.map((it) => it.id)]
  const env = { ...process.env, PYTHONPATH: join(root, 'clients/python/src') }
  return JSON.parse((await promisify(execFile)(python, args, { env })).stdout)
}

/** Each meter's chain has every acknowledged reading from both sides of the last vote, in the SDKs of both releases. */
export async function expectWholeChains(network: RealNetwork, load: AllContractsLoad, genesisFile: string) {
  const { genesis } = network
  const { url } = network.node(0)
  const client = network.client(0)
  const switched = (await client.query('governance', 'versions', { contract: 'pki' })).at(-1)?.from ?? 0
  const chains = await inTypeScript(ownSdk, genesis, url)
  for (const [index, meter] of LASTING_METERS.entries()) {
    const receipts = load.acknowledged
      .map(({ receipt }) => receipt)
      .filter(({ events }) => events.some((it) => it.name === 'pki/anchored' && it.data.instrument === meter.id))
    expect(new Set(receipts.map(({ height }) => height >= switched))).toEqual(new Set([false, true]))
    expect(chains[index]).toEqual(expect.arrayContaining(receipts.map(({ transaction }) => transaction)))
    const replayed = await client.submit('pki', 'anchor', readingOf(meter, receipts.at(-1).result.counter))
    expect(replayed.code).toBe('pki/counter-replayed')
  }
  expect(await inTypeScript(await importReleased(PREVIOUS, './client'), genesis, url)).toEqual(chains)
  if (PYTHON === undefined) {
    expect(process.env.ETALON_NO_SKIPS, 'CLIENT_PYTHON must be set').toBeUndefined()
    process.stderr.write('CLIENT_PYTHON is not set: the check of the chains in Python is skipped\n')
    return
  }
  const roots = ['.', releaseFolder(PREVIOUS)]
  expect(await Promise.all(roots.map((root) => inPython(PYTHON, root, genesisFile, url)))).toEqual([chains, chains])
}
