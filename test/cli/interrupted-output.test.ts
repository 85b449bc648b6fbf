import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { writeExport } from '../../src/apps/export/file.ts'
import { writeBackup } from '../../src/apps/operations/backup/folder.ts'
import { restoreGateway } from '../../src/apps/operations/backup/gateway.ts'
import { temporaryFolder } from './support.ts'

/** A command that never continues leaves the same files as one that is killed. */

const at = temporaryFolder()
const never = new Promise(() => {})
const backUp = (folder, text, until?) =>
  writeBackup(folder, ['ledger'], async (to) => {
    writeFileSync(join(to, 'ledger'), text)
    await until
    return {}
  })
const refusal = { code: 'cli/exists' }

it('a backup replaces an interrupted one, but never a complete one', async () => {
  void backUp(at('retried'), 'first', never)
  // The interruption may come while the files are moved into place.
  writeFileSync(at('retried', 'ledger'), 'first')
  await backUp(at('retried'), 'second')
  expect(readdirSync(at('retried')).sort()).toEqual(['ledger', 'manifest.json'])
  // A kill right after the manifest arrives leaves the empty folder of the attempt.
  mkdirSync(at('retried', 'unfinished-backup-abc123'))
  await expect(backUp(at('retried'), 'third')).rejects.toMatchObject(refusal)
  expect(readFileSync(at('retried', 'ledger'), 'utf8')).toBe('second')
})

it('a backup refuses a folder with files that it has not written, and deletes nothing there', async () => {
  void backUp(at('shared'), 'first', never)
  writeFileSync(at('shared', 'notes.txt'), '')
  mkdirSync(at('data', 'ledger'), { recursive: true })
  for (const folder of [at('shared'), at('data')]) {
    const before = readdirSync(folder, { recursive: true })
    await expect(backUp(folder, 'second')).rejects.toMatchObject(refusal)
    expect(readdirSync(folder, { recursive: true })).toEqual(before)
  }
})

it('a backup that another one has taken over fails, and leaves that one intact', async () => {
  let resume = () => {}
  const first = writeBackup(at('twice'), ['ledger'], async (to) => {
    await new Promise<void>((resolve) => (resume = resolve))
    mkdirSync(join(to, 'ledger'), { recursive: true })
    return {}
  })
  let finish = () => {}
  const second = backUp(at('twice'), 'second', new Promise<void>((resolve) => (finish = resolve)))
  resume()
  await expect(first).rejects.toThrow('ENOENT')
  finish()
  await second
  expect(readFileSync(at('twice', 'ledger'), 'utf8')).toBe('second')
})

it('a gateway restore can be repeated after it was interrupted between its marker and its store', async () => {
  await writeBackup(at('gateway'), ['store', 'gateway.json'], async (to) => {
    mkdirSync(join(to, 'store'))
    for (const name of ['store/CURRENT', 'gateway.json']) writeFileSync(join(to, name), name)
    return { format: 'etalon-gateway-backup-1' }
  })
  cpSync(at('gateway', 'gateway.json'), at('restored', 'gateway.json'))
  expect(() => restoreGateway(at('gateway'), at('restored'))).toThrow('already exists')
  mkdirSync(at('restored', 'store.unfinished'))
  restoreGateway(at('gateway'), at('restored'))
  expect(readdirSync(at('restored')).sort()).toEqual(['gateway.json', 'store'])
})

it('an export has its name only once it ends, and a retry deletes what an interrupted one has left', async () => {
  mkdirSync(at('exports'))
  const other = 'other.unfinished-0123456789ab'
  writeFileSync(at('exports', other), '')
  const write = (afterBlock) => {
    async function* blocks() {
      yield { height: 1, transactions: [], proof: { certificate: { view: 0 } } }
      await afterBlock()
    }
    return writeExport({ blocks, links: () => [] }, { from: 1, to: 1 }, at('exports', 'blocks'), () => {})
  }
  let resume = () => {}
  let first: Promise<unknown> | undefined
  await new Promise<void>((reached) => {
    first = write(() => {
      reached()
      return new Promise<void>((resolve) => (resume = resolve))
    })
  })
  expect(readdirSync(at('exports'))).not.toContain('blocks')
  await write(() => {})
  expect(readdirSync(at('exports')).sort()).toEqual(['blocks', other])
  resume()
  await expect(first).rejects.toMatchObject(refusal)
})
