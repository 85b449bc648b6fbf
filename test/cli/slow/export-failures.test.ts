import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { describe, expect, it, onTestFinished } from 'vitest'
import { recordedAnswer } from '../../support/recorded-replica.ts'
import { inProcess, lastJson, temporaryFolder, withFileLimit } from '../support.ts'

const at = temporaryFolder()
const GENESIS = ['--genesis', 'test/fixtures/33160e8/network/genesis.json']

/** Returns the option that names a replica with the blocks from `oldest` to 20. Without them, it drops each request. */
async function replica(oldest?: number): Promise<string[]> {
  const server = createServer(async ({ url }, response) => {
    if (oldest === undefined) return void response.destroy()
    const answer = recordedAnswer(`http://localhost${url}`, oldest, 20)
    response.writeHead(answer.status).end(await answer.text())
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  return ['--url', `http://127.0.0.1:${(server.address() as AddressInfo).port}`]
}

describe('an export', () => {
  it.each([[[]], [['--format', 'csv']]])(
    'skips early blocks with --from, and as a file also if all replicas have pruned them (format options: %j)',
    async (format) => {
      const [pruned, away] = [await replica(15), await replica()]
      const run = (name: string, ...more: string[]) =>
        inProcess('export', '--out', at(name + format.length), ...format, ...GENESIS, ...pruned, ...more)
      expect(await run('a', ...away)).toMatchObject({
        exit: 1,
        stderr: expect.stringContaining(`may still be at ${away[1]}`),
      })
      expect(lastJson(await run('a', ...away, ...(await replica(1)), '--json'))).toMatchObject({ from: 1 })
      expect(lastJson(await run('b', ...away, '--from', '15', '--json'))).toMatchObject({ from: 15 })
      const unasked = format.length === 0 ? { from: 15 } : { error: { code: 'block/pruned' } }
      expect(lastJson(await run('c', '--json'))).toMatchObject(unasked)
    },
  )

  it('leaves a valid file with the blocks written so far if it reaches the file size limit', async () => {
    const { stderr } = await withFileLimit(15, 'export', '--out', at('cut'), ...GENESIS, ...(await replica(1)))
    const { valid, to } = lastJson(await inProcess('export', 'verify', at('cut'), ...GENESIS, '--json'))
    expect([valid, stderr]).toEqual([true, expect.stringContaining(`has the blocks 1 to ${to};`)])
  })
})
