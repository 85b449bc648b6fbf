import type { Contract } from '../engine/contract.ts'
import { analyse } from './analysis/analyse.ts'
import { inspect } from './dispensers/inspect.ts'
import { queries } from './dispensers/queries.ts'
import {
  openRegion,
  registerDispenser,
  registerStation,
  registerVehicle,
  rotateKey,
  withdrawDispenser,
} from './dispensers/register.ts'
import { commit, declare, reveal } from './refuels/refuel.ts'
import { refusals } from './refusals.ts'
import { settings } from './settings.ts'

/**
 * Field surveillance of fuel dispensers. Vehicles measure the fuel that they receive, dispensers declare the volume
 * that they sold, and over many vehicles the noise averages out. docs/explanation/contracts/fuel.md describes the
 * method and its limits.
 */
export const fuel = {
  name: 'fuel',
  version: '1.0.0',
  summary: 'Field surveillance of fuel dispensers, using the vehicles that refuel at them.',
  reads: ['pki'],
  events: {
    'fuel/registered': 'An organization registered a region, station, dispenser or vehicle.',
    'fuel/status-changed': 'A dispenser was condemned, returned to service, or withdrawn.',
    'fuel/key-rotated': 'A vehicle has a new pseudonym key.',
    'fuel/refuelled': 'A refuel was settled: the declared volume, the measured volume, and whether it counts.',
    'fuel/inspected': 'The result of an on-site inspection, and whether it cleared or confirmed a suspicion.',
    'fuel/analysed': 'A region was analysed: number of readings, noise, share of fraud, number of suspects.',
    'fuel/verdict-changed': 'Dispensers whose verdict changed since the previous analysis.',
  },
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
  },
  queries,
  settings,
} satisfies Contract<keyof typeof refusals>
