import type { Actor, Tools } from '../../adversary/actor.ts'
import { censorLane, equivocate, pacedLeader, silent } from '../../adversary/strategies.ts'
import type { Coalition } from './coalition.ts'
import { flood, laneToLeaderAlone, padStopData } from './costing.ts'
import { dripSnapshot, replay, slow, slowLeader, voteTwice, withhold } from './delaying.ts'
import { botchSync, forgeSync, lieInStopData, staleCertificates } from './electing.ts'
import { falseAuthor } from './false-author.ts'
import { acknowledgeEarly, feignCatchingUp, fickleStatus } from './feigning.ts'
import { falsePieces, muteForwarder } from './forwarding.ts'
import { emptyLeader, equivocateToOne, oversizeProposal } from './leading.ts'
import { mutate } from './mutating.ts'
import { straddleViews } from './straddling.ts'
import type { Strategy } from './strategies.ts'

export const ACTORS: Readonly<Record<Strategy, (tools: Tools, coalition: Coalition) => Actor>> = {
  collude: (tools, coalition) => coalition.join(tools),
  'straddle-views': straddleViews,
  mutate,
  equivocate,
  'equivocate-to-one': equivocateToOne,
  'vote-twice': voteTwice,
  silent,
  slow,
  'slow-leader': slowLeader,
  'empty-leader': emptyLeader,
  'censor-lane': censorLane,
  'oversize-proposal': oversizeProposal,
  'lie-in-stop-data': lieInStopData,
  'forge-sync': forgeSync,
  'stale-certificates': staleCertificates,
  withhold,
  'drip-snapshot': dripSnapshot,
  replay,
  'paced-leader': pacedLeader,
  // This strategy changes no messages. It erases the machine's log instead (see corrupt.ts).
  amnesia: () => ({}),
  'lane-to-leader-alone': laneToLeaderAlone,
  flood,
  'pad-stop-data': padStopData,
  'botch-sync': botchSync,
  'acknowledge-early': acknowledgeEarly,
  'feign-catching-up': feignCatchingUp,
  'mute-forwarder': muteForwarder,
  'false-pieces': falsePieces,
  'false-author': falseAuthor,
  'fickle-status': fickleStatus,
}
