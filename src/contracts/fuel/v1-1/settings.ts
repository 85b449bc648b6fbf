import type { ContractSettings } from '../../engine/contract.js'
import { object, type Static, Type } from '../../engine/type.js'
import { settings as before, settingProperties } from '../settings.js'

const Margin = Type.Integer({ minimum: 2_000, maximum: 200_000 })

const SurveyRules = object({
  /** What all fleets may get wrong alike with each method. Only a shortage beyond it is evidence. */
  marginsPpm: object({ level: Margin, counter: Margin, odometer: Margin }),
  /** Strongest accusers of a station that are left out. So many organizations can lie together without making a suspect. */
  leftOut: Type.Integer({ minimum: 1, maximum: 16 }),
  /** Evidence that makes a lead or a suspect. */
  odds: Type.Integer({ minimum: 10, maximum: 1_000_000 }),
  /** Time after the end of its period for which a result counts. */
  lifeMonths: Type.Integer({ minimum: 1, maximum: 240 }),
})

export type SurveyRules = Static<typeof SurveyRules>

export const SURVEY_RULES: SurveyRules = {
  marginsPpm: { level: 10_000, counter: 10_000, odometer: 30_000 },
  leftOut: 1,
  odds: 20,
  lifeMonths: 12,
}

/** `surveys` is optional, so that a proposal written for 1.0.0 stays valid. The defaults then fill it. */
export const settings = {
  schema: object({ ...settingProperties, surveys: Type.Optional(SurveyRules) }),
  defaults: { ...before.defaults, surveys: SURVEY_RULES },
} satisfies ContractSettings

export type SurveySettings = { readonly surveys: SurveyRules }
