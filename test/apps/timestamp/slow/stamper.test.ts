import { X509Certificate } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { hasFaketime, LocalAuthority } from '../../../../bench/timestamp/authority.ts'
import { SyntheticNetwork } from '../../../../bench/timestamp/synthetic-network.ts'
import { RecordVerifier } from '../../../../src/apps/timestamp/age/record-age.ts'
import { attachments } from '../../../../src/apps/timestamp/attach.ts'
import { Authority } from '../../../../src/apps/timestamp/authority.ts'
import { StampFolder } from '../../../../src/apps/timestamp/folder.ts'
import { healthOf, TIMESTAMP_METRICS } from '../../../../src/apps/timestamp/metrics.ts'
import { Stamper } from '../../../../src/apps/timestamp/stamper.ts'
import { EtalonError } from '../../../../src/base/errors.ts'
import { parseGenesis } from '../../../../src/protocol/codec/genesis.ts'
import type { Digest } from '../../../../src/protocol/types/index.ts'
import { temporaryFolder } from '../../../cli/support.ts'

const DAY_MS = 86_400_000
const START_MS = Date.UTC(2030, 0)
const genesisOf = (release: string) =>
  parseGenesis(readFileSync(`test/fixtures/${release}/network/genesis.json`, 'utf8'))
const at = temporaryFolder()
const setDay = (day: number) => vi.setSystemTime(START_MS + day * DAY_MS)

let a: LocalAuthority
let b: LocalAuthority
let network: SyntheticNetwork
let folder: StampFolder
let stamper: Stamper
let log: string[]

function start(authorities = [a], path = folder.path, everyMs = DAY_MS): void {
  const write = (_: object, message: string) => void log.push(message)
  const anchors = authorities.map((it) => new X509Certificate(readFileSync(it.rootPath)))
  const options = { everyMs, renewBeforeMs: 180 * DAY_MS, trust: () => ({ anchors, revocationLists: [] }) }
  const logger = { debug: write, info: write, warn: write, error: write }
  folder = new StampFolder(path, genesisOf('33160e8'))
  stamper = new Stamper({ ...options, authorities: authorities.map(({ url }) => new Authority(url)) }, folder, logger)
}

function pass(day: number, finalized = network.finalized): Promise<void> {
  setDay(day)
  network.finalized = finalized
  return stamper.pass(network, false)
}

/** Verifies the records of blocks, and returns for each block the days that they prove. */
function provenDays(...heights: number[]): number[][] {
  const files = attachments(
    folder,
    new Map(heights.map((it) => [network.hashes.get(it) as Digest, it])),
    () => undefined,
  )
  const verifier = new RecordVerifier()
  return heights.map((height) =>
    Object.entries(files)
      .filter(([name]) => name.startsWith(`block-${height}-`) && name.endsWith('.json'))
      .map(([name, file]) =>
        verifier.ageOf(verifier.tokensOf(file, files[`${name}.ers`] as Buffer), stamper.options.trust()),
      )
      .map(({ timeMs }) => Math.floor((timeMs - START_MS) / DAY_MS)),
  )
}

const metric = (name: string) => TIMESTAMP_METRICS.find((it) => it.name === `etalon_timestamp_${name}`)?.read(stamper)
const failures = () => Object.fromEntries([...stamper.failures].map(([task, it]) => [task, (it as EtalonError).code]))

/** Returns an authority whose certificate the test may replace. */
async function ownAuthority(days = 365): Promise<LocalAuthority> {
  const tsa = await LocalAuthority.start({ name: 'Own', days })
  onTestFinished(() => tsa.close())
  start([tsa])
  return tsa
}

/** Lets an authority answer as if it were another day. */
function answerAt(day: number): LocalAuthority['intercept'] {
  return (_, genuine) => {
    const nowMs = Date.now()
    setDay(day)
    const answer = genuine()
    vi.setSystemTime(nowMs)
    return answer
  }
}

/** Cuts a file short, and returns a function that restores it. */
function damage(shelf: 'segments' | 'rounds', number: number): () => void {
  const path = join(folder[shelf].path, `0000000${number}.json.gz`)
  const bytes = readFileSync(path)
  writeFileSync(path, bytes.subarray(0, -9))
  return () => writeFileSync(path, bytes)
}

