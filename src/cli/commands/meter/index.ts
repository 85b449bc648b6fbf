import { group } from '../../command.ts'
import { anchorBatch, checkRecord, extract } from './batch.ts'
import { bills } from './bills.ts'
import { importList } from './import.ts'
import { inspect, license, repair } from './inspections.ts'
import { correctEndorsement, correctSerial, exchange, setVerification, transfer } from './legal-life.ts'
import {
  addKey,
  approveType,
  breakSeal,
  emergencyRotate,
  endorse,
  propose,
  renewSeal,
  retire,
  revoke,
  rotate,
  statement,
  withdrawType,
} from './life.ts'
import { list } from './list.ts'
import { readings } from './readings.ts'
import { anchor, signRecord, verifyRecord } from './records.ts'
import { report } from './report.ts'
import { series } from './series.ts'
import { check, proof, show, status } from './status.ts'
import { resume, suspend } from './suspensions.ts'
import { verifyFile } from './verify-offline.ts'

export const meter = group('meter')
  .addCommand(propose)
  .addCommand(importList)
  .addCommand(addKey)
  .addCommand(rotate)
  .addCommand(emergencyRotate)
  .addCommand(statement)
  .addCommand(endorse)
  .addCommand(suspend)
  .addCommand(resume)
  .addCommand(retire)
  .addCommand(revoke)
  .addCommand(breakSeal)
  .addCommand(renewSeal)
  .addCommand(setVerification)
  .addCommand(inspect)
  .addCommand(license)
  .addCommand(repair)
  .addCommand(transfer)
  .addCommand(exchange)
  .addCommand(correctSerial)
  .addCommand(correctEndorsement)
  .addCommand(approveType)
  .addCommand(withdrawType)
  .addCommand(list)
  .addCommand(report)
  .addCommand(show)
  .addCommand(status)
  .addCommand(proof)
  .addCommand(check)
  .addCommand(signRecord)
  .addCommand(anchor)
  .addCommand(verifyRecord)
  .addCommand(readings)
  .addCommand(series)
  .addCommand(bills)
  .addCommand(verifyFile)
  .addCommand(anchorBatch)
  .addCommand(extract)
  .addCommand(checkRecord)
