import { describe, expect, it } from 'vitest'
import { RateMeter } from '../../../src/replica/ordering/flow/rate-meter.ts'
import { ModeChoice } from '../../../src/replica/ordering/flow/sending-mode.ts'
import { supportOf } from '../../../src/replica/ordering/flow/spreading/support.ts'

const PERIOD_MS = 500

/** A lane whose line carries a fixed rate in each mode, in bytes per ms before compression, which halves them. */
class Lane {
  choice = new ModeChoice()
  rates = { whole: 100, compressed: 200, spread: 800 }
  support = 'beginning'
  nowMs = 0

  /** Returns each change of mode, with its second. */
  offer(demand, seconds) {
    const changes = []
    for (const endMs = this.nowMs + 1_000 * seconds; this.nowMs < endMs;) {
      const { mode } = this.choice
      const isFull = demand > this.rates[mode]
      const rawBytes = PERIOD_MS * Math.min(demand, this.rates[mode])
      const packedBytes = mode === 'whole' ? rawBytes : rawBytes / 2
      this.nowMs += PERIOD_MS
      this.choice.review(
        { ms: PERIOD_MS, rawBytes, packedBytes, isFull, isWaiting: isFull },
        this.support,
        150,
        this.nowMs,
      )
      if (this.choice.mode !== mode) changes.push(`${this.nowMs / 1_000} ${this.choice.mode}`)
    }
    return changes
  }
}

describe('L9 and L11: a lane', () => {
  it.each([
    ['sends whole batches under a light load', 90, []],
    ['only compresses if that is enough', 150, ['0.5 compressed']],
    ['keeps spreading a load that fills its line', 900, ['0.5 compressed', '1.5 spread']],
    ['keeps spreading a load that needs it only just', 205, ['0.5 compressed', '1.5 spread']],
  ])('%s', (_, demand, changes) => {
    expect(new Lane().offer(demand, demand > 800 ? 50 : 280)).toEqual(changes)
  })

  it('tries spreading if transactions wait now and then on a busy line, but not on one that is mostly idle', () => {
    const modeWithGapsAt = (demand) => {
      const lane = new Lane()
      lane.offer(900, 0.5)
      for (const rate of [900, demand, 900]) {
        const [rawBytes, isWaiting] = [400 * Math.min(rate, 200), rate === 900]
        lane.choice.review(
          { ms: 400, rawBytes, packedBytes: rawBytes / 2, isWaiting, isFull: false },
          'beginning',
          150,
          2_000,
        )
      }
      return lane.choice.mode
    }
    expect([modeWithGapsAt(170), modeWithGapsAt(5)]).toEqual(['spread', 'compressed'])
  })

  it('does not compress on a fast line', () => {
    const lane = Object.assign(new Lane(), { rates: { whole: 12_000 } })
    expect(lane.offer(Infinity, 10)).toEqual([])
  })

  it('returns to whole batches when the load stays light, and is free to spread again', () => {
    const lane = new Lane()
    lane.offer(900, 10)
    expect([lane.offer(10, 9), lane.offer(900, 1), lane.choice.hasRoom(lane.nowMs)]).toEqual([[], [], false])
    expect([lane.offer(10, 25), lane.choice.hasRoom(lane.nowMs)]).toEqual([['30 compressed', '40 whole'], true])
    expect(lane.offer(900, 2)).toEqual(['45.5 compressed', '46.5 spread'])
  })

  it.each([120, 210])('gives up spreading that carries %i instead of 200, and tries ever more rarely', (spread) => {
    const lane = new Lane()
    lane.rates.spread = spread
    const trials = lane.offer(900, 400).slice(1)
    expect(trials.slice(0, 4)).toEqual(['1.5 spread', '4 compressed', '14 spread', '16.5 compressed'])
    expect(trials.filter((it) => it.endsWith('spread')).map(Number.parseFloat)).toEqual([1.5, 14, 36.5, 79, 161.5, 324])
  })

  it('tries again at once if its line becomes slower', () => {
    const lane = new Lane()
    lane.rates.spread = 210
    lane.offer(900, 200)
    lane.rates.compressed = 100
    expect(lane.offer(900, 20)).toEqual(['201 spread'])
  })

  it('notices within a minute that its line has become faster', () => {
    const lane = new Lane()
    lane.offer(900, 2)
    lane.rates.compressed = 1_000
    expect(lane.offer(2_000, 60)).toEqual(['51.5 compressed', '52.5 spread', '55 compressed'])
    expect(lane.choice.reason).toBe('it is not faster')
  })

  it('begins again with a short pause once spreading has worked for a while', () => {
    const lane = new Lane()
    lane.rates.spread = 210
    lane.offer(900, 70)
    lane.rates.spread = 800
    expect(lane.offer(900, 30)).toEqual(['79 spread'])
    lane.choice.fail('too few pieces arrive', lane.nowMs)
    expect(lane.offer(900, 20)).toEqual(['110 spread'])
  })

  it('does not take the backlog after a stall for a load that needs spreading', () => {
    const lane = new Lane()
    lane.choice.noteDisturbance(0)
    expect(lane.offer(900, 6)).toEqual(['0.5 compressed', '5 spread'])
  })

  it('does not flap with a member that keeps withdrawing its support', () => {
    const lane = new Lane()
    const changes = Array.from({ length: 60 }, (_, i) => {
      lane.support = i % 2 === 0 ? 'beginning' : 'none'
      return lane.offer(900, 2)
    })
    expect(changes.flat()).toEqual([
      ...['0.5 compressed', '1.5 spread', '2.5 compressed', '12.5 spread', '14.5 compressed'],
      ...['36.5 spread', '38.5 compressed', '80.5 spread', '82.5 compressed'],
    ])
  })

  it('does not try spreading while its peers are busy', () => {
    expect(Object.assign(new Lane(), { support: 'continuing' }).offer(900, 100)).toEqual(['0.5 compressed'])
  })
})

