import { cp, readdir, readFile, rm, truncate, writeFile } from 'node:fs/promises'
import { expect, test } from 'vitest'
import { toHex, utf8 } from '../../../src/base/bytes.ts'
import { type Database, openLedger, verifyLedger } from '../../../src/ledger/index.ts'
import {
  describeKey,
  heightKey,
  indexKey,
  KEY_SPACES,
  metaKey,
  spaceRange,
  stateKey,
} from '../../../src/ledger/keyspaces.ts'
import { openRow, sealRow } from '../../../src/ledger/level/rows.ts'
import { TAIL_BLOCKS } from '../../../src/ledger/open-ledger.ts'
import { sealHeader } from '../../../src/protocol/codec/block.ts'
import {
  appendBlocks,
  digestOf,
  genesisOf,
  inFolder,
  memoryDatabase,
  NETWORK,
  openWith,
  rawDatabase,
  sha256,
  suite,
} from '../support.ts'

/** A closed database that contains a ledger of some blocks. */
async function written(blocks = 3): Promise<Database> {
  const database = memoryDatabase()
  const ledger = await openWith({ database })
  await appendBlocks(ledger, blocks)
  await ledger.close()
  await database.open()
  return database
}

async function copyOf(database: Database): Promise<Database> {
  const copy = memoryDatabase()
  for await (const [key, value] of database.iterator()) await copy.put(key, Buffer.from(value))
  return copy
}

const problemsOf = async (database: Database) => {
  await database.open()
  return (await verifyLedger({ database }, { suite })).problems
}

/** The database of a ledger that was not closed, and so has a journal of pages. */
async function crashed(): Promise<Database> {
  const database = memoryDatabase()
  await appendBlocks(await openWith({ database }, { journalSizes: { pagesMin: 1, bytesMax: 2 ** 20 } }), 3)
  return copyOf(database)
}

/** Fetched parts of a snapshot are verified when the snapshot is adopted (snapshot.test.ts). */
const LEDGER_SPACES = KEY_SPACES.filter((space) => !['chunk', 'fetched', 'fillIndex'].includes(space))

for (const space of LEDGER_SPACES) {
  test(`the ledger detects any flipped bit in a row of the ${space} key space`, async () => {
    const database = await (space === 'journal' ? crashed() : written())
    const [[key, value] = expect.fail()] = await database.iterator({ ...spaceRange(space), reverse: true }).all()
    const { text } = describeKey(key)
    for (let at = 0; at < value.length; at++) {
      for (let bit = 0; bit < 8; bit++) {
        const flipped = Buffer.from(value)
        flipped[at] = (flipped[at] ?? 0) ^ (1 << bit)
        expect(() => openRow(key, flipped)).toThrow(text)
      }
      expect(() => openRow(key, value.subarray(0, at))).toThrow(text)
    }
    const flipped = Buffer.from(value)
    flipped[0] = (flipped[0] ?? 0) ^ 1
    await database.put(key, flipped)
    const [problem] = await problemsOf(database)
    expect(problem?.code).toBe('ledger/corrupt')
    expect(problem?.detail).toContain(text)
    expect(problem?.height).toBe(describeKey(key).height)
    // All rows except those of the state and of the index are read when the ledger opens.
    if (space === 'state' || space === 'stateHash' || space === 'index')
      expect(() => openRow(key, flipped)).toThrow('ledger is damaged')
    else if (space === 'content') expect((await openWith({ database })).damaged()).toEqual([{ from: 3, to: 3 }])
    else await expect(openWith({ database })).rejects.toMatchObject({ code: 'ledger/corrupt' })
  })

  test(`ledger verification reports a missing ${space} row, unless the row is redundant`, async () => {
    const database = await (space === 'journal' ? crashed() : written())
    const rows = await database.iterator(spaceRange(space)).all()
    expect(rows).not.toEqual([])
    for (const [key] of rows) {
      const copy = await copyOf(database)
      await copy.del(key)
      // A certificate of a lower height is not needed if a later one covers the height.
      const isSpare = space === 'certificate' && describeKey(key).height !== 3
      if (isSpare) expect(await problemsOf(copy)).toEqual([])
      else expect(await problemsOf(copy)).not.toEqual([])
    }
  })
}

