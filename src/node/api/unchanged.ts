import type { FastifyReply, FastifyRequest } from 'fastify'

/**
 * Marks an answer that never changes, such as a final block. Clients can keep it, but ask each time whether it is the
 * same: another network may have taken the place of an earlier one at this address.
 * @param id what identifies the content
 * @returns whether the client already has it; then the answer is 304 without a body
 */
export function isUnchanged(request: FastifyRequest, reply: FastifyReply, id: string): boolean {
  // Weak, because the certificate may contain other signatures at another replica.
  const tag = `W/"${id}"`
  reply.header('etag', tag).header('cache-control', 'no-cache')
  const known = request.headers['if-none-match']?.split(',').some((text) => text.trim() === tag) ?? false
  if (known) reply.code(304)
  return known
}
