import { describe, expect, it } from 'vitest'
import type { Row } from '../../src/apps/operations/replica-states.ts'
import { explain } from '../../src/cli/text/explanation.ts'
import type { View } from '../../src/protocol/types/index.ts'
import type { AbstainingMember } from '../../src/replica/common/status-types.ts'
import { networkView } from '../../src/replica/status/network-view.ts'
import { stateOf } from './states.ts'

const lost: AbstainingMember = { replica: 1, organization: 'notified', why: 'lost', until: 56 }
const away: AbstainingMember = { replica: 2, organization: 'maker', why: 'away' }

it('the status explanation describes a healthy network', () => {
  expect(explain([0, 1, 2, 3].map((id) => stateOf(id)))).toEqual({
    isWell: true,
    sentences: [
      'Healthy: 4 of 4 replicas are voting (3 needed). The final height is 40. No transactions are pending.',
      'Replica 1 of notified is the leader (regency 5).',
    ],
  })
})

it("the status explanation claims no progress while the leader's clock has jumped", () => {
  const jumped = { clockAheadMs: 200_000_000, problem: 'replica/clock-wrong: It jumped.' }
  expect(explain([stateOf(0), stateOf(1, jumped)]).sentences[0]).toMatch(
    /^The leader's clock holds up new blocks: 4 of 4/,
  )
  expect(explain([stateOf(0, jumped), stateOf(1)]).sentences[0]).toMatch(/^Blocks are being finalized/)
})

it('the status explanation counts queued transactions as pending', () => {
  const { sentences } = explain([stateOf(0, { waiting: 1_024, queued: 6 })])
  expect(sentences[0]).toContain('Pending transactions: 1030, including 6 queued because of overload.')
})

it('the status explanation says which replicas are not voting, and when they will resume', () => {
  const { isWell, sentences } = explain([stateOf(0, { voting: 3, silentMembers: [lost], waiting: 2 })])
  expect(isWell).toBe(true)
  expect(sentences.slice(0, 2)).toEqual([
    'Blocks are being finalized: 3 of 4 replicas are voting (3 needed). The final height is 40. Pending transactions: 2.',
    'Replica 1 of notified is not voting: its disk was lost or replaced; it will vote again once its earlier votes no longer matter, at the latest when height 57 is final.',
  ])
})

it('the status explanation reports when a network stalled, and lists unresponsive addresses and halted replicas', () => {
  const standing = { voting: 2, silentMembers: [lost, away], quorum: 'forming', noQuorumSinceMs: 0 } as const
  const halted = stateOf(3, { ...standing, health: 'halted', problem: 'replica/disk-full: The disk is full.' })
  const rows: readonly Row[] = [stateOf(0, standing), halted, { url: 'http://maker', error: 'client/unreachable' }]
  const { isWell, sentences } = explain(rows)
  expect(isWell).toBe(false)
  expect(sentences).toContain(
    'No quorum since 1970-01-01T00:00:00.000Z: 2 of 4 replicas are voting (3 needed). No blocks can be finalized after height 40.',
  )
  expect(sentences).toContain('utility halted: replica/disk-full: The disk is full.')
  expect(sentences).toContain('http://maker is not responding (client/unreachable).')
})

