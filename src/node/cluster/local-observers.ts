import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { nativeSuite } from '../../base/crypto/native.ts'
import { EtalonError } from '../../base/errors.ts'
import { CoreClient, type Identity, readMemberKey } from '../../client/index.ts'
import { CHANGES_MAX, GOVERNANCE, OBSERVERS_MAX, observerProposal } from '../../contracts/governance/model.ts'
import type { Genesis, Height } from '../../protocol/types/index.ts'
import { observerId } from '../../protocol/types/observer.ts'
import type { NodeConfigFile } from '../config/index.ts'
import { createObserver } from '../config/index.ts'
import { adminOf, approveByVotes, contractTimeMs } from '../governance/index.ts'

/** Sets up observers for a development network, where one program holds all the admin keys. */

/** An observer in a `LocalCluster`. */
export interface ClusterObserver {
  /** Its replica id, derived from its transport key. */
  readonly id: number
  readonly organization: string
  readonly peerId: string
  readonly configPath: string
}

const folderOf = (root: string, index: number): string => join(root, `observer-${index + 1}`)

/** Returns how many observers have run in the folder of a network. */
export function earlierObservers(root: string): number {
  let count = 0
  while (existsSync(join(folderOf(root, count), 'data'))) count++
  return count
}

/** @throws EtalonError `client/bad-arguments` */
export function checkObserverCount(count: number): void {
  if (Number.isInteger(count) && count >= 0 && count <= OBSERVERS_MAX) return
  const remedy = `Pass a whole number from 0 to ${OBSERVERS_MAX}.`
  throw new EtalonError('client/bad-arguments', `invalid \`observers\` "${count}"`, { remedy })
}

/**
 * Creates any missing observer files. Observers are assigned to organizations round-robin, and accept their
 * organization's tokens.
 */
export async function prepareObservers(root: string, genesis: Genesis, count: number): Promise<ClusterObserver[]> {
  const read = (...path: string[]): unknown => JSON.parse(readFileSync(join(...path), 'utf8'))
  const observers = []
  for (let index = 0; index < count; index++) {
    const folder = folderOf(root, index)
    const organization = genesis.organizations[index % genesis.organizations.length]?.id as string
    if (!existsSync(folder)) {
      const { clients = [] } = read(root, organization, 'config.json') as NodeConfigFile
      const api = { host: '127.0.0.1', port: 0, reads: 'open' } as const
      await createObserver(folder, { organization, api, observer: {}, genesis: '../genesis.json', clients })
    }
    const { peerId } = read(folder, 'public.json') as { readonly peerId: string }
    observers.push({ id: observerId(peerId), organization, peerId, configPath: join(folder, 'config.json') })
  }
  return observers
}

/** What {@link admitObservers} needs. */
export interface Admission {
  readonly genesis: Genesis
  /** API addresses of the voters. */
  readonly urls: readonly string[]
  /** The contents of the key files of the voters' admins. */
  readonly adminKeys: readonly string[]
  readonly observers: readonly Pick<ClusterObserver, 'organization' | 'peerId'>[]
}

/**
 * Proposes and approves the observers that are not admitted yet.
 * @returns a height at which all are admitted
 * @throws EtalonError `org/needs-governance`, `cluster/start-failed`, or with the code of a refusal by `governance`
 */
export async function admitObservers({ genesis, urls, adminKeys, observers }: Admission): Promise<Height> {
  const clients = adminKeys.map(
    (key) => new CoreClient({ genesis, urls, identity: readMemberKey(key) as Identity, suite: nativeSuite }),
  )
  const first = clients[0] as CoreClient
  const admitted = await first.query(GOVERNANCE, 'observers', {}).catch((error: unknown) => {
    if (!(error instanceof EtalonError && error.code === 'runtime/unknown-query')) throw error
    const remedy = 'Start without observers and vote for `etalon org propose contract governance 2.5.0`, or start over.'
    throw new EtalonError('org/needs-governance', 'observers need governance 2.5.0 or later', { remedy })
  })
  const changes = observers
    .filter(({ peerId }) => !admitted.some((it) => it.peerId === peerId))
    .map(({ organization, peerId }) => observerProposal({ addObserver: { organization, peerId } }))
  let height = await first.height()
  for (let from = 0; from < changes.length; from += CHANGES_MAX) {
    const part = changes.slice(from, from + CHANGES_MAX)
    const { proposal, approval } = await approveByVotes(
      clients.map(adminOf),
      'admit observers',
      part,
      await contractTimeMs(first),
    )
    if (approval === undefined) {
      const remedy = 'The voters have changed since the network was founded. Start with an empty folder.'
      throw new EtalonError('cluster/start-failed', `observers need more votes on proposal ${proposal}`, { remedy })
    }
    height = approval.height
  }
  return height
}
