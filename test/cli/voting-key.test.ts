import { afterAll, beforeAll, expect, it } from 'vitest'
import { soleNode } from '../support/real-network.ts'
import type { RealNode } from '../support/real-node.ts'
import { inProcess, lastJson, temporaryFolder } from './support.ts'

const at = temporaryFolder()
let files: RealNode
let url: string

beforeAll(async () => {
  files = await soleNode()
  url = (await files.start()).url
})
afterAll(() => files?.network.close())

const votes = async (file: string, address: string) => {
  const json = lastJson(await inProcess('keys', 'show', file, '--url', address, '--json'))
  const { stdout } = await inProcess('keys', 'show', file, '--url', address)
  return [json.votes, /votes +(.*)/.exec(stdout)?.[1]]
}

it('etalon keys show says which key in the file votes in the current view, or "unknown" if no replica responds', async () => {
  const own = files.path('keys.json')
  const key = lastJson(await inProcess('keys', 'show', own, '--url', url, '--json')).consensusKey
  const { network } = (await (await fetch(`${url}/v1/status`)).json()) as { readonly network: string }
  const where = `in view 0 of ${network}`
  expect((await inProcess('keys', 'show', own, '--url', url)).stdout).toContain(`  newest key  ${key}\n`)
  expect(await votes(own, url)).toEqual([{ network, view: 0, replica: 0, key }, `${key} votes as replica 0 ${where}`])

  await inProcess('keys', 'replica', '--out', at('other.json'))
  expect(await votes(at('other.json'), url)).toEqual([{ network, view: 0 }, `no key in this file votes ${where}`])

  const silent = 'http://127.0.0.1:2'
  const reason = `unknown: ${silent} does not answer; use --url to specify a running replica`
  expect(await votes(own, silent)).toEqual([null, reason])
})
