import { readFileSync } from 'node:fs'
import { nativeSuite } from '../src/base/crypto/native.ts'
import { EtalonClient } from '../src/entries/client.ts'
import type { LocalCluster } from '../src/node/cluster/local-cluster.ts'
import { createSigner } from '../src/node/keys/signer.ts'

/** Signs with native code, because the portable signer cannot keep up with the rate. */
export function fastClient(cluster: LocalCluster, organization: string, url: string): EtalonClient {
  const file = readFileSync(cluster.adminKeyFile(organization), 'utf8')
  const { seed, publicKey } = JSON.parse(file) as Readonly<Record<'seed' | 'publicKey', string>>
  const signer = { keyType: 'ed25519', publicKey, sign: createSigner(Buffer.from(seed, 'hex')).sign } as const
  return new EtalonClient({
    genesis: cluster.genesis,
    urls: [url],
    identity: { organization, signer },
    suite: nativeSuite,
  })
}
