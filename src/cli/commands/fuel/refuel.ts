import { ageWarnings, badLevels, countingWarnings, readLevels, toPpmOfTank } from '../../../apps/fuel/index.ts'
import { signDer } from '../../../apps/meters/index.ts'
import { readTableText } from '../../../apps/tables/index.ts'
import { nativeSuite } from '../../../base/crypto/native.ts'
import { EtalonError } from '../../../base/errors.ts'
import {
  commitArguments,
  commitReading,
  declarationStatement,
  measuredVolume,
  type RefuelOpening,
  revealArguments,
} from '../../../entries/client.ts'
import { readSecretFile, writeSecretFile } from '../../../node/keys/index.ts'
import { refuseExisting } from '../../../platform/new-file.ts'
import { submitting } from '../../command.ts'
import { confirm, YES } from '../../confirm.ts'
import { readInteger, say } from '../../output.ts'
import { readerOf, submitCall } from '../../submit/submit-call.ts'
import { memberIdentity } from '../../submit/submitter.ts'

const OPENING_FORMAT = 'etalon-fuel-opening-1'

/** Measures the volume and commits to it. The secret opening is saved before the commitment is submitted. */
export const commit = submitting('commit')
  .description("commit to a vehicle's measurement of a refuel, and save the secret opening")
  .argument('<vehicle>', 'pseudonym of the vehicle')
  .argument('<dispenser>', 'id of the dispenser')
  .requiredOption('--levels <file>', 'tank levels: JSON with `before` and `after` arrays, or CSV')
  .option('--percent', 'levels are in per cent of the tank, as in OBD (default: the unit in the header, or ppm)')
  .option(
    '--rows <ranges>',
    'rows of the table before and after the refuel, such as 1-60,300-360 (default: its only refuel)',
  )
  .option('--column <column>', 'header or number of the level column (default: detected from the header)')
  .option('--part <name>', 'which worksheet (xlsx) or ZIP entry to read, if there are several')
  .option('--dates <order>', 'dmy or mdy: whether 03/04/2026 has the day or the month first')
  .option('--gallon <kind>', 'us or imperial: which gallon is meant, if the header does not say')
  .option('--distance <column>', 'column with the distance in km, to detect driving and stuck sensors')
  .requiredOption('--vehicle-key <file>', 'key file of the vehicle (its pseudonym)')
  .requiredOption('--opening <file>', 'file for the secret opening, needed by `etalon fuel reveal`')
  .option('--moving', 'the vehicle was moving, so the measurement does not count')
  .option(...YES)
  .action(async (vehicle, dispenser, options) => {
    refuseExisting(options.opening)
    const { signer } = memberIdentity(options.vehicleKey)
    const levels = readLevels(options.levels, await readTableText(options.levels, options), options)
    for (const note of levels.notes) say(note)
    const reader = readerOf(options)
    const known = await reader.query('fuel', 'vehicle', { vehicle })
    const limits = await reader.query('fuel', 'parameters', {})
    const measured = measuredVolume(toPpmOfTank(options.levels, levels, known.tankMicrolitre), known.tankMicrolitre)
    if (measured === undefined) throw badLevels(options.levels, 'the level did not rise')
    const opening = commitReading(nativeSuite, {
      vehicle,
      dispenser,
      sequence: known.sequence + 1,
      ...measured,
      stationary: options.moving !== true && !levels.isMoving,
    })
    const misdated = ageWarnings(levels.momentsMs ?? [], Date.now())
    const warnings = [...misdated, ...countingWarnings(opening.reading, limits)]
    for (const { message } of warnings) say(`warning: ${message}`)
    // The other warnings are about readings that do not count, but this one would count against the dispenser.
    if (misdated.length > 0)
      await confirm({ question: 'Commit it anyway?', otherwise: 'nothing was committed' }, options)
    writeSecretFile(options.opening, { format: OPENING_FORMAT, ...opening })
    say(`opening saved to ${options.opening}; keep it secret until the dispenser has declared its volume`)
    const args = await commitArguments(opening, signer)
    const { volumeMicrolitre, samples } = opening.reading
    const text = `${volumeMicrolitre} uL from the medians of ${samples} samples, commitment ${opening.commitment}`
    await submitCall('fuel', 'commit', args, { ...options, fields: { warnings } }, () => text)
  })

export const declare = submitting('declare')
  .description('declare the volume that a dispenser sold')
  .argument('<dispenser>', 'id of the dispenser')
  .argument('<commitment>', 'commitment of the vehicle')
  .argument('<microlitres>', 'volume in microlitres')
  .option('--pulser-key <file>', 'private key of the pulser (PEM), if its public key is registered')
  .action(async (dispenser, commitment, volume, options) => {
    const volumeMicrolitre = readInteger('<microlitres>', volume, 0, Number.MAX_SAFE_INTEGER)
    const args = { dispenser, commitment, volumeMicrolitre }
    if (options.pulserKey === undefined) return await submitCall('fuel', 'declare', args, options)
    const text = declarationStatement(dispenser, commitment, volumeMicrolitre)
    const signature = signDer(options.pulserKey, text, 'pulser')
    await submitCall('fuel', 'declare', { ...args, signature }, options)
  })

export const reveal = submitting('reveal')
  .description('reveal the measurement after the declaration')
  .argument('<opening>', 'file written by `etalon fuel commit`')
  .action(async (path, options) => {
    const opening = readSecretFile(path) as Partial<RefuelOpening> & { readonly format?: unknown }
    if (opening.format !== OPENING_FORMAT || opening.reading === undefined) {
      throw new EtalonError('cli/bad-arguments', `${path} is not the opening of a commitment`, {
        remedy: 'Use a file written by `etalon fuel commit`.',
      })
    }
    await submitCall('fuel', 'reveal', revealArguments(opening as RefuelOpening), options, ({ result }) => {
      const { logRatioPpm, counting } = result as { readonly logRatioPpm: number; readonly counting: string }
      return `ln(vehicle / declared) = ${logRatioPpm} ppm; ${counting}`
    })
  })
