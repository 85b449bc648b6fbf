import { HeightArgument, Limit } from '../../engine/argument-types.ts'
import { defineQuery } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { fieldsIf } from '../../engine/version-table.ts'
import { versionProblem } from '../algorithms/evaluation.ts'
import { System } from '../arguments.ts'
import { calibrationId, calibrations } from '../calibration/records.ts'
import { canRunUnder } from '../software/can-run.ts'
import { softwareVersions } from '../software/records.ts'
import type { Rules } from '../versions.ts'
import { logs, systems } from './records.ts'

export const system = (rules: Rules) =>
  defineQuery({
    summary: 'A measuring system, its device values, and the end of its event log.',
    args: object({ system: System }),
    refusals: ['measuring/unknown-system'],
    handler(ctx, { system: name }) {
      const record = systems.need(ctx, name, 'measuring/unknown-system')
      const calibration = calibrations.get(ctx.state, calibrationId(record)) ?? null
      return {
        ...record,
        log: logs.get(ctx.state, name) ?? null,
        ...fieldsIf(rules.appliesDeviceValues, { calibration }),
      }
    },
  })

export const systemList = defineQuery({
  summary: 'Measuring systems sorted by name.',
  args: object({ limit: Type.Optional(Limit), after: Type.Optional(System) }),
  refusals: [],
  handler: (ctx, page) => systems.list(ctx, page),
})

/** WELMEC 7.2 (P1/U2) requires software to identify itself on request. */
export const identify = (rules: Rules) =>
  defineQuery({
    summary: "A system's software: versions, hashes, approvals, and which version may be used at a given height.",
    args: object({ system: System, height: HeightArgument }),
    refusals: ['measuring/unknown-system'],
    async handler(ctx, { system: name, height }) {
      const record = systems.need(ctx, name, 'measuring/unknown-system')
      const versions = await softwareVersions.list(ctx, { within: record.software })
      return {
        system: name,
        software: record.software,
        contract: ctx.producer(),
        versions: versions.map((value) => ({
          version: value.version,
          algorithm: value.algorithm,
          codeHash: value.codeHash,
          parametersHash: value.parametersHash,
          certificate: value.certificate,
          approvedBy: value.approvals.map(({ organization }) => organization),
          status: versionProblem(value, height, (it) => canRunUnder(rules, ctx.state, it)) ?? 'in-force',
        })),
      }
    },
  })
