import { eventTable, json, ORGANIZATION, text } from '../columns.ts'

export const IDENTITY = {
  member_changes: eventTable({
    about:
      "One row per enrolment, change of limits, key rotation and retirement. A member's rights are in its latest `enrolled` or `limited` row. Members from the genesis file or from a vote have no `enrolled` row, and start without limits. An expulsion or a takeover ends all of an organization's rights without a row here.",
    added: 10,
    events: ['identity/enrolled', 'identity/limited', 'identity/key-rotated', 'identity/retired'],
    columns: [
      ORGANIZATION,
      text('name', 'data.name', 'the member that changed'),
      text('change', 'shortName', 'event name without `identity/`'),
      text('kind', 'data.kind', 'for `enrolled`: `admin`, `operator` or `client`'),
      json(
        'allowed_calls',
        'data.allow',
        'for `enrolled` and `limited`, the array of calls that the member may make: `[]` is read-only, and null or `["*"]` is no limit',
      ),
      text('public_key', 'data.publicKey', 'for `enrolled` and `key-rotated`, the new key'),
      text('member', 'data.by', 'calling member'),
    ],
  }),
}