test('the ledger detects a valid value that is stored under the wrong key', () => {
  for (const [one, other] of [
    [heightKey('header', 1), heightKey('header', 2)],
    [heightKey('header', 1), heightKey('content', 1)],
    [stateKey('ab'), stateKey('a')],
    [stateKey('ab'), stateKey('ac')],
    [indexKey({ first: 1, bits: 2, page: 0 }), indexKey({ first: 1, bits: 2, page: 1 })],
  ] as const) {
    for (const payload of [utf8('payload'), new Uint8Array()]) {
      const row = sealRow(one, payload)
      expect(openRow(one, row)).toEqual(Buffer.from(payload))
      expect(() => openRow(other, row)).toThrow('checksum')
    }
  }
  // No byte moves between key and value.
  expect(() => openRow(stateKey('a'), Buffer.concat([utf8('b'), sealRow(stateKey('ab'), utf8('c'))]))).toThrow(
    'checksum',
  )
})

test('the ledger identifies the damaged row in the error when a read fails', async () => {
  const database = memoryDatabase()
  const ledger = await openWith({ database })
  await appendBlocks(ledger, 2)
  const spoil = async (key: Buffer) =>
    database.put(key, Buffer.concat([(await database.get(key)) ?? expect.fail(), utf8('x')]))
  await spoil(heightKey('content', 1))
  expect(() => ledger.record(1)).toThrow('content row at height 1')
  await spoil(heightKey('content', 2))
  expect(() => ledger.receipts(2)).toThrow('content row at height 2')
  await spoil(stateKey('height/1'))
  expect(() => ledger.get('height/1')).toThrow('state row "height/1"')
  await expect(ledger.list('height/', 10)).rejects.toThrow('state row "height/1"')
  expect(() => ledger.prove('height/1')).toThrow('state row "height/1"')
  await database.del(heightKey('content', 2))
  expect(() => ledger.record(2)).toThrow('content row at height 2 is missing')
  // An old value that is valid by itself.
  const key = stateKey('height/2')
  await database.put(key, sealRow(key, utf8('old')))
  expect(() => ledger.prove('height/2')).toThrow('height/2')
  await ledger.close()
})

test('a replaced block header is detected by verification both far below and near the tip, and at startup only near the tip', async () => {
  const blocks = TAIL_BLOCKS + 8
  for (const height of [5, blocks - 2]) {
    const database = await written(blocks)
    const key = heightKey('header', height)
    const ledger = await openWith({ database: await copyOf(database) })
    const { header } = ledger.header(height) ?? expect.fail()
    await ledger.close()
    const planted = sealHeader(sha256, { ...header, receiptRoot: digestOf('forged') })
    await database.put(key, sealRow(key, planted.bytes))
    const problems = await problemsOf(database)
    const found = problems.map(({ code, height }) => [code, height])
    expect(found).toContainEqual(['ledger/wrong-receipts', height])
    expect(found).toContainEqual(['ledger/wrong-certificate', height])
    expect(found).toContainEqual(['ledger/broken-link', height + 1])
    const opened = openWith({ database })
    if (height === 5) await (await opened).close()
    else await expect(opened).rejects.toMatchObject({ code: 'ledger/corrupt' })
  }
})

test('verification detects a state row that has a valid checksum but does not match the state root', async () => {
  for (const [key, value] of [
    ['height/2', 'other'],
    ['planted', 'new'],
  ] as const) {
    const database = await written()
    await database.put(stateKey(key), sealRow(stateKey(key), utf8(value)))
    const codes = new Set((await problemsOf(database)).map(({ code }) => code))
    expect(codes).toEqual(new Set(['ledger/wrong-state']))
  }
})

test('verification detects wrong, missing and extra index entries and pages', async () => {
  const database = await written()
  const [[key, value] = expect.fail()] = await database.iterator(spaceRange('index')).all()
  const page = openRow(key, value)
  const problemsWith = async (changed: Buffer, at = key) => {
    const copy = await copyOf(database)
    await copy.put(at, sealRow(at, changed))
    return (await problemsOf(copy)).map(({ code }) => code)
  }
  expect(await problemsWith(page)).toEqual([])
  const spare = Buffer.alloc(40, 1)
  expect(await problemsWith(Buffer.concat([page, spare]))).toEqual(['ledger/wrong-index'])
  expect(await problemsWith(page.subarray(40))).toContain('ledger/wrong-index')
  const moved = Buffer.from(page)
  moved.writeUInt8(7, 39)
  expect(await problemsWith(moved)).toEqual(['ledger/wrong-index'])
  expect(await problemsWith(page, indexKey({ first: 2, bits: 1, page: 0 }))).toEqual(['ledger/wrong-index'])
})

