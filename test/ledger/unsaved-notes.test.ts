import { existsSync, mkdirSync, rmdirSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, vi } from 'vitest'
import { DamageMarks } from '../../src/ledger/damage/marks.ts'
import { MonitoredNotes } from '../../src/ledger/damage/monitored-notes.ts'
import { notesIn } from '../../src/ledger/damage/notes.ts'
import { heightsFrom } from '../../src/protocol/types/index.ts'
import { inFolder, openWith } from './support.ts'

const spyLogger = () => ({ debug: vi.fn(), info: vi.fn(), warn: vi.fn(), error: vi.fn() })
const warningAbout = (file) => [{ file, problem: expect.stringContaining('EISDIR') }, 'scrub file not saved']

/** Makes writes of a note fail, even for root, and returns a function that lets them succeed again. */
function blockWrites(folder, name) {
  const temporary = join(folder, `${name}.new`)
  mkdirSync(temporary)
  return () => rmdirSync(temporary)
}

describe("a failed save of the scrub's position", () => {
  /** Opens a ledger, and runs one scrub step whose save fails. */
  async function afterFailedSave(path) {
    const logger = spyLogger()
    const warned = new Promise((resolve) => logger.warn.mockImplementation(resolve))
    const ledger = await openWith({ path }, { logger })
    const unblock = blockWrites(path, 'SCRUB')
    await ledger.scrub(1, { nowMs: 60_000 })
    await warned
    unblock()
    return { ledger, logger }
  }

  it('is logged with its cause, and counted exactly once', () =>
    inFolder(async (path) => {
      const { ledger, logger } = await afterFailedSave(path)
      const steps = [await ledger.scrub(1, { nowMs: 60_001 }), await ledger.scrub(1, { nowMs: 60_002 })]
      await ledger.close()
      expect(steps.map(({ failedSaves }) => failedSaves)).toEqual([1, 0])
      expect(logger.warn.mock.calls).toEqual([warningAbout('SCRUB')])
    }))

  it('is retried when the ledger closes', () =>
    inFolder(async (path) => {
      const { ledger } = await afterFailedSave(path)
      expect(existsSync(join(path, 'SCRUB'))).toBe(false)
      await ledger.close()
      expect(notesIn(path).read('SCRUB')).toMatchObject({ startedMs: 60_000 })
    }))
})

it('failed saves of the damage marks are logged once per outage, and retried until one succeeds', () =>
  inFolder(async (path) => {
    const logger = spyLogger()
    const notes = new MonitoredNotes(notesIn(path), logger)
    const marks = new DamageMarks(notes)
    for (const outage of [1, 2]) {
      const unblock = blockWrites(path, 'DAMAGE')
      marks.markBlock(outage, 'bit rot')
      await marks.trySave()
      notes.takeFailures()
      await marks.trySave()
      await expect(marks.save()).rejects.toThrow('EISDIR')
      expect(notes.takeFailures()).toBe(2)

      unblock()
      await marks.save()
      expect(new DamageMarks(notesIn(path)).blocks).toEqual(heightsFrom(1, outage))
      expect(logger.warn.mock.calls).toEqual(Array(outage).fill(warningAbout('DAMAGE')))
      expect(logger.info.mock.calls).toEqual(Array(outage).fill([{ file: 'DAMAGE' }, 'scrub file saved again']))
    }
  }))
