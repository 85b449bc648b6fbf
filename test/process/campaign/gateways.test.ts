import { describe, expect, it } from 'vitest'
import { hasPostgres } from '../../../bench/feed/postgres.ts'
import { tryFailover } from '../../../bench/gateway/failover.ts'
import { hasMosquitto } from '../../../bench/gateway/mosquitto.ts'

const hasServers = hasMosquitto && hasPostgres
if (!hasServers) console.warn('Mosquitto or PostgreSQL is not installed, so the test of shared gateways is skipped')

describe.skipIf(!hasServers)('three gateways that share PostgreSQL', () => {
  it('anchor each reading exactly once, even if gateways are paused and killed and the database fails over', async (context) => {
    const lines: string[] = []
    context.onTestFailed(() => console.error(lines.join('\n')))
    const result = await tryFailover({ meters: 12, minutes: 0, rate: 10 }, (line) => lines.push(line))
    const { readings } = result
    expect(result).toMatchObject({ anchoredOnce: readings, anchoredInAll: readings, seriesRight: 12, lossWarnings: 0 })
    expect(Object.keys(result.faults)).toEqual(['pause leader', 'crash database', 'restart follower', 'lose leader'])
    expect(result.sentTwice).toBeGreaterThan(0)
  })
})
