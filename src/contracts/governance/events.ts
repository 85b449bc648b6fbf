export const events = {
  'governance/proposed': 'An organization proposed changes.',
  'governance/voted': 'An organization voted on a proposal.',
  'governance/closed': 'A proposal was approved, rejected or withdrawn, or it became void.',
  'governance/view': 'A new view was created, with its first height.',
  'governance/ready': 'A replica has caught up with the network and proven the key that a proposal gives it.',
  'governance/key-announced': 'A replica announced its consensus key for the next view.',
  'governance/keys-retired': "An organization's members were retired because a vote gave it a new admin.",
  'governance/admin-replaced': 'All old keys of an organization are retired, and its new admin has taken over.',
}
