import { createHash } from 'node:crypto'
import type { MethodArgs } from '../../client/index.ts'
import type { Scene } from './stage.ts'

type Entry = MethodArgs<'logbook', 'record'>

const mass = (name: string, value: string, uncertainty: string) =>
  ({ name, value, unit: '\\kilogram', uncertainty, coverageFactor: '2', coverageProbability: '0.95' }) as const

const ENTRIES: readonly (readonly [organization: string, entry: Entry])[] = [
  ['maker', { category: 'installation', subject: 'scale-1', payload: 'installed in hall 2, seal 4711' }],
  ['notified', { category: 'calibration', subject: 'scale-1', quantities: [mass('error at 10 kg', '0.002', '0.001')] }],
  ['utility', { category: 'repair', subject: 'scale-1', payload: 'load cell replaced' }],
  ['notified', { category: 'calibration', subject: 'scale-1', quantities: [mass('error at 10 kg', '0.000', '0.001')] }],
  [
    'maker',
    { category: 'installation', subject: 'weighbridge-2', payload: 'installed at gate 1, seals 4712 and 4713' },
  ],
  ['nmi', { category: 'inspection', subject: 'weighbridge-2', payload: 'seals intact' }],
  [
    'notified',
    { category: 'calibration', subject: 'weighbridge-2', quantities: [mass('error at 20000 kg', '4', '3')] },
  ],
]

/** Logs the history of two scales, and registers a calibration certificate for one of them. */
export const logbookScene: Scene = {
  name: 'logbook',
  mark: 'logbook/subjects/scale-1',
  async play(stage) {
    for (const [organization, entry] of ENTRIES) await stage.submit(organization, 'logbook', 'record', entry)
    const identifier = 'DCC-26-0017'
    const today = new Date().toISOString().slice(0, 10)
    await stage.submit('notified', 'logbook', 'registerDcc', {
      identifier,
      hash: createHash('sha256').update(identifier).digest('hex'),
      schemaVersion: '3.3.0',
      laboratory: 'Notified Body',
      items: [{ name: 'Scale', identifications: [{ issuer: 'manufacturer', value: 'scale-1' }] }],
      performed: { begin: today, end: today },
    })
  },
}
