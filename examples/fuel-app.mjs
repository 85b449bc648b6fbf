// Registers a refuel that the sensor of a vehicle measured, and shows which dispensers to inspect first.
//
//   node examples/fuel-app.mjs market-1 north
//
// The dispenser and the region are those of the demo that `npm start` runs. The cars of its institute stand for a fleet, which
// would sign with a member key of its own organization: see docs/how-to/survey-stations.md.
import { randomBytes } from 'node:crypto'
import {
  commitArguments,
  commitReading,
  ed25519Signer,
  measuredVolume,
  nobleSuite,
  revealArguments,
} from 'etalon/client'
import { connect, resultOf } from './network.mjs'

const TANK_MICROLITRE = 50_000_000

const [dispenser = 'market-1', region = 'north'] = process.argv.slice(2)
const enroller = connect('nmi')

// The vehicle has a pseudonym with a key of its own.
const vehicle = `car-${randomBytes(4).toString('hex')}`
const signer = ed25519Signer(randomBytes(32))
resultOf(
  await enroller.submit('fuel', 'registerVehicle', {
    vehicle,
    tankMicrolitre: TANK_MICROLITRE,
    sensorClass: 'obd',
    key: signer.publicKey,
  }),
)

// 1. The vehicle commits to what it measured, without showing it. Levels are in ppm of the tank.
const levels = { before: Array(31).fill(120_000), after: Array(31).fill(715_000) }
const measured = measuredVolume(levels, TANK_MICROLITRE)
if (measured === undefined) throw new Error('the level did not rise')
const opening = commitReading(nobleSuite, { vehicle, dispenser, sequence: 1, stationary: true, ...measured })
resultOf(await enroller.submit('fuel', 'commit', await commitArguments(opening, signer)))

// 2. The dispenser declares what it sold. In reality, the owner of the station runs this part.
const { commitment } = opening
resultOf(await connect('utility').submit('fuel', 'declare', { dispenser, commitment, volumeMicrolitre: 30_000_000 }))

// 3. The vehicle opens its commitment. Neither side could adapt its value to the other one.
const { counting } = resultOf(await enroller.submit('fuel', 'reveal', revealArguments(opening)))
console.log(`${vehicle} measured ${measured.volumeMicrolitre / 1e6} L at ${dispenser}: ${counting}`)

// The order in which inspectors should visit the dispensers, from the last analysis of the region.
const { dispensers } = await enroller.query('fuel', 'ranking', { region })
for (const { rank, dispenser: id, verdict, readings } of dispensers) {
  console.log(`${rank}. ${id}: ${verdict}, ${readings} readings`)
}
