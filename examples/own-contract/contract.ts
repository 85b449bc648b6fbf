import { defineContract, Limit, Name, Type } from 'etalon/contracts'
import { conforms, errorMax } from './limits.js'
import { weights } from './records.js'

export const weightRegistry = defineContract({
  name: 'weights',
  summary: 'Reference weights and their calibrations according to OIML R 111.',
  // A refusal needs no entry here. With one, clients show its remedy.
  refusals: {
    'weights/own-weight': {
      title: 'A laboratory cannot calibrate its own weights for others to rely on',
      remedy: 'Have another laboratory calibrate the weight.',
    },
  },
  methods: {
    register: {
      summary: 'Registers a reference weight of the caller.',
      args: {
        id: Name,
        nominalGram: Type.Integer({ minimum: 100, maximum: 20_000 }),
        accuracyClass: Type.Union([Type.Literal('F1'), Type.Literal('F2'), Type.Literal('M1')]),
      },
      handler(ctx, { id, nominalGram, accuracyClass }) {
        const owner = ctx.caller.organization
        weights.needFree(ctx, id, 'weights/exists')
        if (errorMax({ nominalGram, accuracyClass }) === undefined) {
          return ctx.refuse('weights/not-in-r111', `no limit for ${nominalGram} g in class ${accuracyClass}`)
        }
        weights.set(ctx.state, id, { id, owner, nominalGram, accuracyClass, calibration: null })
        ctx.emit('weights/registered', { id, owner, nominalGram, accuracyClass })
        return { id }
      },
    },

    calibrate: {
      summary: 'Records a calibration and whether the weight conforms to its class.',
      args: {
        id: Name,
        errorMicrogram: Type.Integer({ minimum: -10_000_000, maximum: 10_000_000 }),
        uncertaintyMicrogram: Type.Integer({ minimum: 1, maximum: 10_000_000 }),
      },
      roles: ['laboratory', 'nmi'],
      signed: true,
      handler(ctx, { id, errorMicrogram, uncertaintyMicrogram }) {
        const laboratory = ctx.caller.organization
        const weight = weights.need(ctx, id, 'weights/unknown')
        if (weight.owner === laboratory) return ctx.refuse('weights/own-weight', `${laboratory} owns ${id}`)
        const result = conforms(errorMax(weight) ?? 0, errorMicrogram, uncertaintyMicrogram)
        const calibration = { laboratory, errorMicrogram, uncertaintyMicrogram, conforms: result, timeMs: ctx.timeMs }
        weights.set(ctx.state, id, { ...weight, calibration })
        ctx.emit('weights/calibrated', { id, ...calibration })
        return { id, conforms: result }
      },
    },
  },
  queries: {
    weight: {
      summary: 'One reference weight with its last calibration.',
      args: { id: Name },
      handler: (ctx, { id }) => weights.need(ctx, id, 'weights/unknown'),
    },

    weights: {
      summary: 'Reference weights in ascending order of their ids. `after` is the last id of the previous page.',
      args: { limit: Type.Optional(Limit), after: Type.Optional(Name) },
      handler: (ctx, page) => weights.list(ctx, page),
    },
  },
})
