import { boolean, eventTable, INSTRUMENT, integer, ORGANIZATION, text, time } from '../columns.ts'

export const SUSPENSIONS = {
  instrument_suspensions: eventTable({
    about:
      'One row per suspension and per lifting. Since pki 2.3.0, several suspensions can be in force at once: `suspension-lifted` ends those of one organization, and `resumed` ends all that remain. `instrument_cases` also has the cases that pki 2.4.0 closes one at a time.',
    added: 8,
    events: ['pki/suspended', 'pki/suspension-lifted', 'pki/resumed'],
    columns: [
      INSTRUMENT,
      text('change', 'shortName', 'event name without `pki/`'),
      integer('key_number', 'data.number', 'key number; null if the change applies to the whole instrument'),
      time('effective_time', ['data.sinceMs', 'header.timeMs'], 'when the change takes effect'),
      ORGANIZATION,
      text('member', 'data.by', 'calling member'),
      text('reason', 'data.reason', 'reason given by the caller'),
      boolean('reserved', 'data.reserved', 'true if only this organization or an NMI can lift it; otherwise null'),
      text('imposed_by', 'data.imposedBy', 'for `suspension-lifted`, the organization whose suspensions ended'),
    ],
  }),
}
