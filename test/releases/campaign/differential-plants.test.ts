import { pathToFileURL } from 'node:url'
import { expect, it } from 'vitest'
import { loadBuild } from '../../history/build.ts'
import { Coverage, compareVersions } from '../../history/compare-versions.ts'
import { bundleWith, type Edit } from '../../history/plant.ts'
import { PREVIOUS, releaseFolder } from '../builds.ts'

/** Mistakes that merging two versions' handlers could make. None of them changes a contract's hash. */
const PLANTS: readonly (readonly [what: string, contract: string, edit: Edit, report: RegExp])[] = [
  [
    'a rule that also applies to older versions',
    'pki',
    ['rules.keepsExpiry ? latestExpiryMs', 'true ? latestExpiryMs'],
    /pki\.(addKey|rotate|emergencyRotate)/,
  ],
  [
    'state that only a vote leaves behind',
    'pki',
    ['rules.keepsCountersInChain && end?.key !== undefined', 'end?.key !== undefined'],
    /pki\.(anchor|instrument|verify)/,
  ],
  [
    'two events in the other order',
    'pki',
    [
      'if (rules.linksApprovals) linkApproval(ctx, record)\n  if (rules.announcesStatus) announceStatus(ctx, record)',
      'if (rules.announcesStatus) announceStatus(ctx, record)\n  if (rules.linksApprovals) linkApproval(ctx, record)',
    ],
    /events differs/,
  ],
  [
    'a check that one version lacks',
    'measuring',
    ['rules.appliesDeviceValues && encodeCanonical', 'rules.guardsDeviceValues && encodeCanonical'],
    /measuring\.approve/,
  ],
  [
    'the keys of an answer in another order',
    'fuel',
    [
      'return { register, stations: leading(page, ROWS_LENGTH_MAX) }',
      'return { stations: leading(page, ROWS_LENGTH_MAX), register }',
    ],
    /query fuel\.listedStations/,
  ],
]

const released = await loadBuild(releaseFolder(PREVIOUS))

it.each(PLANTS)('the comparison of versions finds %s', async (_, contract, edit, report) => {
  const file = await bundleWith([edit], 'test/history/build.ts')
  const { THIS_BUILD: planted } = await import(/* @vite-ignore */ pathToFileURL(file).href)
  const search = async (): Promise<void> => {
    for (let seed = 1; seed <= 20; seed++) await compareVersions(released, planted, contract, seed, new Coverage())
  }
  await expect(search()).rejects.toThrow(report)
})
