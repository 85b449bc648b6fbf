import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { dirname, relative } from 'node:path'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { TableFolder } from '../../../src/apps/export/tables/folder.ts'
import { TABLE_NAMES } from '../../../src/apps/export/tables/schema.ts'
import { temporaryFolder } from '../../cli/support.ts'
import { blockAt } from '../../support/recorded.ts'

const at = temporaryFolder()

const open = (name: string) => new TableFolder(at(name), { network: blockAt(1).network, fileFormat: 'csv', from: 1 })

/** Follows which files would survive a loss of power: the content is synced before the rename, and the folder after it. */
function watchSyncs(onRename: (path: string) => void): ReadonlySet<string> {
  const { fsyncSync, openSync, renameSync, writeFileSync } = fs
  const [synced, renamed, durable] = [new Set<string>(), new Set<string>(), new Set<string>()]
  const opened = new Map<number, string>()
  const spies = [
    vi.spyOn(fs, 'openSync').mockImplementation((path, ...rest) => {
      const descriptor = openSync(path, ...rest)
      opened.set(descriptor, String(path))
      return descriptor
    }),
    vi.spyOn(fs, 'writeFileSync').mockImplementation((path, content, options) => {
      writeFileSync(path, content, options)
      if (typeof options === 'object' && options?.flush === true) synced.add(String(path))
    }),
    vi.spyOn(fs, 'renameSync').mockImplementation((from, to) => {
      onRename(String(to))
      renameSync(from, to)
      if (synced.delete(String(from))) renamed.add(String(to))
    }),
    vi.spyOn(fs, 'fsyncSync').mockImplementation((descriptor) => {
      fsyncSync(descriptor)
      const path = opened.get(descriptor) ?? ''
      synced.add(path)
      for (const file of renamed) if (dirname(file) === path) durable.add(file)
    }),
  ]
  syncBuiltinESMExports()
  onTestFinished(() => {
    for (const spy of spies) spy.mockRestore()
    syncBuiltinESMExports()
  })
  return durable
}

describe('a folder of tables', () => {
  it('syncs each new table file to disk before listing it in the manifest, and then syncs the manifest', () => {
    const folder = open('synced')
    let beforeManifest: readonly string[] = []
    const durable = watchSyncs((path) => {
      if (path === at('synced/tables.json')) beforeManifest = [...durable].map((it) => relative(at('synced'), it))
    })
    folder.add(blockAt(1))
    folder.close()
    expect(beforeManifest).toEqual(TABLE_NAMES.map((name) => `${name}/000000000001.csv`))
    expect(durable).toContain(at('synced/tables.json'))
  })

  it('refuses a block that would leave a gap in the heights', () => {
    const folder = open('gap')
    folder.add(blockAt(1))
    expect(() => folder.add(blockAt(3))).toThrow('block 3 does not follow')
    folder.close()
  })
})
