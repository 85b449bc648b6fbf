-- Which readings are not valid, and why?
-- docs/how-to/query-with-sql.md states its assumptions.
WITH history AS (
  SELECT instrument, height, change, effective_time, coalesce(replaces, key_number) AS key_number,
    row_number() OVER (ORDER BY height, transaction_index, event_index) AS step
  FROM instrument_history
), announced AS (
  -- The contract's newest announcement has all rejections and broken seals, after withdrawals and in the order of their dates.
  SELECT * FROM (
    SELECT *, lead(valid_from) OVER (PARTITION BY instrument, height, transaction_index, event_index ORDER BY item_index) AS valid_until,
      rank() OVER (PARTITION BY instrument ORDER BY height DESC, transaction_index DESC, event_index DESC) AS age
    FROM instrument_statuses
  ) AS spans WHERE age = 1
), revoked AS (
  SELECT instrument, key_number, min(effective_time) AS since FROM history WHERE change = 'revoked' GROUP BY 1, 2
), corrected AS (
  SELECT DISTINCT ON (instrument, key_number) instrument, key_number, active_since
  FROM instrument_life WHERE active_since IS NOT NULL
  ORDER BY instrument, key_number, height DESC, transaction_index DESC
), stated AS (
  SELECT r.*, k.since AS revoked_since, c.active_since,
    to_timestamp(CAST(t.result -> 'legal' ->> 'localMs' AS bigint) / 1000) AS local_time
  FROM readings r
  JOIN transactions t USING (height, transaction_index)
  LEFT JOIN revoked k USING (instrument, key_number)
  LEFT JOIN corrected c USING (instrument, key_number)
), dated AS (
  -- A local time without a zone can be up to 14 hours ahead of UTC, or 12 hours behind it.
  SELECT *, coalesce(local_time - INTERVAL '14 hours', judged_time, TIMESTAMPTZ '9999-12-31') AS earliest,
    coalesce(local_time - INTERVAL '14 hours', judged_time) > (SELECT max(block_time) FROM transactions) + INTERVAL '5 minutes' AS is_later
  FROM stated
), moments AS (
  SELECT transaction_id, instrument, key_number, active_since, earliest AS moment FROM dated
  UNION
  SELECT transaction_id, instrument, key_number, active_since, active_since FROM dated
  WHERE active_since BETWEEN earliest AND local_time + INTERVAL '12 hours' AND active_since <= block_time
  UNION
  SELECT d.transaction_id, d.instrument, d.key_number, d.active_since, h.effective_time
  FROM dated d
  JOIN (SELECT instrument, effective_time FROM history UNION SELECT instrument, valid_from FROM announced) h USING (instrument)
  WHERE h.effective_time BETWEEN d.earliest AND d.local_time + INTERVAL '12 hours' AND h.effective_time <= d.block_time
), statuses AS (
  SELECT m.transaction_id, m.moment, CASE
    WHEN bool_or(change = 'revoked') THEN 'the key was already revoked'
    WHEN bool_or(change IN ('retired', 'rotated')) THEN 'the key was already retired'
    WHEN m.moment < min(m.active_since) THEN 'the key was not yet active'
    WHEN max(step) FILTER (WHERE change = 'suspended' AND h.key_number IS NULL)
       = max(step) FILTER (WHERE change IN ('suspended', 'resumed') AND h.key_number IS NULL)
      OR max(step) FILTER (WHERE change = 'suspended' AND h.key_number IS NOT NULL)
       = max(step) FILTER (WHERE change IN ('suspended', 'resumed') AND h.key_number IS NOT NULL) THEN 'the key was suspended'
    -- Only a version before pki 2.4.0 changes a seal without an announcement.
    WHEN coalesce(
        max(step) FILTER (WHERE change IN ('seal-broken', 'seal-renewed') AND h.height > coalesce(s.height, 0))
          = coalesce(max(step) FILTER (WHERE change = 'seal-broken'), 0),
        bool_or(s.condition IN ('rejected', 'seal-broken')))
      THEN CASE WHEN bool_or(s.condition = 'rejected') THEN 'the instrument had been rejected' ELSE 'the seal was broken' END
    END AS fault
  FROM moments m
  LEFT JOIN announced s ON s.instrument = m.instrument
    AND s.valid_from <= m.moment AND coalesce(m.moment < s.valid_until, true)
  LEFT JOIN history h ON h.instrument = m.instrument
    AND coalesce(h.key_number, m.key_number) = m.key_number AND h.effective_time <= m.moment
  GROUP BY m.transaction_id, m.moment
), faults AS (
  SELECT transaction_id, min(fault) AS fault, max(moment) FILTER (WHERE fault IS NULL) AS last_without_fault
  FROM statuses GROUP BY transaction_id
), judged AS (
  SELECT *, CASE
    WHEN is_later AND coalesce(fault, '') NOT IN ('the key was already revoked', 'the key was already retired') THEN NULL
    WHEN revoked_since <= block_time OR last_without_fault IS NULL THEN true
    -- A gateway may have exported its verdict before the entry that caused it was withdrawn.
    WHEN legal_verdict = 'not-entitled'
      THEN nullif(instrument NOT IN (SELECT instrument FROM instrument_withdrawals), false)
    WHEN legal_verdict = 'undecided' AND active_since IS NULL AND last_without_fault < (
      SELECT max(effective_time) FROM history h
      WHERE h.instrument = d.instrument AND h.key_number = d.key_number AND change = 'endorsed' AND effective_time <= judged_time
    ) THEN true
    WHEN legal_verdict = 'entitled' AND fault IS NULL THEN false
    END AS invalid
  FROM dated d JOIN faults USING (transaction_id)
), unknown AS (
  SELECT CAST(sum(records) - (SELECT count(*) FROM readings JOIN fleet_batches USING (height, transaction_index)) AS bigint) AS records
  FROM fleet_batches
), answers AS (
  SELECT height, transaction_index, instrument, key_number, counter, value, unit, invalid, transaction_id, CASE
      WHEN NOT invalid THEN 'the key was entitled at the time of the record'
      WHEN invalid IS NULL AND is_later THEN 'the record is dated later than what is known about its key'
      WHEN invalid IS NULL AND legal_verdict = 'not-entitled' THEN 'the gateway may have judged the record by an entry that is now withdrawn'
      WHEN invalid IS NULL THEN 'the time zone is not signed, and the key was entitled only at some of the possible times'
      WHEN revoked_since <= block_time AND earliest < revoked_since
        THEN 'the record is dated before the revocation, but was not anchored by then; a stolen key can state any time'
      WHEN local_time IS NULL OR revoked_since <= earliest THEN coalesce(fault, 'the key was not entitled') || ' at the time of the record'
      ELSE 'the time zone is not signed, and the key was entitled at none of the possible times'
    END AS reason, CASE WHEN local_time IS NULL THEN signed_time END AS signed_time, block_time, 1 AS records
  FROM judged WHERE revoked_since IS NOT NULL OR invalid IS NOT false
  UNION ALL
  SELECT height, transaction_index, instrument, key_number, first_counter, NULL, NULL, nullif(since <= block_time, false), transaction_id,
    CASE WHEN since <= block_time THEN 'the key was already revoked when the batch was anchored'
      ELSE 'each record of a batch has a verdict of its own' END, NULL, block_time, records
  FROM instrument_batches LEFT JOIN revoked USING (instrument, key_number)
  WHERE instrument IN (SELECT instrument FROM history WHERE change IN ('revoked', 'suspended', 'seal-broken'))
    OR instrument IN (SELECT instrument FROM announced WHERE condition IN ('rejected', 'seal-broken'))
    OR instrument IN (SELECT instrument FROM instrument_life WHERE change = 'exchanged' OR active_since IS NOT NULL)
  UNION ALL
  SELECT NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL,
    'records in fleet batches are not judged, because the ledger does not know their meters', NULL, NULL, records
  FROM unknown WHERE records > 0
)
SELECT instrument, key_number, counter, value, unit, invalid, transaction_id, reason, signed_time, block_time, records
FROM answers
ORDER BY height NULLS LAST, transaction_index;
