/** Generates the transactions for `etalon up`. */

export { startDemoGateway } from './gateway.js'
export { HOUSEHOLD_OPERATOR, SERIES_FILE } from './households.js'
export { energyReading, ocmfRecord } from './ocmf.js'
export { SMART_METER_FILE } from './smart-meter.js'
export { SESSION_FILE } from './station.js'
export { DEMO_CLUB, DEMO_REGION, DEMO_STATEMENT, surveyScene } from './survey.js'
export { DemoWorld } from './world.js'
