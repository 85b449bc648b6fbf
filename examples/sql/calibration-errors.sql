-- Which instruments showed a significant error at their last calibration?
-- docs/how-to/query-with-sql.md states its assumptions.
WITH errors AS (
  SELECT *, rank() OVER (PARTITION BY subject ORDER BY height DESC, transaction_index DESC) AS age
  FROM logbook_quantities
  WHERE category = 'calibration' AND name = 'error'
)
SELECT subject, value_text AS error, abs(value) - uncertainty AS excess, unit, transaction_id
FROM errors
WHERE age = 1 AND abs(value) > uncertainty
ORDER BY height, transaction_index, item_index;
