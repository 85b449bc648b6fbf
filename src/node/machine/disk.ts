import { statfs } from 'node:fs/promises'
import type { Disk } from '../../protocol/ports.ts'

/** The disk that contains a folder. */
export const diskOf = (folder: string): Disk => ({
  async freeBytes() {
    const { bavail, bsize } = await statfs(folder)
    return bavail * bsize
  },
})