describe('L9: a line counts as full', () => {
  it.each([
    ['behind a standing queue', true, [90, 80, 100, 90], true],
    ['not behind a receiver that pauses', true, [150, 2, 120, 5], false],
    ['not while no transaction waits', false, [90, 80, 100, 90], false],
  ])('%s', (_, isWaiting, delays, isFull) => {
    const meter = new RateMeter()
    const arrived = [{ own: { batch: { bytes: new Uint8Array(1_000) }, packedBytes: 500 } }]
    const periods = [0, ...delays].map((queuedMs, i) => meter.note(arrived, { queuedMs }, isWaiting, 100 * i))
    expect(periods.filter(Boolean)).toEqual([{ ms: 400, rawBytes: 4_000, packedBytes: 2_000, isWaiting, isFull }])
  })
})

it.each([
  ['transactions have waited for much longer than a round trip', true, 700, true],
  ['they have waited for little more', true, 500, false],
  ['the lane was idle', false, 700, false],
])('L11: a delivery ends a stall only after a long wait: %s', (_, isWaiting, atMs, endsStall) => {
  const meter = new RateMeter()
  const arrived = [{ sentMs: -100 }]
  meter.note(arrived, undefined, true, 0)
  meter.note([], undefined, isWaiting, atMs - 50)
  expect(meter.endsStall(arrived, atMs)).toBe(endsStall)
})

describe('L11: the members allow spreading', () => {
  const [READY, BUSY, SILENT] = [{ forwards: true }, {}, undefined]

  it.each([
    ['if all have room', [READY, READY, READY], 'beginning'],
    ['if f are silent', [READY, READY, SILENT], 'beginning'],
    ['only to continue, if too few have room', [READY, BUSY, BUSY], 'continuing'],
    ['not if too few are present', [READY, { ...READY, catchingUp: true }, SILENT], 'none'],
    ['not among three replicas', [READY, READY], 'none'],
  ])('%s', (_, statuses, support) => {
    const others = [...statuses.keys()]
    const views = { current: { view: { replicas: [...others, 9] } }, othersThan: () => others }
    const peering = { peers: { recent: (peer) => statuses[peer] } }
    expect(supportOf({ context: { self: 9, views }, peering }, 0)).toBe(support)
  })
})
