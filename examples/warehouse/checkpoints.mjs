// The warehouse's state as bytes: one line of JSON per row. The database file would differ between replicas.
import { DatabaseSync } from 'node:sqlite'

/** The order of the rows, which makes equal states give equal bytes. */
const ORDER = { stock: 'item', requests: 'position' }
const NEWLINE = 0x0a

/**
 * Reads a snapshot through its own connection, so that commands are applied meanwhile.
 * @param {string} file
 */
export async function* saveRows(file) {
  const snapshot = new DatabaseSync(file, { readOnly: true, returnArrays: true })
  try {
    snapshot.exec('BEGIN')
    for (const [table, order] of Object.entries(ORDER)) {
      for (const row of snapshot.prepare(`SELECT * FROM ${table} ORDER BY ${order}`).iterate())
        yield Buffer.from(`${JSON.stringify([table, row])}\n`)
    }
  } finally {
    snapshot.close()
  }
}

/**
 * Replaces all rows. Call it inside a transaction.
 * @param {DatabaseSync} database
 * @param {AsyncIterable<Uint8Array>} bytes
 */
export async function loadRows(database, bytes) {
  database.exec('DELETE FROM stock; DELETE FROM requests')
  const addStock = database.prepare('INSERT INTO stock VALUES (?, ?)')
  const addRequest = database.prepare('INSERT INTO requests VALUES (?, ?, ?, ?)')
  let rest = Buffer.alloc(0)
  for await (const part of bytes) {
    rest = Buffer.concat([rest, part])
    for (let end = rest.indexOf(NEWLINE); end >= 0; end = rest.indexOf(NEWLINE)) {
      const [table, row] = JSON.parse(rest.toString('utf8', 0, end))
      const add = table === 'stock' ? addStock : addRequest
      add.run(...row)
      rest = rest.subarray(end + 1)
    }
  }
}
