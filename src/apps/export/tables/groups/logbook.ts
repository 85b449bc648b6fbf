import { eventTable, json, ORGANIZATION, QUANTITY, text } from '../columns.ts'

/** The tables of logbook entries and calibration certificates. */

const CATEGORY = text('category', 'data.category', 'entry category')
const SUBJECT = text('subject', 'data.subject', 'entry subject')

export const LOGBOOK = {
  logbook_entries: eventTable({
    about: 'One row per entry. The payload is in the transaction, and not in its receipt.',
    events: ['logbook/appended', 'logbook/recorded'],
    columns: [
      CATEGORY,
      SUBJECT,
      ORGANIZATION,
      text('member', 'data.member', 'calling member'),
      text('payload_hash', 'data.payloadHash', 'SHA-256 of the payload'),
      json('refers_to', 'data.references', 'array of references'),
    ],
  }),
  logbook_quantities: eventTable({
    about: 'One row per quantity of an entry.',
    events: ['logbook/recorded'],
    items: 'data.quantities',
    columns: [CATEGORY, SUBJECT, ...QUANTITY],
  }),
  certificates: eventTable({
    about:
      'One row per change to a digital calibration certificate. A certificate is identified by its issuer and identifier.',
    events: ['logbook/dcc-registered', 'logbook/dcc-superseded', 'logbook/dcc-revoked'],
    columns: [
      text('issuer', ['data.issuer', 'data.organization'], 'organization that registered the certificate'),
      text('identifier', 'data.identifier', 'its identifier'),
      text('change', 'shortName', 'event name without `logbook/`'),
      text('file_hash', 'data.hash', 'SHA-256 of a registered file'),
      text('supersedes', 'data.supersedes', 'identifier of the certificate that a registered one supersedes'),
      text('superseded_by', 'data.by', 'identifier of the successor of a superseded one'),
      ORGANIZATION,
      text('member', 'data.member', 'calling member'),
      text('reason', 'data.reason', 'reason for a revocation'),
    ],
  }),
}
