import { group } from '../../command.js'
import { advance } from './advance.js'
import { enroll, retire, rotate } from './members.js'
import { propose } from './propose.js'
import { audit, did, list, show } from './show.js'
import { proposals, vote, withdraw } from './votes.js'

export const org = group('org')
  .addCommand(list)
  .addCommand(show)
  .addCommand(did)
  .addCommand(audit)
  .addCommand(enroll)
  .addCommand(retire)
  .addCommand(rotate)
  .addCommand(propose)
  .addCommand(vote)
  .addCommand(withdraw)
  .addCommand(proposals)
  .addCommand(advance)