test('verification reports the problems found by its certificate and body callbacks, and does not stop at the first one', async () => {
  const database = await written()
  const { problems } = await verifyLedger(
    { database },
    {
      suite,
      checkCertificate: (_, { header }) => (header.height === 2 ? 'no quorum' : undefined),
      checkBody: ({ sealed }) => (sealed.header.height === 3 ? 'another root' : undefined),
    },
  )
  expect(problems).toEqual([
    { code: 'ledger/wrong-certificate', height: 2, detail: 'no quorum' },
    { code: 'ledger/wrong-body', height: 3, detail: 'another root' },
  ])
})

test('verification reports a problem if the database is not a ledger', async () => {
  const database = memoryDatabase()
  await database.put(Buffer.from('?'), Buffer.from('?'))
  expect(await problemsOf(database)).not.toEqual([])
})

test('the ledger refuses to open if its tip row has a lower height and a wrong hash', async () => {
  const database = await written()
  const key = metaKey('tip')
  const tip = Buffer.alloc(40)
  tip.writeUInt32BE(2, 4)
  tip.write(toHex(sha256(utf8('any'))), 8, 'hex')
  await database.put(key, sealRow(key, tip))
  await expect(openWith({ database })).rejects.toMatchObject({ code: 'ledger/corrupt' })
})

test('the ledger refuses a folder of another network or genesis, and the folder stays usable', () =>
  inFolder(async (path) => {
    await (await openWith({ path })).close()
    const other = openLedger({ path, networkId: '22'.repeat(32), genesis: genesisOf([]), suite })
    await expect(other).rejects.toMatchObject({
      code: 'ledger/other-network',
      remedy: expect.stringContaining('folder'),
    })
    const same = openLedger({ path, networkId: NETWORK, genesis: genesisOf([]), suite })
    await expect(same).rejects.toMatchObject({ code: 'ledger/other-genesis' })
    await (await openWith({ path })).close()
  }))

test('the ledger keeps every acknowledged block, and no partial block, if the process is killed during or after a write', () =>
  inFolder(async (folder) => {
    const path = `${folder}/ledger`
    const ledger = await openWith({ path })
    for (let round = 0; round < 8; round++) {
      const appending = appendBlocks(ledger, 1, { transactions: 200 })
      // The current files are those that a killed process would leave.
      for (const moment of ['writing', 'written']) {
        if (moment === 'written') await appending
        const acknowledged = ledger.tip().header.height
        const left = `${folder}/${moment}-${round}`
        await cp(path, left, { recursive: true })
        const again = await openWith({ path: left })
        expect(again.tip().header.height - acknowledged).toBeOneOf(moment === 'written' ? [0] : [0, 1])
        const { height } = again.tip().header
        expect(again.get(`height/${height}`)).toEqual(height === 0 ? undefined : Buffer.from(`${height}`))
        await again.close()
        expect((await verifyLedger({ path: left }, { suite })).problems).toEqual([])
      }
    }
    await ledger.close()
  }))

test('the ledger refuses to open a folder that is already open', () =>
  inFolder(async (path) => {
    const ledger = await openWith({ path })
    await expect(openWith({ path })).rejects.toMatchObject({ code: 'ledger/locked', remedy: expect.any(String) })
    await expect(verifyLedger({ path }, { suite })).rejects.toMatchObject({ code: 'ledger/locked' })
    await appendBlocks(ledger, 1)
    await ledger.close()
  }))

test.each([
  [99, 'ledger/format', 'by a newer release', 'Upgrade etalon.'],
  [4, 'ledger/format', 'never released', 'Start with an empty data folder and catch up from peers.'],
  [3, 'ledger/format', 'never released', 'Start with an empty data folder and catch up from peers.'],
  [2, 'release/old-protocol', 'signed under another protocol', '`etalon export --config FILE'],
  [1, 'ledger/format', 'never released', 'Start with an empty data folder and catch up from peers.'],
])('the ledger refuses to open a database in format %i', async (version, code, message, remedy) => {
  const database = await written()
  const key = metaKey('format')
  const format = Buffer.alloc(36)
  format.writeUInt32BE(version, 0)
  await database.put(key, sealRow(key, format))
  const rows = await database.iterator().all()
  await expect(openWith({ database })).rejects.toMatchObject({
    code,
    message: expect.stringContaining(message),
    remedy: expect.stringContaining(remedy),
  })
  await database.open()
  expect(await database.iterator().all()).toEqual(rows)
  expect(await problemsOf(database)).toMatchObject([{ detail: expect.stringContaining(`format ${version}`) }])
})

