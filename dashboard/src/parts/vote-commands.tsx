import { voteCommand } from '../command.ts'
import { t } from '../texts.ts'

/** The two commands to vote. A click selects one of them, so that nobody pastes both. */
export const VoteCommands = ({ proposal }: { readonly proposal: number }) => (
  <div class="commands">
    <small class="note">{t('toApprove')}</small>
    <code class="command">{voteCommand(proposal, 'approve')}</code>
    <small class="note">{t('toReject')}</small>
    <code class="command">{voteCommand(proposal, 'reject')}</code>
    <small class="note">{t('voteFiles')}</small>
  </div>
)
