-- What is each instrument's legal status?
-- docs/how-to/query-with-sql.md states its assumptions.
WITH today AS (SELECT now() AS moment), judged AS (
  SELECT DISTINCT ON (instrument) instrument, height, transaction_index, status, condition, verified_until
  FROM instrument_statuses, today WHERE valid_from <= moment
  ORDER BY instrument, height DESC, transaction_index DESC, item_index DESC
), history AS (
  SELECT *, row_number() OVER (ORDER BY height, transaction_index, event_index) AS step FROM (
    SELECT height, transaction_index, event_index, instrument, change, effective_time, key_number, replaces,
      CAST(NULL AS timestamptz) AS verified_until FROM instrument_history
    UNION ALL
    SELECT height, transaction_index, event_index, instrument, change, effective_time, NULL, NULL, verified_until
    FROM instrument_life WHERE change = 'verified'
  ) AS events
), past AS (SELECT history.* FROM history, today WHERE effective_time <= moment), keys AS (
  SELECT instrument, key_number,
    (instrument, key_number) IN (SELECT instrument, key_number FROM history WHERE change IN ('activated', 'rotated')) AS is_active,
    coalesce(max(step) FILTER (WHERE change = 'suspended') = max(step) FILTER (WHERE change IN ('suspended', 'resumed')), false) AS is_suspended
  FROM past AS k
  WHERE key_number IS NOT NULL
    AND NOT EXISTS (SELECT 1 FROM past WHERE instrument = k.instrument AND replaces = k.key_number)
  GROUP BY instrument, key_number HAVING NOT bool_or(change IN ('retired', 'revoked'))
), in_use AS (
  SELECT instrument, bool_and(is_suspended) FILTER (WHERE is_active) AS is_suspended FROM keys GROUP BY instrument
), periods AS (
  SELECT DISTINCT ON (instrument) instrument, verified_until FROM past WHERE change = 'verified' ORDER BY instrument, step DESC
), earlier AS (
  -- The status by the rules of pki 2.3.0 and earlier, for instruments that 2.4.0 has not judged since their last event.
  SELECT instrument, max(height) AS height, bool_or(change IN ('retired', 'revoked')) AS has_ended_key,
    max(step) FILTER (WHERE change = 'suspended' AND key_number IS NULL)
      = max(step) FILTER (WHERE change IN ('suspended', 'resumed') AND key_number IS NULL) AS is_suspended,
    max(step) FILTER (WHERE change = 'seal-broken') = max(step) FILTER (WHERE change IN ('seal-broken', 'seal-renewed')) AS is_broken
  FROM past GROUP BY instrument
), entries AS (
  SELECT DISTINCT ON (instrument) instrument, instrument_type, place, pump FROM instrument_register WHERE change <> 'removed'
  ORDER BY instrument, height DESC, transaction_index DESC
), listed AS (
  SELECT *, false AS has_keys FROM entries UNION ALL SELECT instrument, instrument_type, NULL, NULL, true FROM instruments
), answers AS (
  SELECT l.*, j.status, j.condition, j.verified_until, p.verified_until AS earlier_until,
    coalesce(j.height >= coalesce(e.height, 0), false) AS is_judged,
    CASE WHEN e.has_ended_key AND u.instrument IS NULL THEN 'removed'
      WHEN e.is_suspended OR u.is_suspended THEN 'suspended' END AS ban,
    CASE
      -- After a vote back, only `etalon meter status` can combine new events with inspections and repairs.
      WHEN instrument IN (SELECT instrument FROM instrument_inspections UNION SELECT instrument FROM instrument_repairs)
        OR j.status = 'removed' AND NOT has_keys THEN NULL
      WHEN e.is_broken THEN 'seal-broken' WHEN p.verified_until <= moment THEN 'expired'
      WHEN p.verified_until IS NOT NULL THEN 'verified' ELSE 'unknown'
    END AS earlier_condition
  FROM listed AS l LEFT JOIN judged AS j USING (instrument) LEFT JOIN earlier AS e USING (instrument)
  LEFT JOIN in_use AS u USING (instrument) LEFT JOIN periods AS p USING (instrument) CROSS JOIN today
)
SELECT instrument, instrument_type, place, pump,
  CASE WHEN is_judged THEN status ELSE coalesce(ban, earlier_condition) END AS status,
  CASE WHEN is_judged THEN condition ELSE earlier_condition END AS condition,
  CASE WHEN is_judged THEN verified_until WHEN earlier_condition IS NOT NULL THEN earlier_until END AS verified_until
FROM answers
ORDER BY instrument COLLATE "C";
