import { once } from 'node:events'
import { appendFileSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { get, request } from 'node:http'
import { join } from 'node:path'
import { p256 } from '@noble/curves/nist.js'
import { describe, expect, it } from 'vitest'
import { DELIVERY_BYTES_MAX, Inbox } from '../../../../src/apps/gateway/inbox.ts'
import { openStore } from '../../../../src/apps/gateway/store/open-store.ts'
import { recordStatement, rotationStatement } from '../../../../src/metrology/rules/pki/statements.ts'
import { jwsOf, newKey, testKey } from '../../../contracts/pki-support.ts'
import { eventually } from '../../../support/eventually.ts'
import { alfenRecord } from '../../../support/meter-records.ts'
import { at, MODES, newMeter, outcomes, reading, World } from '../support.ts'

const world = new World()

/** The same record with the other signature that anyone can compute from an ECDSA signature. */
function withOtherSignature(record: string): string {
  const seal = JSON.parse(record.slice(record.lastIndexOf('|') + 1)) as { SD: string }
  const { r, s } = p256.Signature.fromBytes(Buffer.from(seal.SD, 'base64'), 'der')
  const other = new p256.Signature(r, p256.Point.Fn.ORDER - s).toBytes('der')
  return record.replace(seal.SD, Buffer.from(other).toString('base64'))
}

it('a gateway closes its archive on a network that has no blocks yet', async () => {
  expect(await world.client().height()).toBe(0)
  const gateway = await world.start()
  expect(await gateway.close()).toMatchObject({ archive: 1, records: 0 })
})

describe.each(MODES)('a gateway in %s mode', (mode) => {
  it('anchors a record once, even if it is resent in XML or with an equivalent ECDSA signature, and serves proofs that verify offline', async () => {
    const [one, two] = await Promise.all([world.enrol(), world.enrol()])
    const anchored = await world.counting()
    const options = { mode, data: world.newFolder(), batchSize: 3 }
    const gateway = await world.start(options)
    const first = reading(one, 1)
    const records = [reading(one, 3), first, reading(two, 1), reading(one, 2), first]
    const answers = await gateway.deliver(records.join('\r\n'))
    expect(outcomes(answers)).toEqual(['accepted', 'accepted', 'accepted', 'accepted', 'duplicate'])
    await gateway.drained()
    await gateway.stop()

    const again = await world.start(options)
    const { id } = answers[1] as { id: string }
    const xml = `<values><value><signedData>${Buffer.from(first).toString('base64')}</signedData></value></values>`
    const copies = await Promise.all([withOtherSignature(first), xml].map((body) => again.deliver(body)))
    expect(copies.flat()).toEqual([
      { outcome: 'duplicate', id },
      { outcome: 'duplicate', id },
    ])
    expect(await again.json(`/v1/records/${id}`)).toMatchObject({ counter: 1, record: { message: first } })
    const kind = mode === 'batch' ? 'fleet-record' : 'receipt'
    for (const path of [`/v1/records/${id}`, at(one.instrument, 2), at(one.instrument, 3), at(two.instrument, 1)]) {
      expect(await world.verify(await again.proof(path))).toMatchObject({ kind, valid: true })
    }
    expect([await anchored(), await again.aside()]).toEqual([4, []])
  })

  it('anchors a record only once if the response is lost and the gateway restarts', async () => {
    const meter = await world.enrol()
    const anchored = await world.counting()
    let isCut = false
    const client = world.client(undefined, {
      async fetch(url, init) {
        const response = isCut ? undefined : await fetch(url, init)
        isCut ||= url.endsWith('/v1/transactions')
        return isCut || response === undefined ? Promise.reject(new Error('cut')) : response
      },
    })
    const options = { mode, data: world.newFolder() }
    const gateway = await world.start(options, client)
    await gateway.deliver(reading(meter, 1))
    await eventually(async () => isCut && (await fetch(`${gateway.url}/v1/health`)).status === 503, 'the failure')
    expect(await gateway.json(`${at(meter.instrument, 1)}/proof`)).toMatchObject({ code: 'gateway/not-anchored' })
    await gateway.stop()
    const again = await world.start(options)
    expect(await world.verify(await again.proof(at(meter.instrument, 1)))).toMatchObject({ valid: true })
    expect([await anchored(), await again.aside()]).toEqual([1, []])
  })

  it('signs a new transaction if the first expired while the replicas were offline', async () => {
    const meter = await world.enrol()
    const anchored = await world.counting()
    let validUntilMs: number | undefined
    const client = world.client(undefined, {
      fetch: (url, init) => (Date.now() <= (validUntilMs ?? 0) ? Promise.reject(new Error('away')) : fetch(url, init)),
    })
    const encode = client.encode.bind(client)
    client.encode = async (contract, method, args) => {
      if (validUntilMs !== undefined) return encode(contract, method, args)
      const transaction = await encode(contract, method, args, 100)
      validUntilMs = transaction.validUntilMs
      return transaction
    }
    const gateway = await world.start({ mode }, client)
    await gateway.deliver(reading(meter, 1))
    const proof = await gateway.proof(at(meter.instrument, 1))
    expect([(await world.verify(proof)).valid, await anchored()]).toEqual([true, 1])
  })

  it('deletes records that are older than --keep, and quarantines them if they arrive again', async () => {
    const meter = await world.enrol()
    const anchored = await world.counting()
    const data = world.newFolder()
    const trimming = await world.start({ mode, data, keepMs: 1 })
    await trimming.deliver(`${reading(meter, 1)}\n${reading(meter, 2)}\nOCMF|broken`)
    const isGone = async (): Promise<boolean> =>
      (await fetch(`${trimming.url}${at(meter.instrument, 2)}/proof`)).status === 404
    await trimming.drained()
    await eventually(async () => {
      await world.block()
      return (await isGone()) && (await trimming.aside()).length === 0
    }, 'the trim')
    await trimming.stop()
    const gateway = await world.start({ mode, data })
    const again = await gateway.deliver(`${reading(meter, 2)}\n${reading(meter, 3)}`)
    expect(outcomes(again)).toEqual(['gateway/too-old', 'accepted'])
    await gateway.drained()
    expect(await anchored()).toBe(3)
    // A counter can jump or begin again.
    expect(outcomes(await gateway.deliver(reading(meter, 1, Date.now())))).toEqual(['accepted'])
  })

  it('recognizes a duplicate of a record with an implausible timestamp, even after --keep has deleted the original', async () => {
    const record = reading(await world.enrol(), 1, 0)
    const data = world.newFolder()
    const closing = await world.startArchive({ mode, data })
    expect(outcomes(await closing.deliver(record))).toEqual(['accepted'])
    await closing.drained()
    await closing.close()
    await closing.stop()
    const gateway = await world.start({ mode, data, keepMs: 1 })
    await eventually(async () => {
      await world.block()
      return (await gateway.metric('deleted_total{kind="record"}')) === 1
    }, 'the trim')
    expect(outcomes(await gateway.deliver(record))).toEqual(['duplicate'])
  })
})

describe('a gateway that batches records', () => {
  it('anchors the current batch if the next delivery would make it exceed the configured batch size', async () => {
    const meter = await world.enrol()
    const gateway = await world.start({ batchSize: 3, waitMs: 3_600_000 })
    for (const first of [1, 3]) await gateway.deliver(`${reading(meter, first)}\n${reading(meter, first + 1)}`)
    expect(await world.verify(await gateway.proof(at(meter.instrument, 1)))).toMatchObject({ valid: true, count: 2 })
  })

  it('does not re-anchor a record without a counter, even after --keep has deleted the original', async () => {
    const { instrument, key } = await world.enrol()
    const gateway = await world.start({ keepMs: 1 })
    const record = jwsOf('ES256', key, JSON.stringify({ sub: instrument }))
    await gateway.deliver(record)
    await eventually(async () => {
      await world.block()
      return (await gateway.metric('deleted_total{kind="record"}')) === 1
    }, 'the trim')
    expect(outcomes(await gateway.deliver(record))).toEqual(['duplicate'])
  })
})

describe("a record's instrument", () => {
  it('is found even if the replicas have pruned the block that registered it', async () => {
    const data = world.newFolder()
    const before = await world.start({ data })
    await before.healthy()
    await before.stop()
    const meter = await world.enrol()
    const pruned = `/v1/blocks/${(await world.client().height()) - 1}/`
    const client = world.client(undefined, {
      fetch: async (url, init) =>
        url.includes(pruned) ? Response.json({ code: 'block/pruned' }, { status: 410 }) : fetch(url, init),
    })
    const gateway = await world.start({ data }, client)
    if (!world.inFolders) expect(await gateway.warning('blocks-skipped')).toContain('not compared')
    expect(await gateway.deliver(reading(meter, 1))).toMatchObject([{ outcome: 'accepted' }])
  })

  it('is found by serial number, public key, JWS subject or id, and the signature decides between instruments with the same serial number', async () => {
    const alfen = newMeter({ key: testKey('secp192r1', 1) })
    const [one, twin, plain] = [newMeter({ serial: 'same' }), newMeter({ serial: 'same' }), newMeter()]
    await Promise.all([alfen, one, twin, plain].map((meter) => world.enrol(meter)))
    const gateway = await world.start()
    const { instrument, key } = plain
    const own = {
      format: 'etalon-1',
      message: '1',
      counter: 1,
      signature: key.sign(recordStatement(instrument, 1, '1')),
    }
    const answers = await Promise.all([
      gateway.deliver(reading(one, 1)),
      gateway.deliver(reading(twin, 1)),
      gateway.deliver(alfenRecord(alfen.key)),
      gateway.deliver(jwsOf('ES256', key, JSON.stringify({ sub: instrument }))),
      gateway.deliver(JSON.stringify(own), `/v1/instruments/${instrument}/records`),
      gateway.deliver(
        JSON.stringify({ format: 'fabpki', message: '2', counter: 1, signature: key.sign('2'), instrument }),
      ),
    ])
    const ids = answers.flat().map((it) => (it as { id: string }).id)
    expect(ids.map((id) => id.split('~')[0])).toEqual(
      [one, twin, alfen, plain, plain, plain].map((it) => it.instrument),
    )
    for (const id of ids) expect((await world.verify(await gateway.proof(`/v1/records/${id}`))).valid, id).toBe(true)
    expect(await gateway.json(`${at(instrument, 1)}/proof`)).toMatchObject({ code: 'gateway/ambiguous' })
  })

  it('may be enrolled after the record has arrived', async () => {
    const gateway = await world.start({ mode: 'single' })
    const meter = newMeter()
    expect(outcomes(await gateway.deliver(reading(meter, 1)))).toEqual(['gateway/unknown-instrument'])
    await world.propose(meter)
    await eventually(async () => (await gateway.aside())[0]?.code === 'gateway/not-entitled', 'the retry')
    await world.endorse(meter)
    await gateway.deliver(reading(meter, 2))
    await gateway.drained()
    for (const counter of [1, 2]) await gateway.proof(at(meter.instrument, counter))
    expect(await gateway.aside()).toEqual([])
  })

  it('can no longer use a key that was retired or revoked before the record arrived', async () => {
    const meter = await world.enrol()
    const { instrument } = meter
    const gateway = await world.start()
    await gateway.deliver(reading(meter, 1))
    const rotated = newMeter({ instrument, serial: meter.serial })
    const coSignature = meter.key.sign(rotationStatement(instrument, rotated.key.key))
    await world.call('rotate', { instrument, ...newKey(instrument, rotated.key, 'maker'), coSignature }, 2)
    const laterMs = Date.now() + 10_000
    const both = await gateway.deliver(`${reading(rotated, 1, laterMs)}\n${reading(meter, 2, laterMs)}`)
    expect(both).toMatchObject([{ outcome: 'accepted' }, { detail: expect.stringContaining('retired') }])
    for (const key of [1, 2]) {
      expect(await gateway.json(`${at(instrument, 1)}?key=${key}`)).toMatchObject({ records: [{ key }] })
    }
    await world.call('revoke', { instrument, reason: 'stolen', invalidSinceMs: 0 })
    expect(await gateway.deliver(reading(rotated, 2, laterMs))).toMatchObject([
      { detail: expect.stringContaining('revoked') },
    ])
  })

  it('is found in a paginated instrument list, whether it was registered before or after the gateway started', async () => {
    const following = await world.start()
    await following.deliver('the directory is current')
    const { key } = newMeter()
    const many = Array.from({ length: 130 }, (_, i) => ({ instrument: `many-${i}`, serial: `MANY${i}`, key }))
    const long = { type: 'x'.repeat(64), seals: Array.from('12345678', (digit) => digit.repeat(32)) }
    await Promise.all(many.map((meter) => world.propose(meter, long)))
    const listing = await world.start()
    for (const gateway of [following, listing]) {
      const answers = await gateway.deliver(reading({ instrument: '', serial: 'MANY99', key }, 1))
      expect(outcomes(answers)).toEqual(['gateway/not-entitled'])
    }
    const [followed, listed] = await Promise.all([following, listing].map((it) => it.json('/v1/health')))
    expect(listed?.instruments).toBeGreaterThanOrEqual(many.length)
    expect(followed?.instruments).toBe(listed?.instruments)
  })
})

describe('a quarantined record', () => {
  it('is listed once with its reason, and can be retried or discarded', async () => {
    const [meter, foreign] = await Promise.all([world.enrol(), world.enrol(newMeter(), { operator: 'maker' })])
    const options = { mode: 'single', data: world.newFolder() } as const
    const gateway = await world.start(options)
    await gateway.deliver(reading(meter, 5))
    await gateway.drained()
    const forged = reading(meter, 6).replace('"RV":6', '"RV":7')
    const unsigned = { format: 'fabpki', message: '2', counter: 1, signature: foreign.key.sign('2') }
    for (const body of [
      forged,
      'hello',
      forged,
      JSON.stringify({ ...unsigned, instrument: foreign.instrument }),
      reading(meter, 4),
    ]) {
      await gateway.deliver(body)
    }
    await gateway.drained()
    const codes = ['records/bad-signature', 'gateway/unreadable', 'pki/not-operator', 'pki/counter-replayed']
    expect((await gateway.aside()).map(({ code }) => code)).toEqual(codes)
    expect(await gateway.json('/v1/aside/1')).toMatchObject({ text: forged, source: 'http 127.0.0.1' })
    const metrics = await (await fetch(`${gateway.url}/metrics`)).text()
    expect(metrics).toContain('etalon_gateway_set_aside_total{code="records/bad-signature"} 2\n')
    expect(metrics).toContain('etalon_gateway_records_total{outcome="anchored"} 1\n')
    expect(await gateway.json('/v1/aside?cod=x', 'DELETE')).toMatchObject({ code: 'gateway/invalid-request' })
    expect(await gateway.json('/v1/aside?code=gateway/unreadable', 'DELETE')).toEqual({ count: 1 })
    await gateway.stop()

    const batching = await world.start({ ...options, mode: 'batch' })
    expect(await batching.json('/v1/aside/retry', 'POST')).toEqual({ count: 3 })
    await batching.proof(at(meter.instrument, 4))
    expect((await batching.aside()).map(({ code }) => code)).toEqual(['records/bad-signature', 'pki/not-operator'])
  })

  it('does not block other records', async () => {
    const { instrument, key } = await world.enrol()
    const gateway = await world.start()
    const good = { instrument, format: 'fabpki', message: '2', counter: 1, signature: key.sign('2') }
    const wrapped = { ...good, counter: 2, signature: good.signature.replace(/^.{64}/, '$&\n') }
    const deep = `[${JSON.stringify(good)},${'['.repeat(100_000)}${']'.repeat(100_000)}]`
    const lines = ['# export', JSON.stringify(wrapped), JSON.stringify(good)].join('\n')
    const answers = await Promise.all([deep, lines].map((body) => gateway.deliver(body)))
    const unreadable = 'gateway/unreadable'
    expect(answers.map(outcomes)).toEqual([[unreadable], [unreadable, unreadable, 'accepted']])
  })

  it('loses its content if that has too many control characters to store', async () => {
    const gateway = await world.start()
    const detail = 'it has more than 524288 control characters'
    expect(await gateway.deliver('\x02'.repeat(524_289))).toMatchObject([{ code: 'gateway/unreadable', detail }])
    expect(await gateway.json('/v1/aside/1')).toMatchObject({ text: '' })
  })

  it('appears in a paginated list with 100 entries per page', async () => {
    const gateway = await world.start()
    await gateway.deliver(Array.from({ length: 120 }, (_, i) => `OCMF|${i}`).join('\n'))
    const { entries, after } = await gateway.json<{ entries: unknown[]; after: number }>('/v1/aside')
    expect([entries.length, (await gateway.aside(`?after=${after}`)).length]).toEqual([100, 20])
  })
})

describe('the input folder watcher', () => {
  it('reads each record once, even if a file is written with a pause in the middle of a record', async () => {
    const meter = await world.enrol()
    const anchored = await world.counting()
    const path = world.newFolder()
    const gateway = await world.start({ folder: { path, settledMs: 20 } })
    const [first, second] = [reading(meter, 1), reading(meter, 2)]
    writeFileSync(join(path, 'later.part'), reading(meter, 3))
    writeFileSync(
      Buffer.concat([Buffer.from(`${path}/`), Buffer.from('zähler', 'latin1')]),
      `\ufeff${first}`,
      'utf16le',
    )
    writeFileSync(join(path, 'slow.txt'), `${first}\n${second.slice(0, 80)}`)
    await eventually(
      async () => (await gateway.aside()).length === 1 && readdirSync(join(path, 'taken')).length === 2,
      'the cut record',
    )
    const [slow = ''] = readdirSync(join(path, 'taken')).filter((name) => name.endsWith('_slow.txt'))
    appendFileSync(join(path, 'taken', slow), second.slice(80))
    await gateway.proof(at(meter.instrument, 2))
    expect(await anchored()).toBe(2)
    renameSync(join(path, 'later.part'), join(path, 'later.ocmf'))
    await gateway.proof(at(meter.instrument, 3))
    expect(await anchored()).toBe(3)
  })

  it('moves a file that is too large to done/, and reports why it was not read', async () => {
    const path = world.newFolder()
    mkdirSync(path)
    writeFileSync(join(path, 'large'), Buffer.alloc(DELIVERY_BYTES_MAX + 1))
    const gateway = await world.start({ folder: { path, settledMs: 20, watchedMs: 0 } })
    await eventually(
      async () => (await gateway.aside()).length === 1 && readdirSync(join(path, 'done')).length === 1,
      'the move',
    )
    expect(await gateway.aside()).toMatchObject([
      { source: 'file large', detail: expect.stringContaining('4194305 bytes') },
    ])
  })
})

describe('a full gateway', () => {
  it('gives low disk space as the reason if only 1 MB is free', async () => {
    const { store } = await openStore(world.newFolder(), 'aa')
    const why = await new Inbox(store, { freeBytes: async () => 1_000_000 }, 10).whyFull()
    await store.close()
    expect(why).toBe('the disk has only 1000000 bytes free')
  })

  it('refuses requests and leaves input files in place until the replicas are reachable again', async () => {
    const meter = await world.enrol()
    let isAway = true
    const client = world.client(undefined, {
      fetch: (url, init) => (isAway ? Promise.reject(new Error('away')) : fetch(url, init)),
    })
    const path = world.newFolder()
    const gateway = await world.start({ backlogMax: 1, folder: { path, settledMs: 20 } }, client)
    expect((await gateway.send(reading(meter, 1), '/v1/records?wait=false')).status).toBe(202)
    writeFileSync(join(path, 'waiting'), reading(meter, 2))
    const refused = await gateway.send(reading(meter, 3))
    expect([refused.status, refused.headers.get('retry-after')]).toEqual([503, '2'])
    const isReported = async (): Promise<boolean> =>
      /client\/unreachable.*backlog is full/.test(JSON.stringify(await gateway.json('/v1/health')))
    await eventually(isReported, 'both problems')
    expect(readdirSync(path)).toContain('waiting')
    isAway = false
    for (const counter of [1, 2]) await gateway.proof(at(meter.instrument, counter))
    expect(await gateway.json(at(meter.instrument, 3))).toEqual({ records: [] })
  })
})

describe('the HTTP server', () => {
  it('restricts the sender token to deliveries', async () => {
    const tokens = { operator: world.tokenFile('all'), sender: world.tokenFile('some') }
    const { url } = await world.start({ http: { host: '127.0.0.1', port: 0, tokens } })
    const statuses = (path: string, init: RequestInit = {}) =>
      Promise.all(
        ['', 'some', 'all'].map(
          async (token) => (await fetch(url + path, { ...init, headers: { authorization: `Bearer ${token}` } })).status,
        ),
      )
    expect(await statuses('/v1/records?wait=false', { method: 'POST', body: 'x' })).toEqual([401, 202, 202])
    expect(await statuses('/v1/aside/retry', { method: 'POST' })).toEqual([401, 401, 200])
    expect(await statuses('/metrics')).toEqual([401, 401, 200])
    expect(await statuses('/v1/health')).not.toContain(401)
  })

  it('follows its token files, also during an upload, and stays closed if they are emptied', async () => {
    const tokens = { operator: world.tokenFile('all'), sender: world.tokenFile('old') }
    const gateway = await world.start({ http: { host: '127.0.0.1', port: 0, tokens } })
    const url = `${gateway.url}/v1/records?wait=false`
    const as = (token: string) => ({ method: 'POST', headers: { authorization: `Bearer ${token}` } })
    const statusOf = async (token: string) => (await fetch(url, { ...as(token), body: 'x' })).status
    const upload = request(url, { ...as('old'), headers: { ...as('old').headers, expect: '100-continue' } })
    upload.flushHeaders()
    await once(upload, 'continue')
    writeFileSync(tokens.sender.path, 'new\n')
    await eventually(async () => (await statusOf('new')) === 202, 'the new token')
    const [response] = await once(upload.end('x'), 'response')
    expect([response.resume().statusCode, await statusOf('old')]).toEqual([401, 401])
    writeFileSync(tokens.operator.path, '')
    await eventually(async () => 'token-file' in (await gateway.health()).warnings, 'the warning')
    expect([await statusOf('all'), (await fetch(`${gateway.url}/v1/aside`)).status]).toEqual([401, 401])
  })

  it('rejects requests from web pages if no token is configured, and limits body sizes', async () => {
    const gateway = await world.start()
    const statusWith = (headers: Record<string, string>) =>
      new Promise((resolve) => get(`${gateway.url}/v1/aside`, { headers }, (it) => resolve(it.resume().statusCode)))
    const all = [{ host: 'localhost' }, { host: 'page.example' }, { origin: 'http://page.example' }]
    expect(await Promise.all(all.map(statusWith))).toEqual([200, 401, 401])
    expect((await gateway.send('')).status).toBe(400)
    const headers = { 'content-length': DELIVERY_BYTES_MAX + 1, 'content-type': 'text/plain' }
    const large = await new Promise((resolve) => {
      const request = get(`${gateway.url}/v1/records`, { method: 'POST', headers }, (it) =>
        resolve(it.resume().statusCode),
      )
      request.on('error', () => undefined)
    })
    expect(large).toBe(413)
  })
})

describe('the data folder', () => {
  it('is tied to one network, is locked by one process, and cannot be opened if files are missing', async () => {
    const folder = world.newFolder()
    const { store, id } = await openStore(folder, 'aa')
    await expect(openStore(folder, 'aa')).rejects.toThrow('another process is using')
    await store.update(() => undefined)
    await store.close()
    await expect(openStore(folder, 'bb')).rejects.toMatchObject({ code: 'gateway/other-network' })
    const again = await openStore(folder, 'aa')
    await again.store.close()
    expect(again.id).toBe(id)
    const path = join(folder, 'gateway.json')
    const marker = readFileSync(path)
    rmSync(path)
    await expect(openStore(folder, 'bb')).rejects.toThrow('gateway.json is missing')
    writeFileSync(path, marker)
    rmSync(join(folder, 'store'), { recursive: true })
    await expect(openStore(folder, 'aa')).rejects.toMatchObject({ code: 'gateway/store-failed' })
  })
})
