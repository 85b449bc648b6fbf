import fs, { existsSync, readFileSync, statSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { createFile } from '../../src/platform/create-file.ts'
import { temporaryFolder } from '../cli/support.ts'

const at = temporaryFolder()

/** Returns the inodes that are synced from now on. @param code of the error with which the sync of a folder fails */
function watchSyncs(code?: string): readonly number[] {
  const synced: number[] = []
  vi.spyOn(fs, 'fsyncSync').mockImplementation((descriptor) => {
    const stats = fs.fstatSync(descriptor)
    if (code !== undefined && stats.isDirectory()) throw Object.assign(new Error(code), { code })
    synced.push(stats.ino)
  })
  syncBuiltinESMExports()
  return synced
}

afterEach(() => {
  vi.restoreAllMocks()
  syncBuiltinESMExports()
})

describe('a new file', () => {
  it('is synced before its folder is synced', () => {
    const synced = watchSyncs()
    createFile(at('synced'), 'text')
    expect(synced).toEqual([statSync(at('synced')).ino, statSync(at('.')).ino])
  })

  it('is removed if the disk fails to sync its folder', () => {
    watchSyncs('EIO')
    expect(() => createFile(at('failed'), 'text')).toThrow('EIO')
    expect(existsSync(at('failed'))).toBe(false)
  })

  it.each(['EACCES', 'EINVAL'])('is kept if syncing its folder fails with %s', (code) => {
    watchSyncs(code)
    createFile(at(code), 'text')
    expect(readFileSync(at(code), 'utf8')).toBe('text')
  })
})
