import { type Definition, either, when } from '../engine/version-table.ts'
import { IDENTITY } from '../identity/model.ts'
import { analyse } from './analysis/analyse.ts'
import { ranking, verdict } from './analysis/queries.ts'
import { inspect } from './dispensers/inspect.ts'
import { dispenser, parameters, region, station } from './dispensers/queries.ts'
import { openRegion, registerDispenser, registerStation, withdrawDispenser } from './dispensers/register.ts'
import { events } from './events.ts'
import { withdrawInspection } from './pumps/withdraw.ts'
import { commit, declare, refuel, reveal } from './refuels/refuel.ts'
import { registerVehicle, rotateKey, vehicle } from './refuels/vehicles.ts'
import { refusals } from './refusals.ts'
import * as retiredMethods from './retired/methods.ts'
import * as retiredQueries from './retired/queries.ts'
import { inspectStation } from './stations/inspect.ts'
import { listStations } from './stations/list.ts'
import { listedStations, stationVerdict } from './stations/queries.ts'
import { stationRanking } from './stations/ranking.ts'
import { reportSurvey, survey, withdrawResults } from './surveys/report.ts'
import { settingsFor } from './surveys/settings.ts'
import type { Rules } from './versions.ts'

/**
 * Field surveillance of fuel dispensers. Vehicles measure the fuel that they receive, dispensers declare the volume
 * that they sold, and over many vehicles the noise averages out. docs/explanation/contracts/fuel.md describes the
 * method and its limits.
 */
export const fuel = (rules: Rules) =>
  ({
    name: 'fuel',
    summary: "Monitors fuel stations using fleets' statements, and dispensers using the vehicles that refuel at them.",
    reads: ['pki', ...when(rules.takesSurveys, IDENTITY)],
    events,
    refusals,
    methods: {
      openRegion,
      registerStation,
      registerDispenser,
      withdrawDispenser,
      registerVehicle,
      rotateKey,
      commit,
      declare,
      reveal,
      inspect,
      analyse,
      listStations: either(rules.keepsDossiers, listStations(rules), retiredMethods.listStations),
      reportSurvey: either(rules.keepsDossiers, reportSurvey(rules), retiredMethods.reportSurvey),
      withdrawResults: either(rules.keepsDossiers, withdrawResults(rules), retiredMethods.withdrawResults),
      inspectStation: either(rules.keepsDossiers, inspectStation(rules), retiredMethods.inspectStation),
      withdrawInspection: withdrawInspection(rules),
    },
    queries: {
      verdict,
      ranking,
      dispenser,
      vehicle,
      station,
      refuel,
      region,
      parameters,
      stationRanking: either(rules.keepsDossiers, stationRanking(rules), retiredQueries.stationRanking),
      stationVerdict: either(rules.keepsDossiers, stationVerdict(rules), retiredQueries.stationVerdict),
      listedStations,
      survey,
    },
    settings: settingsFor(rules),
  }) satisfies Definition<keyof typeof refusals>
