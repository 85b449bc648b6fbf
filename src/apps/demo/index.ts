/** Generates the transactions for `etalon up`. */

export { startDemoGateway } from './gateway.ts'
export { HOUSEHOLD_OPERATOR, SERIES_FILE } from './households.ts'
export { energyReading, ocmfRecord } from './ocmf.ts'
export { SMART_METER_FILE } from './smart-meter.ts'
export { SESSION_FILE } from './station.ts'
export { DEMO_CLUB, DEMO_REGION, DEMO_STATEMENT, surveyScene } from './survey.ts'
export { DemoWorld } from './world.ts'