describe('the status explanation', () => {
  const also: AbstainingMember = { replica: 3, organization: 'utility', why: 'away' }
  const unanswered = (id: number): Row => ({ url: `http://127.0.0.1:800${id}`, error: 'client/unreachable' })
  const silence = ({ replica, organization }: AbstainingMember) =>
    `Replica ${replica} of ${organization} is not voting: its peers are not hearing from it; start it and check that they can reach it.`
  const leads = 'Replica 1 of notified is the leader (regency 5).'

  it('mentions an offline replica only once, even though its address is also unresponsive', () => {
    const seen = { voting: 3, silentMembers: [away] }
    const { isWell, sentences } = explain([stateOf(0, seen), stateOf(1, seen), unanswered(2), stateOf(3, seen)])
    expect([isWell, ...sentences.slice(1)]).toEqual([false, silence(away), leads])
  })

  it('omits the generic advice and the unresponsive addresses if it already lists the offline replicas that prevent a quorum', () => {
    const view = { replicas: [0, 1, 2, 3].map((id) => ({ id, organization: `${id}` })) } as unknown as View
    const own = { id: 0, silentUntil: 0 }
    const { advice = '', shortage = '' } = networkView(view, own, { statuses: new Map() }, 0)
    const seen = {
      voting: 2,
      silentMembers: [away, also],
      quorum: 'forming',
      noQuorumSinceMs: 0,
      advice,
      shortage,
    } as const
    const { sentences } = explain([stateOf(0, seen), stateOf(1, seen), unanswered(2), unanswered(3)])
    expect(advice).toContain('Start the missing replicas')
    expect(sentences.slice(1)).toEqual([silence(away), silence(also), leads])
  })

  it("prints only the remedy from a replica's advice, without repeating the cause, if too many disks are lost", () => {
    const shortage = '2 of 3 needed replicas may vote; abstaining: notified (lost).'
    const advice = `${shortage} Begin a new view.`
    const { sentences } = explain([stateOf(0, { voting: 2, silentMembers: [lost], quorum: 'lost', advice, shortage })])
    expect(sentences.at(-1)).toBe('Begin a new view.')
  })

  it('finds the cause in the advice by the `shortage` field, whatever its wording', () => {
    const shortage = 'Too few vote: n.b. is lost.'
    const state = { voting: 2, silentMembers: [lost], shortage, advice: `${shortage} Begin a new view.` }
    expect(explain([stateOf(0, { ...state, quorum: 'lost' })]).sentences.at(-1)).toBe('Begin a new view.')
    const { sentences } = explain([stateOf(0, { ...state, quorum: 'forming', noQuorumSinceMs: 1 })])
    expect(sentences.join()).not.toContain('Begin a new view.')
  })

  it('names an unresponsive address even if the replica at that address is voting', () => {
    const { sentences } = explain([stateOf(0), stateOf(1), stateOf(2), unanswered(3)])
    expect(sentences).toContain('http://127.0.0.1:8003 is not responding (client/unreachable).')
  })
})

it("the status explanation does not judge the network's health from a replica that has just started or is only following", () => {
  const early = { voting: 1, silentMembers: [lost, away], quorum: 'forming' } as const
  const uncertain = (why: string) =>
    `Replica 0 of nmi ${why}, so it cannot tell whether blocks are being finalized. Use --url to ask another replica.`
  expect(explain([stateOf(0, early)])).toEqual({ isWell: false, sentences: [uncertain('has just started')] })
  const advice = 'This replica does not vote yet: it is not in view 2.'
  const { sentences } = explain([stateOf(0, { ...early, silent: 'following', advice })])
  expect(sentences).toEqual([uncertain('is only following the network'), advice])
  expect(explain([stateOf(0, early), stateOf(1)]).sentences[0]).toContain('Healthy: 4 of 4 replicas are voting')
})

describe('a replica that is only following the network', () => {
  const following: AbstainingMember = { replica: 3, organization: 'utility', why: 'following' }
  const advice = 'This replica does not vote yet: it is still catching up.'
  const seen = { voting: 3, silentMembers: [following] }

  it('is described with the cause from its own status, rather than with a guess', () => {
    const own = stateOf(3, { ...seen, advice })
    expect(explain([own]).sentences).toEqual([
      'Blocks are being finalized: 3 of 4 replicas are voting (3 needed). The final height is 40. No transactions are pending.',
      'Replica 1 of notified is the leader (regency 5).',
      advice,
    ])
    const { sentences } = explain([stateOf(0, seen), own])
    expect(sentences.filter((sentence) => sentence.includes('utility'))).toEqual([
      `Replica 3 of utility reports: ${advice}`,
    ])
  })

  it('is described with two possible causes if its own status is unavailable', () => {
    expect(explain([stateOf(0, seen)]).sentences).toContain(
      'Replica 3 of utility is not voting: it is catching up, or its key file has no key for this view; its own status shows which.',
    )
  })
})

it("the status explanation reports two processes sharing a key, and ignores the affected replica's own status", () => {
  const misled = { voting: 1, quorum: 'forming', advice: 'Start the missing replicas.' } as const
  const { sentences } = explain([stateOf(0), stateOf(1, { twins: [2] }), stateOf(2, misled), stateOf(3)])
  expect(sentences).toEqual([
    'Blocks are being finalized: 3 of 4 replicas are voting (3 needed). The final height is 40. No transactions are pending.',
    'Replica 2 of maker is not voting: two processes are using its key; stop both, and start the one with the newest data folder.',
    'Replica 1 of notified is the leader (regency 5).',
  ])
})

it('the status explanation does not promise that voting will resume if too many disks are lost', () => {
  const { sentences } = explain([stateOf(0, { voting: 2, silentMembers: [lost], quorum: 'lost' })])
  expect(sentences).toContain('Replica 1 of notified is not voting: its disk was lost or replaced.')
})

it('the status explanation reports that no replica responds', () => {
  const { isWell, sentences } = explain([{ url: 'http://maker', error: 'client/unreachable' }])
  expect([isWell, sentences[0]]).toEqual([false, 'No replica is responding.'])
})