describe.skipIf(!hasFaketime)('the stamper', () => {
  beforeAll(async () => {
    setDay(0)
    a = await LocalAuthority.start({ name: 'A' })
    b = await LocalAuthority.start({ name: 'B', days: 1_000 })
  })
  beforeEach(() => {
    setDay(0)
    for (const tsa of [a, b]) Object.assign(tsa, { requests: 0, intercept: undefined })
    network = new SyntheticNetwork()
    log = []
    start([a], mkdtempSync(at('stamps-')))
  })
  afterEach(() => void vi.restoreAllMocks())
  afterAll(async () => {
    vi.useRealTimers()
    await Promise.all([a.close(), b.close()])
  })

  it('stamps all existing blocks with one request, and then stamps daily if there are new blocks', async () => {
    await pass(0, 0)
    await pass(0, 2_050)
    await pass(0.5, 2_051)
    start()
    await pass(0.99, 2_052)
    expect([a.requests, metric('height'), metric('stamped_height')]).toEqual([1, 2_052, { [a.url]: 2_050 }])
    await pass(1)
    await pass(5)
    expect([a.requests, folder.segments.last(), metric('overdue_seconds')]).toEqual([2, 3, { [a.url]: 0 }])
    expect(provenDays(1, 2_048, 2_049, 2_051, 2_052)).toEqual([[0], [0], [0], [1], [1]])
    expect(healthOf(stamper)).toEqual({ healthy: true, failures: [], warnings: [] })
  })

  it('has a second authority stamp the whole history while the first authority is offline', async () => {
    await pass(0, 2)
    start([a, b])
    a.intercept = ({ socket }) => new Promise(() => socket.destroy())
    await pass(1, 4)
    for (let minute = 1; minute <= 8; minute++) await pass(1 + (minute * 1.01) / 1_440)
    // It asked again after 1, 3 and 7 minutes.
    expect([a.requests, b.requests, failures()]).toEqual([5, 1, { [a.url]: 'timestamp/no-stamp' }])
    setDay(2)
    expect(metric('overdue_seconds')).toEqual({ [a.url]: 86_400, [b.url]: 0 })
    a.intercept = undefined
    await pass(2)
    expect([provenDays(1, 4), failures()]).toEqual([
      [
        [0, 1],
        [1, 2],
      ],
      {},
    ])
  })

  it('retries at least daily, even with a long stamping interval', async () => {
    start([a], folder.path, 60 * DAY_MS)
    a.intercept = () => 503
    for (let day = 0; day < 15; day++) await pass(day, 1)
    expect(a.requests).toBe(15)
  })

  it('stores no stamp if a request times out, is refused or gets an invalid response', async () => {
    let earlier: Buffer = Buffer.of()
    let timeout = new AbortController()
    vi.spyOn(AbortSignal, 'timeout').mockImplementation(() => timeout.signal)
    const answers: [string, LocalAuthority['intercept']][] = [
      ['HTTP status 401', () => 401],
      ['refused with status 2', () => Buffer.from('30053003020102', 'hex')],
      ['no usable time stamp', () => Buffer.from('<html>Sign in</html>')],
      ['more than 1048576 bytes', () => Buffer.alloc(1_048_577)],
      ['too slow', () => new Promise(() => timeout.abort(new Error('too slow')))],
      [
        'its time is 2030-01-02',
        (_, genuine) => {
          setDay(1)
          earlier = genuine()
          setDay(0)
          return earlier
        },
      ],
      ['a different request', () => earlier],
    ]
    network.finalized = 2
    for (const [why, intercept] of answers) {
      a.intercept = intercept
      await stamper.pass(network, true)
      expect([healthOf(stamper).failures, folder.rounds.last()]).toEqual([[expect.stringContaining(why)], 0])
      timeout = new AbortController()
    }
  })

  it('does not store a backdated stamp', async () => {
    a.intercept = answerAt(0)
    await pass(0.5, 1)
    expect(healthOf(stamper).failures).toEqual([expect.stringContaining('its time is 2030-01-01T00:00:00')])
    expect(folder.rounds.last()).toBe(0)
  })

  it('resumes after an interruption at any file write while it stamps, renews or rehashes', async () => {
    const tsa = await ownAuthority()
    /** Restarts a step until it succeeds. The first run may write no file, and each later one a single file. */
    const stopsOf = async (step: () => Promise<void>): Promise<number> => {
      const lists = new Map([
        ['/ca.crl', tsa.list('ca')],
        ['/root.crl', tsa.list('root')],
      ])
      tsa.intercept = ({ url = '' }, genuine) => lists.get(url) ?? genuine()
      for (let stops = 0; ; stops++) {
        start([tsa])
        let allowed = Math.min(stops, 1)
        for (const shelf of [folder.segments, folder.rounds]) {
          const write = shelf.write.bind(shelf)
          shelf.write = (number: number, content: unknown) => {
            if (allowed-- > 0) return write(number, content as never)
            writeFileSync(join(shelf.path, `0000000${number}.json.gz.new`), 'half')
            throw new Error('stopped')
          }
        }
        await step()
        if (stamper.failures.size === 0 || stops > 4) return stops
        expect(healthOf(stamper).failures).toEqual(['stopped'])
      }
    }
    await pass(0, 2)
    expect(await stopsOf(() => pass(1, 3))).toBe(2)
    setDay(200)
    tsa.newCertificate(1_000)
    expect(await stopsOf(() => pass(200))).toBe(4)
    setDay(400)
    expect(await stopsOf(() => stamper.renew('rehash'))).toBe(4)
    start([tsa])
    await pass(400, 4)
    expect(provenDays(1, 2, 3, 4)).toEqual([[0], [0], [1], [400]])
    const chains = [1, 2, 3].map((it) =>
      folder.rounds.read(it).chains.map(({ hash, stamps }) => `${stamps.length} ${hash}`),
    )
    expect(chains).toEqual([['2 sha256', '1 sha512'], ['2 sha256', '1 sha512'], ['1 sha512']])
  })

  it('stamps the blocks that it read before the network failed', async () => {
    const blocks = network.blocks.bind(network)
    vi.spyOn(network, 'blocks')
      .mockImplementationOnce(blocks)
      .mockImplementationOnce(async function* () {
        yield* blocks(1, 2)
        throw new EtalonError('client/unreachable', 'away')
      })
    await pass(0, 4)
    expect(failures()).toEqual({ network: 'client/unreachable' })
    await pass(1)
    expect([provenDays(2, 3), failures()]).toEqual([[[0], [1]], {}])
  })

  it('keeps the stamps of blocks that a recovery discarded, and refuses a fork that the recovery does not explain', async () => {
    await pass(0, 5)
    const left = network.hashes.get(4) as Digest
    network.recover(2)
    await pass(1, 4)
    expect([provenDays(2, 3, 4), failures()]).toEqual([[[0], [1], [1]], {}])
    expect(log).toContain('a recovery left blocks behind')
    network.hashes.set(4, left)
    await pass(2, 5)
    expect([provenDays(4), failures(), metric('height')]).toEqual([[[0]], { network: 'timestamp/forked' }, 4])
  })

  it('does not report a fork if it reads from a replica that has missed a recovery', async () => {
    network.recover(2)
    await pass(0, 4)
    network = new SyntheticNetwork()
    await pass(1, 5)
    expect([failures(), metric('height')]).toEqual([{}, 4])
  })

  it('skips pruned blocks only if all replicas respond, and keeps warning about the skipped blocks', async () => {
    Object.assign(network, { oldest: 4, doubt: new EtalonError('client/unreachable', 'silent') })
    await pass(0, 5)
    expect([failures(), metric('height')]).toEqual([{ network: 'client/unreachable' }, 0])
    network.doubt = undefined
    await pass(0)
    start()
    network.oldest = 8
    await pass(1, 8)
    expect([provenDays(4, 8), metric('skipped_blocks')]).toEqual([[[0], [1]], 5])
    expect(healthOf(stamper)).toMatchObject({ healthy: true, warnings: [expect.stringContaining('5 blocks')] })
  })

  it('renews all earlier time stamps with one request, once the authority has a newer certificate', async () => {
    const tsa = await ownAuthority()
    await pass(0, 1)
    await pass(184, 2)
    expect(tsa.requests).toBe(2)
    await pass(186)
    expect([healthOf(stamper).failures, metric('renewal_overdue_seconds')]).toEqual([
      [expect.stringContaining('extends nothing')],
      86_400,
    ])
    tsa.newCertificate(1_000)
    await pass(187)
    await pass(400)
    expect([tsa.requests, provenDays(1, 2), failures()]).toEqual([4, [[0], [184]], {}])
  })

  it('does not mistake a fresh stamp with a short-lived certificate for a failed renewal', async () => {
    const tsa = await ownAuthority(90)
    await pass(0, 1)
    setDay(46)
    tsa.newCertificate(90)
    await pass(46, 2)
    await pass(47)
    expect([tsa.requests, stamper.counts.renewed, failures()]).toEqual([3, 1, {}])
  })

  it('falls back to another authority for a renewal, and returns to the original authority for the next one', async () => {
    await pass(0, 1)
    start([b, a])
    await pass(186)
    await stamper.renew('all')
    expect(folder.rounds.read(1).chains[0]?.stamps.map((it) => it.authority)).toEqual([a.url, b.url, a.url])
  })

  it('rejects a renewal that is older than the stamp it covers', async () => {
    await pass(1, 1)
    start([a, b])
    a.intercept = answerAt(1 - 10_000 / DAY_MS)
    await stamper.renew('all')
    expect(folder.rounds.read(1).chains[0]?.stamps.map((it) => it.authority)).toEqual([a.url, b.url])
  })

  it('postpones a renewal while the revocation list is unavailable, until the last week before expiry', async () => {
    await pass(0, 1)
    start([b, a])
    a.intercept = () => 503
    for (const day of [186, 357]) await pass(day)
    expect(failures()).toEqual({ renewal: 'timestamp/no-list' })
    await pass(359)
    expect(metric('revocation_data_missing')).toMatchObject({ renewal: 1 })
    setDay(400)
    expect([provenDays(1), failures()]).toEqual([[[0, 186]], {}])
  })

  it('warns of a missing revocation list until a new stamp has one, even across restarts and failures', async () => {
    const missing = () => metric('revocation_data_missing')
    start([a, b])
    await pass(0, 1)
    a.intercept = ({ url }, genuine) => (url === '/ca.crl' ? 503 : genuine())
    await pass(1, 2)
    expect(healthOf(stamper).warnings).toEqual([expect.stringMatching(/A TSA.*ca\.crl.*503/)])
    setDay(20)
    start([a, b])
    expect(missing()).toEqual({ renewal: 0, [a.url]: 1, [b.url]: 0 })
    a.intercept = () => 503
    await pass(20, 3)
    expect(healthOf(stamper).warnings).toEqual([expect.stringContaining('list covers the certificate of CN=A TSA')])
    start([b])
    expect(healthOf(stamper).warnings).toEqual([])
    start([a, b])
    a.intercept = undefined
    await pass(21)
    expect(missing()).toEqual({ renewal: 0, [a.url]: 0, [b.url]: 0 })
    setDay(40)
    start([a, b])
    expect(healthOf(stamper).warnings).toEqual([])
  })

  it("still reports a renewal's missing revocation data after a restart, if the second authority made the renewal", async () => {
    start([a, b])
    await pass(0, 1)
    setDay(30)
    a.intercept = () => 503
    b.intercept = (_, genuine) => {
      vi.setSystemTime(Date.now() + 1_000)
      return genuine()
    }
    await stamper.renew('all')
    start([a, b])
    await stamper.renew('due')
    expect(metric('revocation_data_missing')).toEqual({ renewal: 1, [a.url]: 0, [b.url]: 0 })
    setDay(60)
    await pass(60, 2)
    await stamper.renew('all')
    start([a, b])
    expect(metric('revocation_data_missing')).toMatchObject({ renewal: 0 })
  })

  it("renews a retired authority's stamps without reporting them as untrusted, and accepts no new stamps from that authority", async () => {
    const tsa = await ownAuthority()
    start([tsa, b])
    await pass(0, 1)
    setDay(10)
    tsa.revoke('tsa', 'cessationOfOperation')
    await pass(11, 2)
    expect(healthOf(stamper).failures).toEqual([expect.stringContaining('is revoked as of')])
    await stamper.renew('all')
    setDay(400)
    expect(provenDays(1, 2)).toEqual([[0, 0], [11]])
    expect(log.filter((it) => it.includes('not trusted'))).toEqual([])
  })

  it('stamps blocks again if the file with their time stamp is damaged, and detects when that file is restored', async () => {
    await pass(0, 1)
    await pass(1, 2)
    const restore = damage('rounds', 1)
    start()
    await pass(2, 3)
    expect([provenDays(1, 2, 3), failures()]).toEqual([[[2], [1], [2]], { folder: 'timestamp/damaged' }])
    restore()
    await pass(2)
    expect([provenDays(1), failures(), log.filter((it) => it === 'failed')]).toEqual([[[0, 2]], {}, ['failed']])
  })

  it('keeps stamping if stored block segments are damaged or missing, and stamps a damaged segment once its file is restored', async () => {
    await pass(0, 1)
    await pass(1, 2)
    await pass(2, 3)
    const restore = damage('segments', 1)
    rmSync(join(folder.segments.path, '00000003.json.gz'))
    start([a, b])
    await pass(3, 4)
    expect([provenDays(2, 3), failures()]).toEqual([
      [
        [1, 3],
        [3, 3],
      ],
      { folder: 'timestamp/damaged' },
    ])
    restore()
    await pass(4)
    expect([provenDays(1), metric('stamped_height')]).toEqual([[[0, 4]], { [a.url]: 4, [b.url]: 4 }])
  })

  it('produces no evidence record from a stored block segment that has changed since it was stamped', async () => {
    await pass(0, 2)
    const segment = folder.segments.read(1)
    folder.segments.write(1, { ...segment, blocks: segment.blocks.slice(0, 1) })
    const headers = new Map([[network.hashes.get(1) as Digest, 1]])
    const damages: string[] = []
    expect(() => attachments(folder, headers, ({ message }) => damages.push(message))).toThrow('has no time stamp')
    expect(damages).toEqual(['segment 1 is not the one that was stamped'])
  })

  it("refuses another network's folder, a folder with unrelated files, and a damaged manifest", () => {
    expect(() => new StampFolder(folder.path, genesisOf('1e5742b'))).toThrow('another network')
    expect(() => start([a], at('.'))).toThrow('is not an `etalon timestamp` data folder')
    writeFileSync(join(folder.path, 'timestamps.json'), '{')
    expect(() => start()).toThrow('cannot read')
  })
})
