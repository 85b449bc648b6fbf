import { readFileSync } from 'node:fs'
import type { LocalAuthority } from '../../../bench/timestamp/authority.ts'
import { finalHeader, readFinal } from '../../../src/apps/timestamp/age/stamped-file.ts'
import { attachments } from '../../../src/apps/timestamp/attach.ts'
import { Authority } from '../../../src/apps/timestamp/authority.ts'
import type { Network } from '../../../src/apps/timestamp/collect.ts'
import { StampFolder } from '../../../src/apps/timestamp/folder.ts'
import { Stamper } from '../../../src/apps/timestamp/stamper.ts'
import { toHex } from '../../../src/base/bytes.ts'
import { LightClient } from '../../../src/entries/client.ts'
import { createLogger } from '../../../src/node/monitoring/logger.ts'
import type { ViewLinkDocument } from '../../../src/protocol/codec/view-links.ts'
import type { Genesis } from '../../../src/protocol/types/index.ts'

/** Returns all objects in a document, also those of the files in its strings. */
function objectsIn(value: unknown): readonly object[] {
  if (typeof value === 'string' && /^\{\s*"format"/.test(value)) return objectsIn(JSON.parse(value))
  return typeof value === 'object' && value !== null ? [value, ...Object.values(value).flatMap(objectsIn)] : []
}

/** Returns the headers and the links in files of evidence, without asking the verifier. */
export function segmentOf(genesis: Genesis, texts: readonly string[]) {
  const network = toHex(new LightClient(genesis).networkId)
  const all = objectsIn(texts).filter((it) => 'header' in it && 'certificate' in it)
  const links: ViewLinkDocument[] = []
  for (const it of all.filter((it) => 'replicas' in it) as ViewLinkDocument[]) links[it.view - 1] = it
  const blocks = all.filter((it) => !('replicas' in it)).map((it) => finalHeader(network, ...readFinal(it as never)))
  const distinct = [...new Map(blocks.map((it) => [it.hash, it])).values()]
  return { links, blocks: distinct.sort((a, b) => a.height - b.height), skipped: 0 }
}

export const anchorsOf = (...all: readonly LocalAuthority[]): Buffer[] => all.map((it) => readFileSync(it.rootPath))

type Address = Pick<LocalAuthority, 'url'>

const IDLE = { range: async () => ({ oldest: 0, finalized: 0 }) } as Network

/** A folder that gets its headers from files of evidence, so that no network has to run. */
export class Stamps extends StampFolder {
  /** Stamps one round. Each list of files becomes a segment. */
  async stamp(authority: Address, ...segments: readonly (readonly string[])[]): Promise<this> {
    for (const texts of segments) this.segments.write(this.segments.last() + 1, segmentOf(this.genesis, texts))
    await this.#run(authority, (it) => it.pass(IDLE, true))
    return this
  }

  renew(authority: Address, kind: 'all' | 'rehash' = 'all'): Promise<void> {
    return this.#run(authority, (it) => it.renew(kind))
  }

  filesFor(...texts: readonly string[]): Record<string, Buffer> {
    const headers = new Map(segmentOf(this.genesis, texts).blocks.map((it) => [it.hash, it.height]))
    return attachments(this, headers, (error) => {
      throw error
    })
  }

  async #run({ url }: Address, task: (stamper: Stamper) => Promise<void>): Promise<void> {
    const trust = () => ({ anchors: [], revocationLists: [] })
    const options = { authorities: [new Authority(url)], trust, everyMs: 1_000, renewBeforeMs: 0 }
    const stamper = new Stamper(options, this, createLogger('silent'))
    await task(stamper)
    for (const error of stamper.failures.values()) throw error
  }
}
