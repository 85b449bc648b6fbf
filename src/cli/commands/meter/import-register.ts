import { CHANGES, Edition, ENTRY_FIELDS, type RunModules } from '../../../apps/meters/index.ts'
import { registers } from '../../../contracts/fuel/model.ts'
import { say, usage } from '../../output.ts'
import type { ListOptions } from './list-options.ts'
import { openRegisterFile, registerSession } from './register-run.ts'
import { type Findings, grouped, idsRow } from './shown-tally.ts'
import { submissionOf, submitRows } from './submit-list.ts'

/** `etalon meter import --without-keys`. */

interface Options extends ListOptions, Partial<Readonly<Record<'type' | 'approval' | 'holder' | 'region', string>>> {
  readonly public?: boolean
  readonly closeMissing?: true
  readonly wholeRegister?: true
  readonly correctSerials?: true
  readonly restore?: true
}

export async function importRegister(path: string, options: Options): Promise<void> {
  const { type, approval, holder, region } = options
  const session = await registerSession('enter', 'import --without-keys', options)
  const defaults = { type, approval, holder }
  const list = await openRegisterFile(path, ENTRY_FIELDS, defaults, options)
  if (options.public !== undefined && list.columns.has('public'))
    throw usage('both an option and a column say whether the instruments are public', 'Use one of them.')
  if (region !== undefined && !list.columns.has('place'))
    throw usage(
      `--region needs the stations' ids, but ${path} has none`,
      'Name their column with --column place=TITLE.',
    )
  if (region !== undefined && (await session.registry.value(`fuel/${registers.key(region)}`)) === undefined)
    say(
      `no stations are listed in the region "${region}", so inspections reach no pump until \`etalon fuel import\` lists them`,
    )
  const action = new Edition(list, session.submitter.organization, options)
  const submission = submissionOf(list, action, defaults, options)
  const finish = async (modules: RunModules): Promise<Findings> => {
    for (const option of action.used) submission.use.add(option)
    const findings = await findingsOf(action, modules, options)
    return { ...findings, isIncomplete: findings.isIncomplete === true || action.stillRemoved.length > 0 }
  }
  await submitRows(session, { ...submission, finish }, options)
}

async function findingsOf(edition: Edition, modules: RunModules, options: Options): Promise<Findings> {
  const { changes, stillRemoved } = edition
  const withoutPump = [...edition.withoutPump]
  const rows = [
    ...CHANGES.flatMap((it) => idsRow(it, changes[it])),
    ...idsRow(
      'still removed',
      stillRemoved,
      ', although the list has them; mark them as deleted, or bring them back with --restore',
    ),
    ...idsRow('without pump', withoutPump, ', because it is not a number from 1 to 999'),
  ]
  const json = { changes, stillRemoved, withoutPump }
  const { complete, rows: count } = modules.tally
  const isClosing = options.closeMissing === true
  // The instrument of a refused row would look missing.
  if (complete < count) {
    const unknown = isClosing ? [['missing', 'none removed, because rows were refused'] as const] : []
    return { json: { ...json, missing: null, closed: 0 }, rows: [...rows, ...unknown] }
  }
  const { ids, others, isFew } = await edition.missing(modules.registry)
  const failed = isClosing && isFew ? await edition.close(ids, modules) : ids
  const closed = ids.length - failed.length
  const ofClosing = isFew
    ? `; ${grouped(closed)} ${options.dryRun ? 'would be ' : ''}removed`
    : '; none removed, because so many suggest a partial file; if it is complete, add --whole-register'
  const uncompared = `${grouped(others)} of other types or regions; if you keep no other file, add --whole-register`
  return {
    json: { ...json, missing: ids, closed, notCompared: others },
    rows: [
      ...rows,
      ...idsRow('missing', ids, isClosing ? ofClosing : '; --close-missing removes them'),
      ...(others === 0 ? [] : [['not compared', uncompared] as const]),
    ],
    isIncomplete: isClosing && failed.length > 0,
  }
}
