import { group } from '../../command.js'
import { anchorBatch, checkRecord, extract } from './batch.js'
import { bills } from './bills.js'
import { importList } from './import.js'
import { inspect, license, repair } from './inspections.js'
import { correctEndorsement, correctSerial, exchange, setVerification, transfer } from './legal-life.js'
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
} from './life.js'
import { list } from './list.js'
import { readings } from './readings.js'
import { anchor, signRecord, verifyRecord } from './records.js'
import { series } from './series.js'
import { check, proof, show, status } from './status.js'
import { resume, suspend } from './suspensions.js'
import { verifyFile } from './verify-offline.js'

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
