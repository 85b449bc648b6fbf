import { group } from '../../command.ts'
import { advance } from './advance.ts'
import { enroll, retire, rotate } from './members.ts'
import { propose } from './propose.ts'
import { audit, did, list, show } from './show.ts'
import { proposals, vote, withdraw } from './votes.ts'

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
