import type { BlockEvent } from '../../src/node/api/responses.ts'
import { request } from './request.ts'

/**
 * Iterates over final blocks starting at a height, until the connection ends. It cannot use `EventSource`, which does
 * not support the header that authenticates the reader.
 */
export async function* streamBlocks(from: number, signal: AbortSignal): AsyncGenerator<BlockEvent> {
  const { body } = await request(`/v1/events?from=${from}`, { signal })
  if (body === null) return
  const reader = body.pipeThrough(new TextDecoderStream()).getReader()
  let rest = ''
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    const messages = `${rest}${part.value}`.split('\n\n')
    rest = messages.pop() ?? ''
    for (const message of messages) {
      const [, data] = /(?:^|\n)event: block\ndata: ([^\n]*)/.exec(message) ?? []
      if (data !== undefined) yield JSON.parse(data) as BlockEvent
    }
  }
}
