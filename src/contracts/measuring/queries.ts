import { Hash, HeightArgument, Limit, Name } from '../engine/argument-types.ts'
import { defineQuery, type StateView } from '../engine/contract.ts'
import { object, Type } from '../engine/type.ts'
import { ALGORITHMS } from './algorithms/built-in.ts'
import { evaluate, findingHash, inputHash, isShipped, versionProblem } from './algorithms/evaluation.ts'
import { logs, type SoftwareRecord, softwareVersions, systems } from './records.ts'
import { Inputs } from './schemas.ts'
import { Version } from './software/propose.ts'
import { System } from './systems/register.ts'

/** Creates the `identify` query. WELMEC 7.2 (P1/U2) requires software to identify itself on request. */
export const identifyWith = (canRun: (state: StateView, record: SoftwareRecord) => boolean) =>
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
          status: versionProblem(value, height, (it) => canRun(ctx.state, it)) ?? 'in-force',
        })),
      }
    },
  })

export const queries = {
  algorithms: defineQuery({
    summary: "This release's algorithms and their code hashes.",
    args: object({}),
    refusals: [],
    handler: () =>
      [...ALGORITHMS].map(([algorithm, { kind, codeHash, summary }]) => ({ algorithm, kind, codeHash, summary })),
  }),

  version: defineQuery({
    summary: 'One software version.',
    args: object({ software: Name, version: Version }),
    refusals: ['measuring/unknown-version'],
    handler(ctx, { software, version: name }) {
      const record = softwareVersions.need(ctx, [software, name], 'measuring/unknown-version')
      return record
    },
  }),

  versions: defineQuery({
    summary: "The software's versions, sorted by name.",
    args: object({ software: Name, limit: Type.Optional(Limit), after: Type.Optional(Version) }),
    refusals: [],
    handler: (ctx, { software, ...page }) => softwareVersions.list(ctx, { ...page, within: software }),
  }),

  system: defineQuery({
    summary: 'A measuring system and the end of its event log.',
    args: object({ system: System }),
    refusals: ['measuring/unknown-system'],
    handler(ctx, { system: name }) {
      const record = systems.need(ctx, name, 'measuring/unknown-system')
      return { ...record, log: logs.get(ctx.state, name) ?? null }
    },
  }),

  systems: defineQuery({
    summary: 'Measuring systems sorted by name.',
    args: object({ limit: Type.Optional(Limit), after: Type.Optional(System) }),
    refusals: [],
    handler: (ctx, page) => systems.list(ctx, page),
  }),

  identify: identifyWith((_state, record) => isShipped(record)),

  reevaluate: defineQuery({
    summary: 'Recomputes an earlier result from its raw data, using the original version.',
    args: object({ software: Name, version: Version, inputs: Inputs, inputHash: Hash, findingHash: Hash }),
    refusals: ['measuring/unknown-version', 'measuring/other-code', 'measuring/input-differs', 'measuring/bad-input'],
    handler(ctx, { software, version: name, inputs, inputHash: expectedInput, findingHash: expected }) {
      const record = softwareVersions.need(ctx, [software, name], 'measuring/unknown-version')
      if (!isShipped(record)) {
        return ctx.refuse(
          'measuring/other-code',
          `this release does not contain the approved code of ${record.algorithm}`,
        )
      }
      const hash = inputHash(ctx.crypto, inputs)
      if (hash !== expectedInput) return ctx.refuse('measuring/input-differs', `the raw data have the hash ${hash}`)
      const evaluated = evaluate(ctx.crypto, record, inputs)
      if ('problem' in evaluated) return ctx.refuse('measuring/bad-input', evaluated.problem)
      const { finding } = evaluated
      const found = findingHash(ctx.crypto, finding)
      return { same: found === expected, finding, findingHash: found, producer: ctx.producer() }
    },
  }),
}
