import { hashOf } from '../support.ts'
import { pump, result, SurveyChain } from './survey-chain.ts'

/** Produces every refusal that fuel 1.1.0 to 1.4.0 add, for refusals.test.ts. */

const call = (method: string, from: string, args: object) => () => new SurveyChain('1.3.0').do(method, from, args).code
const report = (changes: object) => () => {
  const chain = new SurveyChain('1.3.0')
  return chain.do('reportSurvey', 'bus', chain.reportArgs([result('a', -1)], changes)).code
}
const ask = (query: string, args: object) => () =>
  new SurveyChain('1.3.0').read<string>(query, args).catch((error: Error) => error.message)
/** Withdraws an inspection of pump 3 that `version` has recorded. */
const withdrawal = (version: string, from: string, changes: object) => () => {
  const chain = new SurveyChain(version)
  const named = { station: 'sp/a', pump: '3' }
  chain.must('inspectStation', 'watch', { ...named, passed: true })
  const { height } = chain
  if (version !== '1.4.0') chain.switchTo('1.4.0')
  return chain.do('withdrawInspection', from, { ...named, height, reason: '', ...changes }).code
}

export const SURVEY_CASES = {
  'fuel.listStations fuel/foreign-register': call('listStations', 'inmetro', {
    region: 'sp',
    stations: [{ id: 'a', name: 'x' }],
  }),
  'fuel.inspectStation fuel/unlisted-station': call('inspectStation', 'watch', { station: 'sp/x', passed: true }),
  'fuel.inspectStation fuel/bad-date': call('inspectStation', 'watch', { station: 'sp/a', passed: true, dateMs: 9e12 }),
  'fuel.withdrawInspection fuel/unlisted-station': withdrawal('1.4.0', 'watch', { station: 'sp/x' }),
  'fuel.withdrawInspection fuel/not-newest-inspection': withdrawal('1.4.0', 'watch', { height: 0 }),
  'fuel.withdrawInspection fuel/foreign-inspection': withdrawal('1.4.0', 'inmetro', {}),
  'fuel.withdrawInspection fuel/final-inspection': withdrawal('1.3.0', 'watch', {}),
  'fuel.reportSurvey fuel/bad-period': report({ from: '2026-05' }),
  'fuel.reportSurvey fuel/survey-mismatch': report({ offset: 1, total: 2 }),
  'fuel.reportSurvey fuel/unlisted-station': report({ results: [result('x', 0)] }),
  'fuel.reportSurvey fuel/duplicate-pump': report({ results: [result('a', 0, { pumps: [pump(3, 0), pump(3, -1)] })] }),
  'fuel.withdrawResults fuel/unlisted-station': call('withdrawResults', 'bus', { stations: ['sp/x'] }),
  'fuel.withdrawResults fuel/no-result': call('withdrawResults', 'bus', { stations: ['sp/a'] }),
  'fuel.stationRanking fuel/unknown-register': ask('stationRanking', { region: 'rj', timeMs: 0 }),
  'fuel.listedStations fuel/unknown-register': ask('listedStations', { region: 'rj' }),
  'fuel.stationVerdict fuel/unlisted-station': ask('stationVerdict', { station: 'sp/x', timeMs: 0 }),
  'fuel.survey fuel/unknown-survey': ask('survey', { organization: 'bus', survey: hashOf('') }),
}
