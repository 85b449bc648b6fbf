import { fromUtf8, toHex } from '../../base/bytes.ts'
import { nativeSuite } from '../../base/crypto/native.ts'
import type { Format2Certificate } from '../../client/format-2.ts'
import type { LightClient } from '../../client/index.ts'
import { corrupt } from '../../ledger/corrupt.ts'
import { type Members, membersOf } from '../../protocol/chain/index.ts'
import { viewHash } from '../../protocol/codec/block.ts'
import { genesisView } from '../../protocol/codec/genesis.ts'
import { certificateOf } from '../../protocol/codec/view-links.ts'
import type { Digest, FinalityCertificate, Height, SealedHeader, View, ViewLink } from '../../protocol/types/index.ts'
import type { Store } from './store.ts'

export interface ProvenView {
  readonly view: View
  readonly hash: Digest
  readonly members: Members
  /** The first height that this view orders. */
  readonly from: Height
}

/** Converts a certificate of PERSIST votes into the form that the light client verifies, bound to this header. */
export const finalityOf = (
  sealed: SealedHeader,
  { view, regency, signatures }: Format2Certificate,
): FinalityCertificate => certificateOf(sealed, { view, regency, signatures })

/** A ledger's views. They are read from the state, but each is trusted only once the previous view proves it. */
export class Views {
  /** The links to view 1, view 2, and so on. */
  readonly links: ViewLink[] = []
  readonly #views: ProvenView[] = []
  readonly #light: LightClient

  constructor(light: LightClient) {
    this.#light = light
    this.#add(genesisView(light.genesis), 1)
  }

  /** Proves the views that ordered the blocks up to a height. @throws EtalonError `ledger/corrupt` */
  async load(store: Store, last: Height): Promise<void> {
    for await (const [key, value] of store.state('governance/views/')) {
      const { from, ...view } = readRecord(key, value)
      if (view.id === 0 || from > last) continue
      const link = linkTo(store, view, from)
      const problem = link === undefined ? 'its link is missing' : this.#light.follow([link])
      if (link === undefined || problem !== undefined || link.view.id !== this.#views.length) {
        throw corrupt(`view ${view.id} is not proven: ${problem ?? 'it occurs twice'}.`)
      }
      this.links.push(link)
      this.#add(link.view, link.sealed.header.height + 1)
    }
  }

  #add(view: View, from: Height): void {
    this.#views.push({ view, from, hash: toHex(viewHash(nativeSuite.sha256, view)), members: membersOf(view) })
  }

  /** Returns the view that ordered the block at a height, which must be above the genesis. */
  at = (height: Height): ProvenView => this.#views.findLast(({ from }) => from <= height) as ProvenView
}

function readRecord(key: string, value: Uint8Array): View & { readonly from: Height } {
  try {
    const { id, from, replicas } = JSON.parse(fromUtf8(value) ?? '') as View & { readonly from: Height }
    if (Number.isSafeInteger(from) && from >= 1) return { id, from, replicas: replicas.map((it) => ({ ...it })) }
  } catch {
    // Fall through to the error below.
  }
  throw corrupt(`the state row "${key}" is not a view.`)
}

function linkTo(store: Store, view: View, from: Height): ViewLink | undefined {
  if (from - 1 < store.oldest().header) return store.carriedLinks().find((link) => link.view.id === view.id)
  const sealed = store.header(from - 1)
  const certificate = store.finality(from - 1)
  return certificate && { view, sealed, certificate: finalityOf(sealed, certificate) }
}
