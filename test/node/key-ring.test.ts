import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { toHex } from '../../src/base/bytes.ts'
import { ed25519PublicKey } from '../../src/base/crypto/native-keys.ts'
import { FileKeyRing } from '../../src/node/keys/key-ring.ts'
import { generateReplicaKeys, readReplicaKeys, writeReplicaKeys } from '../../src/node/keys/keystore.ts'

/** Keys created for a recovery (rule T3). The key file marks those that have never been in a view. */

let folder: string
let path: string
let first: string
let made: string

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'etalon-keys-'))
  path = join(folder, 'keys.json')
  const keys = generateReplicaKeys()
  const [seed] = generateReplicaKeys().consensusSeeds as [Uint8Array]
  first = toHex(ed25519PublicKey(keys.consensusSeeds[0] as Uint8Array))
  made = toHex(ed25519PublicKey(seed))
  writeReplicaKeys(path, { ...keys, consensusSeeds: [...keys.consensusSeeds, seed], unused: [made] })
})

afterEach(() => rmSync(folder, { recursive: true, force: true }))

const open = (): FileKeyRing => new FileKeyRing(path, readReplicaKeys(path))

it('the key ring changes nothing while its file cannot be written, and never hands out an unsaved key', () => {
  const keys = open()
  keys.retain([first])
  mkdirSync(`${path}.new`)
  for (const change of [() => keys.next(), () => keys.use(made), () => keys.retain([made])])
    expect(change).toThrow(expect.objectContaining({ code: 'system/refused', message: expect.stringContaining(path) }))
  rmSync(`${path}.new`, { recursive: true })
  keys.retain([first])
  const next = keys.next()
  expect([first, next].map((key) => open().signer(key))).not.toContain(undefined)
  expect(open().isUnused(made)).toBe(true)
})

describe('V3: a key that was added for a rotation', () => {
  /** The replica announces a key once the rotation is proposed, and another vote starts a view with it. */
  function overtaken() {
    const keys = open()
    keys.retain([first])
    return { keys, announced: keys.next() }
  }
  const heldOf = (...keys: string[]) => keys.map((key) => open().signer(key) !== undefined)

  it.each([
    ['proposed', (announced: string) => [[announced], [made]]],
    ['approved', (announced: string) => [[announced, made], []]],
  ])("survives another view change while it is %s, and its own view then erases that view's key", (_, named) => {
    const { keys, announced } = overtaken()
    keys.retain(...named(announced))
    expect([...heldOf(first, announced, made), open().isUnused(made)]).toEqual([false, true, true, true])
    keys.retain([made])
    expect([...heldOf(announced, made), readReplicaKeys(path).erased]).toEqual([false, true, 2])
  })

  it('is erased if no proposal names it', () => {
    const { keys, announced } = overtaken()
    keys.retain([announced], [])
    expect(heldOf(first, announced, made)).toEqual([false, true, false])
  })

  it('erases nothing while the ledger is in a view whose key is gone', () => {
    open().retain(['ab'.repeat(32)], [made])
    expect(heldOf(first, made)).toEqual([true, true])
  })
})

it('the key ring reports each change of its file, because backups are outdated by it', () => {
  let changes = 0
  const keys = new FileKeyRing(path, readReplicaKeys(path), () => changes++)
  const changesAfter = (step: () => unknown) => [step(), changes][1]
  const steps = [() => keys.retain([first]), () => keys.next(), () => keys.next(), () => keys.retain([keys.next()])]
  expect(steps.map(changesAfter)).toEqual([0, 1, 1, 2])
})

describe('a key created for a recovery', () => {
  it('stays marked as unused across restarts, until a view starts using it', () => {
    expect(open().isUnused(made)).toBe(true)
    expect(open().isUnused(first)).toBe(false)
    expect(open().signer(made)).toBeDefined()
    open().use(made)
    expect(open().isUnused(made)).toBe(false)
    open().use(made)
    expect(readReplicaKeys(path).unused).toEqual([])
  })

  it("is never announced as the replica's next key for an ordinary view change", () => {
    const keys = open()
    keys.retain([first])
    const next = keys.next()
    expect([first, made]).not.toContain(next)
    expect(open().isUnused(next)).toBe(false)
    expect(open().isUnused(made)).toBe(true)
  })

  it('does not change the announced next key when it is activated, until that next key is reported as unusable', () => {
    const keys = open()
    keys.retain([first])
    const announced = keys.next()
    // The view began with the key of the rotation instead, so no view can use the announced one.
    keys.use(made)
    keys.retain([made])
    expect(keys.next()).toBe(announced)
    expect(keys.next((key) => key === announced)).not.toBe(announced)
  })

  it('is kept after activation, when the older keys are erased', () => {
    const keys = open()
    keys.use(made)
    keys.retain([made])
    expect(keys.signer(first)).toBeUndefined()
    expect(open().signer(made)).toBeDefined()
    expect(readReplicaKeys(path)).toMatchObject({ erased: 1, unused: [] })
  })

  it('is erased, along with its "unused" flag, once a later key is active', () => {
    const keys = open()
    keys.retain([first])
    const next = keys.next()
    keys.retain([next])
    expect(open().signer(made)).toBeUndefined()
    expect(open().isUnused(made)).toBe(false)
  })
})
