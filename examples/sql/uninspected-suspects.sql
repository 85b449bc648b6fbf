-- Which suspect dispensers has nobody inspected yet?
-- docs/how-to/query-with-sql.md states its assumptions.
WITH latest AS (
  SELECT *, row_number() OVER (PARTITION BY dispenser ORDER BY height DESC, transaction_index DESC) AS age
  FROM verdicts
)
SELECT v.region, v.dispenser, v.block_time AS suspect_since,
  (SELECT count(*) FROM refuels r WHERE r.dispenser = v.dispenser AND r.counting = 'counted') AS refuels
FROM latest v
WHERE v.age = 1 AND v.verdict = 'suspect'
  AND NOT EXISTS (
    SELECT 1 FROM inspections i
    WHERE i.dispenser = v.dispenser
      AND (i.height > v.height OR (i.height = v.height AND i.transaction_index > v.transaction_index))
  )
ORDER BY v.height, v.transaction_index, v.item_index;
