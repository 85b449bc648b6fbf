import { callsOf, rightsText } from '../../contracts/identity/model.ts'
import type { NodeConfig } from '../config/index.ts'
import type { Finding } from './finding.ts'

/**
 * Maximum number of tokens that `etalon doctor` lists.
 * @limit tokens. Beyond the limit: The others are counted, and `etalon config show` lists all.
 */
const LISTED_TOKENS_MAX = 100

/** Lists what each token in the config may do. */
export function tokenFindings({ clients = [] }: Pick<NodeConfig, 'clients'>): readonly Finding[] {
  const texts = clients.slice(0, LISTED_TOKENS_MAX).map(({ name, allow }) => `${name}: ${rightsText(callsOf(allow))}`)
  const others = clients.slice(LISTED_TOKENS_MAX)
  if (others.length > 0) {
    const unlimited = others.filter(({ allow }) => callsOf(allow) === undefined).length
    texts.push(`and ${others.length} more, ${unlimited} of them without limits; \`etalon config show\` lists all`)
  }
  return texts.map((text) => ({ what: 'token', isGood: true, text }))
}
