import { type Definition, fieldsIf, when } from '../engine/version-table.ts'
import { GOVERNANCE } from '../governance/model.ts'
import { calibrate } from './calibration/calibrate.ts'
import { events } from './events.ts'
import { completeFile, upload, uploadFile } from './files/upload.ts'
import { refusals } from './refusals.ts'
import { measureAttested } from './results/attested.ts'
import { measure, measureCode, measureSigned } from './results/measure.ts'
import { reevaluate } from './results/reevaluate.ts'
import { settings } from './settings.ts'
import { approve } from './software/approve.ts'
import { propose, proposeCode, proposeProgram } from './software/propose.ts'
import { algorithms, code, version, versions } from './software/queries.ts'
import { withdraw } from './software/withdraw.ts'
import { identify, system, systemList } from './systems/queries.ts'
import { register, retire } from './systems/register.ts'
import type { Rules } from './versions.ts'

/**
 * Distributed measuring systems. Sensors send raw data, and the result is computed with an approved version of the
 * legally relevant software. The ledger contains the approved versions with their hashes, and the receipt names the one
 * that was used.
 */
export const measuring = (rules: Rules) =>
  ({
    name: 'measuring',
    summary: 'Approved measuring software, the systems that use it, and reproducible results.',
    reads: ['identity', ...when(rules.checksOrigin, 'pki'), ...when(rules.runsPrograms, GOVERNANCE)],
    events,
    refusals,
    methods: {
      propose: propose(rules),
      approve: approve(rules),
      withdraw: withdraw(rules),
      register: register(rules),
      retire,
      measure: measure(rules),
      upload,
      proposeCode: proposeCode(rules),
      measureSigned: measureSigned(rules),
      measureCode: measureCode(rules),
      uploadFile: uploadFile(rules),
      completeFile: completeFile(rules),
      proposeProgram: proposeProgram(rules),
      measureAttested: measureAttested(rules),
      calibrate: calibrate(rules),
    },
    queries: {
      algorithms,
      version,
      versions,
      system: system(rules),
      systems: systemList,
      identify: identify(rules),
      reevaluate: reevaluate(rules),
      code,
    },
    ...fieldsIf(rules.runsPrograms, { settings: settings(rules) }),
  }) satisfies Definition<keyof typeof refusals>
