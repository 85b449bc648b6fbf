import { randomUUID } from 'node:crypto'
import { type Counts, initialCounts } from '../counts.ts'
import { addDamage, checkRecords, type DamagedRows, damageText } from '../damage.ts'
import type { Transaction, Value } from '../engine.ts'
import { KEYS, within } from '../keys.ts'
import { movedError, openStore } from '../open-store.ts'
import { type Address, Database } from './database.ts'
import { countsIn } from './engine.ts'
import { CURRENT, type Header, refused, TABLES, usedAlready } from './schema.ts'
import { Statements } from './statements.ts'

/** Copies an archive between a folder and PostgreSQL. Both have the same rows, so all proofs stay the same. */

const KEYS_AT_ONCE = 4_096
/**
 * Number of rows read at once if some of them may be large, that is, if their keys do not match `SMALL`. Such a row can
 * be as large as a whole delivery.
 */
const LARGE_ROWS_AT_ONCE = 32
const SMALL = /^(?:record|turn|noted|seen|floor|instrument|name|run-index|finding)\//
const WRITE_BYTES = 4 * 1024 * 1024

/**
 * Yields all rows except the counts, in chunks. A chunk ends once it reaches `WRITE_BYTES`, or at the end of a page of
 * keys.
 */
async function* rowsOf(source: Pick<Transaction, 'keys' | 'getMany'>): AsyncGenerator<ReadonlyMap<string, Value>> {
  let gt: string | undefined = ''
  while (gt !== undefined) {
    const listed = await source.keys({ ...within(''), gt }, KEYS_AT_ONCE)
    gt = listed[KEYS_AT_ONCE - 1]
    const left = listed.filter((key) => key !== KEYS.counts)
    const step = left.every((key) => SMALL.test(key)) ? KEYS_AT_ONCE : LARGE_ROWS_AT_ONCE
    while (left.length > 0) {
      const rows = new Map<string, Value>()
      let bytes = 0
      while (left.length > 0 && bytes < WRITE_BYTES) {
        const keys = left.splice(0, step)
        for (const [index, value = ''] of (await source.getMany(keys)).entries()) {
          rows.set(keys[index] as string, value)
          bytes += value.length
        }
      }
      yield rows
    }
  }
}

const unshared = (counts: Counts): Counts => ({ ...counts, sharing: initialCounts().sharing })

export interface Moved {
  readonly rows: number
  readonly closings: number
  /** The client id of the folder's broker session, if it had one. */
  readonly mqttClientId: string | null
  /** Describes the damage that was found in the folder, if any. */
  readonly damage?: string
}

/**
 * Moves a stopped gateway's archive into a database. Gateways reject the database until the move is complete, and
 * reject the folder afterwards, so the two are never in use at the same time. An interrupted move starts over.
 * @throws EtalonError `gateway/store-failed`, and the errors of `openStore` and `Database.transaction`
 */
export async function moveToDatabase(
  path: string,
  address: Address,
  onProgress: (rows: number) => void,
): Promise<Moved> {
  const folder = await openStore(path)
  const { store } = folder
  const database = new Database(address, { network: folder.network })
  const { named } = database
  const run = randomUUID()
  const demandOwn = ({ moving }: Header): void => {
    if (moving !== run) throw refused('another move into this database has begun', 'Wait for it to finish.')
  }
  try {
    // The database takes over the list of damaged rows, but it cannot know of a damaged table.
    await checkRecords(store)
    const counts = unshared(store.counts)
    await database.transaction('write', async (client, header) => {
      if (header.moving === null) demandUnused(countsIn(header))
      if (folder.isMoved === true && (header.moving === null || header.id !== folder.id)) throw movedError(path)
      await client.query(`TRUNCATE ${TABLES.map(named).join(', ')}`)
      await client.query(`UPDATE ${named()} SET moving = $1, id = $2`, [run, folder.id])
    })
    let rows = 0
    for await (const written of await store.engine.read(async (source) => rowsOf(source))) {
      await database.transaction('write', (client, header) => {
        demandOwn(header)
        return new Statements(client, named, counts).write({ counts, written })
      })
      rows += written.size
      onProgress(rows)
    }
    await database.transaction('write', async (client, header) => {
      demandOwn(header)
      folder.markMoved()
      await new Statements(client, named, counts).write({ counts, written: new Map() })
      await client.query(`UPDATE ${named()} SET moving = NULL`)
    })
    const damage = damageText(counts.damaged) ?? folder.tables.damage
    return {
      rows,
      closings: counts.books.closed,
      mqttClientId: (await store.get(KEYS.session))?.clientId ?? null,
      ...(damage === undefined ? {} : { damage }),
    }
  } finally {
    database.close()
    await store.close()
  }
}

function demandUnused({ inbox, books, sharing }: Counts): void {
  if (inbox.next === 0 && books.id === null && Object.keys(sharing.members).length === 0) return
  throw usedAlready()
}

/** Adds rows to a database's list of damaged rows, which its gateways report. */
export async function noteDamage(address: Address, damaged: DamagedRows): Promise<void> {
  const database = new Database(address, {})
  await database
    .transaction('write', (client, header) => {
      const counts = countsIn(header)
      addDamage(counts, damaged)
      return new Statements(client, database.named, counts).write({ counts, written: new Map() })
    })
    .finally(() => database.close())
}

/**
 * Copies a consistent snapshot of a database into a new data folder, while its gateways keep running.
 * @returns the id of its network
 */
export async function copyDatabase(address: Address, path: string): Promise<string> {
  const database = new Database(address, {})
  return await database
    .transaction('copy', async (client, header) => {
      const source = new Statements(client, database.named, initialCounts())
      const tables = TABLES.filter((table) => table !== CURRENT || header.schema_version > 1)
      const [stored] = tables.includes(CURRENT) ? await source.getMany([KEYS.counts]) : [header.counts]
      const counts = unshared(countsIn({ ...header, counts: typeof stored === 'string' ? stored : null }))
      const { store, name } = await openStore(path, header.network)
      try {
        name(header.id)
        await store.engine.write(async () => ({ counts, written: new Map() }))
        for (const table of tables) {
          const rows = rowsOf({
            keys: (...it) => source.keys(...it, table),
            getMany: (keys) => source.getMany(keys, table),
          })
          for await (const written of rows) await store.engine.write(async () => ({ counts, written }))
        }
      } finally {
        await store.close()
      }
      return header.network
    })
    .finally(() => database.close())
}
