-- Which meters are overdue for verification?
-- docs/how-to/query-with-sql.md states its assumptions.
WITH history AS (
  SELECT *, row_number() OVER (ORDER BY height, transaction_index, event_index) AS step
  FROM instrument_history
), meters AS (
  SELECT instrument,
    coalesce(max(block_time) FILTER (WHERE change = 'seal-renewed'),
             min(block_time) FILTER (WHERE change = 'activated')) AS verified,
    coalesce(max(step) FILTER (WHERE change = 'seal-broken'), 0)
      > coalesce(max(step) FILTER (WHERE change = 'seal-renewed'), 0) AS seal_broken
  FROM history
  GROUP BY instrument
), keys_in_use AS (
  SELECT instrument, key_number FROM history WHERE change IN ('activated', 'rotated')
  EXCEPT SELECT instrument, key_number FROM history WHERE change IN ('retired', 'revoked')
  EXCEPT SELECT instrument, replaces FROM history WHERE change = 'rotated'
), life AS (
  SELECT *, row_number() OVER (PARTITION BY instrument, change ORDER BY height DESC, transaction_index DESC, event_index DESC) AS age
  FROM instrument_life
)
SELECT i.instrument, coalesce(t.operator, i.operator) AS operator, coalesce(v.effective_time, m.verified) AS verified, m.seal_broken
FROM instruments i
JOIN meters m ON m.instrument = i.instrument
LEFT JOIN life v ON v.instrument = i.instrument AND v.change = 'verified' AND v.age = 1
LEFT JOIN life t ON t.instrument = i.instrument AND t.change = 'transferred' AND t.age = 1
WHERE i.instrument IN (SELECT instrument FROM keys_in_use)
  AND (m.seal_broken OR coalesce(v.verified_until, m.verified + INTERVAL '8 years') <= (SELECT max(block_time) FROM blocks))
ORDER BY i.height, i.transaction_index;
