import { Hash, Name } from '../../engine/argument-types.ts'
import { defineQuery } from '../../engine/contract.ts'
import { object } from '../../engine/type.ts'
import { evaluate, findingHash, inputHash, isShipped } from '../algorithms/evaluation.ts'
import { Version } from '../arguments.ts'
import { Inputs } from '../schemas.ts'
import { isCode, softwareVersions } from '../software/records.ts'
import type { Rules } from '../versions.ts'

export const reevaluate = (rules: Rules) =>
  defineQuery({
    summary: 'Recomputes an earlier result from its raw data, using the original version.',
    args: object({ software: Name, version: Version, inputs: Inputs, inputHash: Hash, findingHash: Hash }),
    refusals: ['measuring/unknown-version', 'measuring/other-code', 'measuring/input-differs', 'measuring/bad-input'],
    handler(ctx, { software, version: name, inputs, inputHash: expectedInput, findingHash: expected }) {
      const record = softwareVersions.need(ctx, [software, name], 'measuring/unknown-version')
      // Custom code is untrusted, and anyone can send a query.
      if (rules.runsCode && isCode(record))
        return ctx.refuse('measuring/other-code', `${name} is code, which only etalon measure reevaluate runs`)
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
  })
