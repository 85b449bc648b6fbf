import { runningFindings } from '../../apps/operations/index.ts'
import { EtalonError } from '../../base/errors.ts'
import type { NodeStatus } from '../../node/api/index.ts'
import type { Finding } from '../../node/checkup/index.ts'
import {
  checkLinks,
  checkMachine,
  checkStart,
  failedReloadFindings,
  ownStatus,
  ownVoters,
  reloadFindings,
  runningMembers,
  runningNextKey,
} from '../../node/checkup/index.ts'
import { type NodeConfig, readConfig } from '../../node/config/index.ts'
import { FREE_BYTES_MIN } from '../../replica/index.ts'
import { command } from '../command.ts'
import { failUnless, printResult } from '../output.ts'
import { columns } from '../table.ts'

async function checkRunning(
  config: NodeConfig,
  freeBytesMin: number,
  status: NodeStatus | 'busy',
): Promise<readonly Finding[]> {
  const machine = await checkMachine(config, freeBytesMin)
  // If the running replica reports its own sandbox test, show that instead of this command's, because the replica's
  // process may be bundled or have different resource limits.
  const hasOwnTest = status !== 'busy' && status.withoutSandbox !== undefined
  // Check the replica's own address too, because that tests its reverse proxy.
  const links = await checkLinks(config, await ownVoters(config))
  return [
    ...machine.filter(({ what }) => !hasOwnTest || what !== 'sandbox'),
    ...runningFindings(status),
    ...(status === 'busy' ? [] : reloadFindings(status)),
    ...runningNextKey(config, status === 'busy' ? undefined : status.nextKey),
    ...(status === 'busy' ? [] : await runningMembers(config, status)),
    ...links.findings,
  ]
}

async function check(path: string): Promise<{ readonly running: boolean; readonly findings: readonly Finding[] }> {
  let config: NodeConfig
  try {
    config = readConfig(path)
  } catch (error) {
    const findings = error instanceof EtalonError ? await failedReloadFindings(path, error) : []
    if (findings.length === 0) throw error
    return { running: true, findings }
  }
  const freeBytesMin = config.diskFreeBytesMin ?? FREE_BYTES_MIN
  const status = await ownStatus(config)
  if (status === undefined) return { running: false, findings: await checkStart(config, freeBytesMin) }
  return { running: true, findings: await checkRunning(config, freeBytesMin, status) }
}

/** Checks that the machine meets a replica's requirements, and checks the replica itself if it is running. */
export const doctor = command('doctor')
  .argument('<config>', "the replica's config file")
  .action(async (path, options) => {
    const { running, findings } = await check(path)
    const healthy = findings.every(({ isGood }) => isGood)
    const rows = findings.flatMap(({ what, isGood, isWarning = false, text, remedy = '' }) => [
      [isWarning ? 'WARNING' : isGood ? 'ok' : 'PROBLEM', what, text],
      ...(isGood && !isWarning ? [] : [['', '', `what to do: ${remedy}`]]),
    ])
    printResult(options.json, { healthy, running, findings }, columns(rows))
    failUnless(healthy)
  })
