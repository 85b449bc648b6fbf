import type { Actor, Tools } from '../../adversary/actor.js'
import { censorLane, equivocate, pacedLeader, silent } from '../../adversary/strategies.js'
import type { Coalition } from './coalition.js'
import { flood, laneToLeaderAlone, padStopData } from './costing.js'
import { dripSnapshot, replay, slow, slowLeader, voteTwice, withhold } from './delaying.js'
import { botchSync, forgeSync, lieInStopData, staleCertificates } from './electing.js'
import { falseAuthor } from './false-author.js'
import { acknowledgeEarly, feignCatchingUp, fickleStatus } from './feigning.js'
import { falsePieces, muteForwarder } from './forwarding.js'
import { emptyLeader, equivocateToOne, oversizeProposal } from './leading.js'
import { mutate } from './mutating.js'
import { straddleViews } from './straddling.js'
import type { Strategy } from './strategies.js'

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