test('the ledger reports corruption instead of starting empty if its LevelDB files are gone', () =>
  inFolder(async (path) => {
    const ledger = await openWith({ path })
    await appendBlocks(ledger, 2)
    await ledger.close()
    for (const file of await readdir(path)) if (file !== 'NETWORK') await rm(`${path}/${file}`, { recursive: true })
    await expect(openWith({ path })).rejects.toMatchObject({ code: 'ledger/corrupt' })
  }))

test("the ledger rejects a folder whose NETWORK file is damaged or has another network's id, and recreates a missing one", () =>
  inFolder(async (path) => {
    await (await openWith({ path })).close()
    for (const [text, code] of [
      ['', 'ledger/corrupt'],
      [`${NETWORK.slice(1)}\n`, 'ledger/corrupt'],
      [`${'22'.repeat(32)}\n`, 'ledger/other-network'],
    ] as const) {
      await writeFile(`${path}/NETWORK`, text)
      await expect(openWith({ path })).rejects.toMatchObject({ code, remedy: expect.any(String) })
    }
    await rm(`${path}/NETWORK`)
    await (await openWith({ path })).close()
    expect(await readFile(`${path}/NETWORK`, 'utf8')).toBe(`${NETWORK}\n`)
  }))

test('the ledger reports an error with a remedy when LevelDB cannot read the folder', () =>
  inFolder(async (path) => {
    await (await openWith({ path })).close()
    await writeFile(`${path}/CURRENT`, 'nothing')
    await expect(openWith({ path })).rejects.toMatchObject({ code: 'ledger/corrupt', remedy: expect.any(String) })
    await expect(openWith({ path: `${path}/CURRENT/x` })).rejects.toMatchObject({ code: 'ledger/unavailable' })
  }))

test('the ledger reports an error with a remedy when a LevelDB table is truncated', () =>
  inFolder(async (path) => {
    const ledger = await openWith({ path })
    await appendBlocks(ledger, 3)
    await ledger.close()
    // LevelDB moves its log to a table when it opens the folder again.
    await (await openWith({ path })).close()
    const tables = (await readdir(path)).filter((name) => name.endsWith('.ldb'))
    expect(tables).not.toEqual([])
    for (const name of tables) await truncate(`${path}/${name}`, 100)
    await expect(verifyLedger({ path }, { suite })).rejects.toMatchObject({ code: 'ledger/corrupt' })
    await expect(openWith({ path })).rejects.toMatchObject({ code: 'ledger/corrupt', remedy: expect.any(String) })
  }))

test('verification detects a row without a checksum in a ledger on disk', () =>
  inFolder(async (path) => {
    await (await openWith({ path })).close()
    const raw = rawDatabase(path)
    await raw.put(heightKey('content', 7), Buffer.from('without a checksum'))
    await raw.close()
    const { problems } = await verifyLedger({ path }, { suite })
    expect(problems).toEqual([expect.objectContaining({ code: 'ledger/corrupt', height: 7 })])
  }))

test('the ledger stops writing after a failed write, but can still read its tip', async () => {
  const database = memoryDatabase()
  const ledger = await openWith({ database })
  await appendBlocks(ledger, 1)
  const batch = database.batch.bind(database)
  Object.assign(database, {
    batch: () =>
      Object.assign(batch(), {
        write: async () => {
          throw new Error('EIO')
        },
      }),
  })
  await expect(appendBlocks(ledger, 1)).rejects.toMatchObject({ code: 'ledger/write-failed' })
  expect(ledger.tip().header.height).toBe(1)
  expect(ledger.get('height/1')).toEqual(Buffer.from('1'))
  expect(ledger.prove('height/2').value).toBeUndefined()
  expect(() => ledger.stage([])).toThrow('could not be written')
  await ledger.close()
})
