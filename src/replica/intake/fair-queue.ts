import { assert } from '../../base/assert.ts'

interface Entry<T> {
  readonly item: T
  readonly bytes: number
  next: Entry<T> | undefined
}

/** One connection's entries, as a linked list with the oldest first. */
interface Connection<T> {
  first: Entry<T>
  last: Entry<T>
  bytes: number
}

interface Client<T> {
  readonly connections: Map<number, Connection<T>>
  bytes: number
}

/**
 * A bounded queue that serves clients round-robin, and likewise each client's connections. Opening more connections
 * therefore gives a client no extra turns.
 *
 * Invariants: each connection is first in, first out, and the total size never exceeds `bytesMax`.
 */
export class FairQueue<T> {
  readonly #bytesMax: number
  /** Both levels of maps are kept in round-robin order, and contain no empty entries. */
  readonly #clients = new Map<string, Client<T>>()
  #bytes = 0
  #size = 0

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  get size(): number {
    return this.#size
  }

  /**
   * Adds an item, unless the remaining free space would then be less than the bytes queued by its client plus the bytes
   * queued by its connection. One connection can therefore fill at most a third of the queue and one client at most
   * half, which leaves room for newcomers.
   * @returns whether the item was added
   */
  push(name: string, number: number, item: T, bytes: number): boolean {
    const client: Client<T> = this.#clients.get(name) ?? { connections: new Map(), bytes: 0 }
    const connection = client.connections.get(number)
    const held = client.bytes + (connection?.bytes ?? 0) + 2 * bytes
    if (this.#bytesMax - this.#bytes - bytes < held) return false
    const entry = { item, bytes, next: undefined }
    if (connection === undefined) client.connections.set(number, { first: entry, last: entry, bytes })
    else {
      connection.last.next = entry
      connection.last = entry
      connection.bytes += bytes
    }
    this.#clients.set(name, client)
    client.bytes += bytes
    this.#bytes += bytes
    this.#size += 1
    return true
  }

  /** Removes and returns up to `count` items, one per turn. Stops once their sizes add up to `sizeMax`. */
  take(count: number, sizeMax = Number.POSITIVE_INFINITY, sizeOf: (item: T) => number = () => 0): T[] {
    let size = 0
    const items: T[] = []
    while (items.length < count && size < sizeMax && this.#size > 0) {
      const [name, client] = rotate(this.#clients)
      const [number] = rotate(client.connections)
      const item = this.#shift(name, number)
      items.push(item)
      size += sizeOf(item)
    }
    return items
  }

  /** From the front of each connection's queue, removes items for as long as `isDue` holds, and returns them. */
  takeWhile(isDue: (item: T) => boolean): T[] {
    const items: T[] = []
    for (const [name, { connections }] of this.#clients) {
      for (const [number, connection] of connections) {
        while (connections.has(number) && isDue(connection.first.item)) items.push(this.#shift(name, number))
      }
    }
    return items
  }

  #shift(name: string, number: number): T {
    const client = this.#clients.get(name)
    const connection = client?.connections.get(number)
    assert(client !== undefined && connection !== undefined, 'only a connection with entries may have a turn')
    const { first } = connection
    if (first.next === undefined) client.connections.delete(number)
    else connection.first = first.next
    // Unlink the entry. If it is in V8's old generation, it would keep all later entries alive until a full garbage
    // collection.
    first.next = undefined
    if (client.connections.size === 0) this.#clients.delete(name)
    connection.bytes -= first.bytes
    client.bytes -= first.bytes
    this.#bytes -= first.bytes
    this.#size -= 1
    assert(this.#size > 0 || this.#bytes === 0, 'an empty queue must count no bytes')
    return first.item
  }
}

/** Moves the first entry of a map to its end, and returns it. */
function rotate<K, V>(map: Map<K, V>): readonly [K, V] {
  const [first] = map
  assert(first !== undefined, 'a queue with items must have a next turn')
  if (map.size > 1) {
    map.delete(first[0])
    map.set(...first)
  }
  return first
}
