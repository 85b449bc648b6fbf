import type { Table } from './columns.ts'
import { CHAIN } from './groups/chain.ts'
import { FUEL } from './groups/fuel.ts'
import { IDENTITY } from './groups/identity.ts'
import { LOGBOOK } from './groups/logbook.ts'
import { DEVICES, INSTRUMENT_CHECKS, MEASURING, PROGRAMS, RETIREMENTS, SIGNED_MEASURING } from './groups/measuring.ts'
import { APPROVALS, LEGAL_LIFE, PKI } from './groups/pki.ts'
import { PUMPS } from './groups/pumps.ts'
import { REGISTER } from './groups/register.ts'
import { STATIONS } from './groups/stations.ts'
import { SUSPENSIONS } from './groups/suspensions.ts'

export type { ColumnType } from './cells.ts'
export type { Column, Table } from './columns.ts'

/**
 * Lists all tables that the ledger is exported to, in the order in which they were added. docs/reference/tables.md is
 * generated from them.
 */

/** Increase this whenever the rows that a block produces change. Tables and columns are only ever added. */
export const SCHEMA_VERSION: number = 10

const ALL = {
  ...CHAIN,
  ...PKI,
  ...FUEL,
  ...MEASURING,
  ...LOGBOOK,
  ...LEGAL_LIFE,
  ...STATIONS,
  ...SIGNED_MEASURING,
  ...PROGRAMS,
  ...DEVICES,
  ...INSTRUMENT_CHECKS,
  ...PUMPS,
  ...SUSPENSIONS,
  ...APPROVALS,
  ...RETIREMENTS,
  ...REGISTER,
  ...IDENTITY,
}

export type TableName = keyof typeof ALL

export const TABLES: Readonly<Record<TableName, Table>> = ALL

export const TABLE_NAMES = Object.keys(ALL) as readonly TableName[]

/** Returns the tables that a folder or a database of this schema version lacks. */
export const tablesAfter = (version: number): readonly TableName[] =>
  TABLE_NAMES.filter((name) => (TABLES[name].added ?? 1) > version)

/** The tables that gained columns or events after they were added. An earlier release's rows in them are replaced. */
export const REVISED_TABLES: readonly TableName[] = TABLE_NAMES.filter((name) => {
  const { revised, columns } = TABLES[name]
  return revised !== undefined || columns.some(({ added }) => added !== undefined)
})

/**
 * The tables that an earlier release's export or database may lack, in whole or in part. They are backfilled from
 * `events` and `transactions`.
 */
export const LATER_TABLES: readonly TableName[] = [...new Set([...tablesAfter(1), ...REVISED_TABLES])]

/** The events that produce rows in the `LATER_TABLES`. */
export const LATER_EVENTS: readonly string[] = LATER_TABLES.flatMap((name) => TABLES[name].events ?? [])
