import { mkdtempSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { DEFAULT_TIMEOUT_MS } from '../../src/client/transport/environment.ts'
import { observerProposal } from '../../src/contracts/governance/observers/records.ts'
import { governanceKeys, type ProposalRecord } from '../../src/contracts/index.ts'
import type { VerifiedReceipt } from '../../src/entries/client.ts'
import { freePorts } from '../../src/node/cluster/local-ports.ts'
import { generateReplicaKeys, writeReplicaKeys } from '../../src/node/keys/keystore.ts'
import type { ReplicaStatus } from '../../src/replica/index.ts'
import { inProcess, lastJson } from '../cli/support.ts'
import { eventually } from './eventually.ts'
import { addressAt, type NetworkOptions, publicPartOf, RealNetwork } from './real-network.ts'
import type { ConfigChanges, RealNode } from './real-node.ts'

/** Returns the option that tells a node where another one is. */
export const via = ({ id, address }: RealNode) => ({ peers: { [id]: [address] } })

export function remove(node: RealNode, ...names: readonly string[]): void {
  for (const name of names) rmSync(node.path(name), { recursive: true, force: true })
}

export async function loseDisk(node: RealNode): Promise<void> {
  await node.stop()
  remove(node, 'data')
}

/** Stops a replica and gives it another address for peers. Nobody is told. */
export async function move(node: RealNode): Promise<void> {
  await node.stop()
  node.configure({ listen: (await freePorts(1)).map(addressAt) })
}

/** Founds a network whose replicas have not started. No config has `peers` unless a test adds it. */
export const foundChanging = (voters: number, options: NetworkOptions = {}): Promise<ChangingNetwork> =>
  ChangingNetwork.found(voters, {
    ...options,
    config: { peers: undefined, ...options.config },
    // A view ends, and a replica with a lost disk votes again, after few blocks.
    parameters: { window: 2, ...options.parameters },
  })

/** A network whose voters come and go, and what its organizations do about that. */
export class ChangingNetwork extends RealNetwork {
  voters: readonly RealNode[] = [...this.nodes]

  get runningVoters(): readonly RealNode[] {
    return this.voters.filter(({ isRunning }) => isRunning)
  }

  /** Runs a command that must succeed. */
  async etalon(...args: readonly string[]): Promise<Readonly<Record<string, unknown>>> {
    const outcome = await inProcess(...args, '--json')
    expect(outcome.exit, `${args.join(' ')}: ${outcome.stdout}${outcome.stderr}`).toBe(0)
    return lastJson(outcome)
  }

  /** The client has the usual timeout, so that it soon leaves a voter that is stuck. */
  #client(organization?: string) {
    const urls = this.runningVoters.map(({ url }) => url)
    return this.client(urls, organization, DEFAULT_TIMEOUT_MS)
  }

  /** Repeats a call that has expired, because it was not executed. */
  async submit(contract: string, method: string, args: unknown, organization?: string) {
    for (;;) {
      try {
        const receipt = await this.#client(organization).submit<string, string>(contract, method, args)
        expect(receipt.code).toBe('')
        return receipt
      } catch (error) {
        if ((error as { readonly code?: string }).code !== 'transaction/expired') throw error
      }
    }
  }

  /** Adds an entry. It tries again while the network has no quorum, because a second entry does no harm. */
  async append(): Promise<VerifiedReceipt> {
    const entry = { category: 'calibration', subject: 'meter-1', payload: 'checked' }
    const receipts: VerifiedReceipt[] = []
    await eventually(async () => {
      receipts.push(await this.submit('logbook', 'append', entry))
      return true
    }, 'a new block')
    return receipts[0] as VerifiedReceipt
  }

  /** Adds a block, and waits until the replicas have it, are healthy, and are connected to all running voters. */
  async settle(nodes = this.runningVoters): Promise<void> {
    const { height } = await this.append()
    for (const node of nodes) {
      const others = this.runningVoters.filter((voter) => voter !== node).map(({ id }) => id)
      await node.reaches(height)
      await node.until(({ connected }) => others.every((id) => connected.includes(id)), `connects to ${others}`)
      const votes = (status: ReplicaStatus) => !this.voters.includes(node) || status.silent === undefined
      await node.until(async (status) => votes(status) && (await node.health()).healthy, 'is healthy')
    }
  }

  /** Proposes changes, and waits until the organizations have approved them. */
  async decide(changes: readonly object[], meanwhile?: () => Promise<unknown>): Promise<void> {
    const args = { title: 'a change', changes, expiresMs: Date.now() + 3_600_000 }
    const { proposal } = (await this.submit('governance', 'propose', args)).result as { readonly proposal: number }
    const read = async (key: string) => (await this.#client().state(key)).value
    await meanwhile?.()
    // A replica that has not announced its next key would keep its old one.
    for (const { id } of this.runningVoters)
      await eventually(async () => (await read(governanceKeys.nextKey(id))) !== undefined, `the next key of ${id}`)
    for (const { organization } of this.voters) {
      const { result } = await this.submit('governance', 'vote', { proposal, approve: true }, organization)
      const { approvals, needed } = result as { readonly approvals: number; readonly needed: number }
      if (approvals >= needed) break
    }
    const isApproved = async () => ((await read(governanceKeys.proposal(proposal))) as ProposalRecord).status
    await eventually(async () => (await isApproved()) === 'approved', `the approval of proposal ${proposal}`)
  }

  /** Like `decide`, and waits until the running ones of the next voters are in the new view. */
  async changeView(changes: readonly object[], next = this.voters, meanwhile?: () => Promise<unknown>): Promise<void> {
    const before = Math.max(...(await Promise.all(this.runningVoters.map(async (node) => (await node.status()).view))))
    await this.decide(changes, meanwhile)
    this.voters = next
    for (const node of this.runningVoters) await node.until(({ view }) => view > before, `enters view ${before + 1}`)
  }

  override async admit(observer: RealNode): Promise<void> {
    const { peerId } = await publicPartOf(observer)
    await this.decide([observerProposal({ addObserver: { organization: observer.organization, peerId } })])
  }

  /**
   * Replaces a voter by one with new keys, a new number and a new address, and switches the old one off for good.
   * @param isReady the old voter runs until it resolves
   */
  async replace(old: RealNode, config: ConfigChanges, isReady?: (node: RealNode) => Promise<void>): Promise<RealNode> {
    const { organization } = old
    const node = (await this.addVoter(organization)).configure(config)
    const add = { kind: 'add', organization, ...(await publicPartOf(node)), addresses: [node.address] }
    const next = this.voters.map((voter) => (voter === old ? node : voter))
    await this.changeView([{ kind: 'remove', replica: old.id }, add], next, () => node.start())
    await isReady?.(node)
    await old.stop()
    return node
  }

  /** Gives a voter a new consensus key by a vote, as after a theft. */
  async rotate(node: RealNode): Promise<void> {
    await node.stop()
    await this.etalon('keys', 'add', '--config', node.configPath, '--public', node.path(`key-${node.log.length}.json`))
    const { consensusKey } = await publicPartOf(node)
    await this.start(node.id)
    await this.changeView([{ kind: 'rotate', replica: node.id, consensusKey }])
  }

  /** Stops the voters and begins a new view by a statement. Some may have lost their key files, and so their transport keys. */
  async recover(withoutKeys: readonly RealNode[] = []): Promise<void> {
    for (const node of this.voters) await node.stop()
    for (const node of withoutKeys) {
      await loseDisk(node)
      remove(node, 'keys.json', 'keys.json.used')
      writeReplicaKeys(node.path('keys.json'), generateReplicaKeys())
    }
    const folder = mkdtempSync(join(this.folder, 'recovery-'))
    const file = (name: string) => join(folder, `${name}.json`)
    const genesis = ['--genesis', this.genesisPath]
    for (const node of this.voters)
      await this.etalon('recovery', 'key', '--config', node.configPath, '--out', file(node.organization))
    const candidates = this.voters.map(({ organization }) => file(organization))
    await this.etalon('recovery', 'draft', ...candidates, '--reason', 'a fire', '--out', file('0'), ...genesis)
    for (const [i, { organization }] of this.voters.entries()) {
      const key = ['--key', this.adminKeyFile(organization)]
      await this.etalon('recovery', 'sign', file(`${i}`), ...key, '--out', file(`${i + 1}`), ...genesis)
    }
    for (const node of this.voters)
      await this.etalon('recovery', 'apply', file(`${this.voters.length}`), '--config', node.configPath, '--yes')
  }
}
