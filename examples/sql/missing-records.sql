-- Which meters have missing records?
-- docs/how-to/query-with-sql.md states its assumptions.
WITH anchored AS (
  SELECT instrument, 1 AS records, gap AS missing FROM readings
  UNION ALL
  SELECT instrument, records, gap + missing FROM instrument_batches
), transfers AS (
  SELECT DISTINCT ON (instrument) instrument, operator FROM instrument_life WHERE change = 'transferred'
  ORDER BY instrument, height DESC, transaction_index DESC
), unknown AS (
  SELECT CAST(sum(records) - (SELECT count(*) FROM readings JOIN fleet_batches USING (height, transaction_index)) AS bigint) AS records
  FROM fleet_batches
)
SELECT i.instrument, coalesce(t.operator, i.operator) AS operator, CAST(sum(a.records) AS bigint) AS records, CAST(sum(a.missing) AS bigint) AS missing,
  'anchored neither alone nor in a batch of this meter' AS note
FROM anchored a
JOIN instruments i ON i.instrument = a.instrument
LEFT JOIN transfers t ON t.instrument = i.instrument
GROUP BY 1, 2
HAVING sum(a.missing) > 0
UNION ALL
SELECT NULL, NULL, records, NULL, 'records in fleet batches are not checked, and may include the missing ones'
FROM unknown WHERE records > 0
ORDER BY missing DESC NULLS LAST, instrument;
