import { blockAt, LINKS } from './recorded.ts'

export const problem = (code: string, status: number): Response => Response.json({ code, detail: code }, { status })

/** Answers like a replica that holds a range of the recorded blocks. */
export function recordedAnswer(url: string, oldest: number, finalized: number): Response {
  const { pathname, searchParams } = new URL(url)
  if (pathname === '/v1/status') return Response.json({ oldest, finalized })
  if (pathname === '/v1/views') return Response.json({ links: LINKS.slice(Number(searchParams.get('after'))) })
  const height = Number(searchParams.get('minHeight'))
  if (height < oldest) return problem('block/pruned', 410)
  return height > finalized ? problem('read/behind', 503) : Response.json(blockAt(height))
}
