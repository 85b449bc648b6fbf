import type { ContractSettings } from '../../engine/contract.ts'
import { object, type Static, Type } from '../../engine/type.ts'
import { settingProperties, settings } from '../settings.ts'

const Margin = Type.Integer({ minimum: 2_000, maximum: 200_000 })

const SurveyRules = object({
  /** The systematic error that all fleets may share, for each method. Only a shortage beyond it counts as evidence. */
  marginsPpm: object({ level: Margin, counter: Margin, odometer: Margin }),
  /**
   * How many of a station's strongest accusers are ignored. Up to this many organizations can collude without making a
   * station suspect.
   */
  leftOut: Type.Integer({ minimum: 1, maximum: 16 }),
  /** The odds required for a `lead` or `suspect` verdict. */
  odds: Type.Integer({ minimum: 10, maximum: 1_000_000 }),
  /** How many months a result counts after its period ends. */
  lifeMonths: Type.Integer({ minimum: 1, maximum: 240 }),
})

export type SurveyRules = Static<typeof SurveyRules>

export const SURVEY_RULES: SurveyRules = {
  marginsPpm: { level: 10_000, counter: 10_000, odometer: 30_000 },
  leftOut: 1,
  odds: 20,
  lifeMonths: 12,
}

/** `surveys` is optional, so that a proposal written for 1.0.0 stays valid. It then takes its default value. */
export const settingsWithSurveys = {
  schema: object({ ...settingProperties, surveys: Type.Optional(SurveyRules) }),
  defaults: { ...settings.defaults, surveys: SURVEY_RULES },
} satisfies ContractSettings

export type SurveySettings = { readonly surveys: SurveyRules }
