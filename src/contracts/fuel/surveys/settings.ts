import type { ContractSettings } from '../../engine/contract.ts'
import { object, type Static, Type } from '../../engine/type.ts'
import { defaultCountries, settingProperties, settings } from '../settings.ts'
import type { Rules } from '../versions.ts'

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
const WithSurveys = object({ ...settingProperties, surveys: Type.Optional(SurveyRules) })

/** Returns a version's settings. */
export function settingsFor(rules: Pick<Rules, 'takesSurveys' | 'followsPortaria227'>): ContractSettings {
  const defaults = { ...settings.defaults, countries: defaultCountries(rules) }
  if (!rules.takesSurveys) return { schema: settings.schema, defaults }
  return { schema: WithSurveys, defaults: { ...defaults, surveys: SURVEY_RULES } }
}

export type SurveySettings = { readonly surveys: SurveyRules }
