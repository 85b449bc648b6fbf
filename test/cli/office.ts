import { writeFileSync } from 'node:fs'
import { afterAll, beforeAll, vi } from 'vitest'
import { readerOf } from '../../src/cli/submit/submit-call.ts'
import { instrumentStateKey } from '../../src/entries/client.ts'
import type { InstrumentRecord } from '../../src/metrology/rules/pki/key-status.ts'
import { legalStatusAt } from '../../src/metrology/rules/pki/legal-status.ts'
import { RealNetwork } from '../support/real-network.ts'
import { inProcess, lastJson, temporaryFolder } from './support.ts'

/** One replica for the commands of an authority's register. Its organization `utility` has the role `surveillance`. */
export function office(options: Parameters<typeof RealNetwork.start>[1] = {}) {
  const at = temporaryFolder()
  let network: RealNetwork
  let files = 0
  beforeAll(async () => {
    network = await RealNetwork.start(1, { folder: at('up'), organizations: 4, ...options })
    vi.stubEnv('ETALON_URL', network.urls()[0] ?? '')
    vi.stubEnv('ETALON_GENESIS', at('up', 'genesis.json'))
  })
  afterAll(async () => {
    vi.unstubAllEnvs()
    await network?.stop()
  })
  const by = (organization: string, ...args: string[]) =>
    inProcess(...args, '--key', at('up', organization, 'admin.key.json'))
  const recordOf = async (id: string) => (await readerOf({}).state(instrumentStateKey(id))).value as InstrumentRecord
  return {
    at,
    by,
    recordOf,
    network: () => network,
    meter: (...args: string[]) => by('utility', 'meter', ...args),
    json: async (...args: string[]) => lastJson(await by('utility', 'meter', ...args, '--json')),
    standing: async (id: string, timeMs = Date.now() + 1_000) => legalStatusAt(await recordOf(id), timeMs),
    height: () => readerOf({}).height(),
    file(...lines: readonly string[]): string {
      const path = at(`file-${++files}.csv`)
      writeFileSync(path, `${lines.join('\n')}\n`)
      return path
    },
  }
}

/** Returns the date in UTC that lies some days before today. */
export const daysAgo = (days: number): string => new Date(Date.now() - days * 86_400_000).toISOString().slice(0, 10)
