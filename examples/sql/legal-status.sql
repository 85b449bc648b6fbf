-- What is each instrument's legal status?
-- docs/how-to/query-with-sql.md states its assumptions.
WITH today AS (SELECT now() AS moment), announced AS (
  -- Each announcement starts in 1970, and replaces all earlier ones.
  SELECT DISTINCT ON (instrument) instrument, height, transaction_index, status, condition, verified_until, due_time
  FROM instrument_statuses, today WHERE valid_from <= moment
  ORDER BY instrument, height DESC, transaction_index DESC, event_index DESC, item_index DESC
), changes AS (
  SELECT instrument, height, transaction_index, change FROM instrument_history
  UNION ALL SELECT instrument, height, transaction_index, change FROM instrument_register
  UNION ALL SELECT instrument, height, transaction_index, change FROM instrument_life
  WHERE change = 'verified' OR key_number IS NOT NULL
), undecided AS (
  -- No status was announced for these changes. Entering an instrument needs none, because its status stays unknown.
  SELECT DISTINCT instrument FROM changes AS c LEFT JOIN announced AS a USING (instrument)
  WHERE CASE WHEN a.height IS NULL THEN change NOT IN ('entered', 'amended')
    ELSE (c.height, c.transaction_index) > (a.height, a.transaction_index) END
), entries AS (
  SELECT DISTINCT ON (instrument) * FROM instrument_register WHERE change <> 'removed'
  ORDER BY instrument, height DESC, transaction_index DESC
), statuses AS (
  SELECT instrument, coalesce(status, 'unknown') AS status, coalesce(condition, 'unknown') AS condition, verified_until, due_time
  FROM announced FULL JOIN entries USING (instrument)
  WHERE NOT EXISTS (SELECT 1 FROM undecided WHERE undecided.instrument = coalesce(announced.instrument, entries.instrument))
  UNION ALL SELECT instrument, NULL, NULL, NULL, NULL FROM undecided
)
SELECT instrument, coalesce(e.instrument_type, i.instrument_type) AS instrument_type, place, pump, status, condition, verified_until,
  CASE WHEN status IS NULL THEN 'the tables cannot decide its status; ask etalon meter list' END AS note
FROM statuses LEFT JOIN entries AS e USING (instrument) LEFT JOIN instruments AS i USING (instrument)
ORDER BY instrument COLLATE "C";
