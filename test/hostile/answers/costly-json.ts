/** Turns a genuine JSON answer into the most expensive ones of a given size. */

/** Items that are cheap to send, and that a reader may try to decode one by one. */
const FILLERS = [{}, '', '!', null]
const MARK = '"@@"'

type Path = readonly (string | number)[]

/** Returns the paths of a document's lists. The first item of a list stands for the others. */
function listsIn(value: unknown, path: Path = []): Path[] {
  if (Array.isArray(value)) return [path, ...listsIn(value[0], [...path, 0])]
  if (typeof value !== 'object' || value === null) return []
  return Object.entries(value).flatMap(([key, member]) => listsIn(member, [...path, key]))
}

/** Yields the document with each list in turn filled up, with junk and with copies of its own first item. */
export function* inflated(
  text: string,
  ...sizes: number[]
): Generator<{ readonly name: string; readonly text: string }> {
  for (const path of listsIn(JSON.parse(text))) {
    const document = JSON.parse(text)
    const parent = path.slice(0, -1).reduce((value, key) => value[key], document)
    const key = path.at(-1)
    const own = parent[key].slice(0, 1)
    parent[key] = JSON.parse(MARK)
    const [before, after] = JSON.stringify(document).split(MARK)
    for (const item of [...FILLERS, ...own].map((it) => JSON.stringify(it))) {
      for (const bytes of sizes) {
        const count = Math.floor((bytes - Buffer.byteLength(text)) / (Buffer.byteLength(item) + 1))
        const name = `${path.join('.')} with ${count} times ${item.slice(0, 12)}`
        yield { name, text: `${before}[${`${item},`.repeat(count - 1)}${item}]${after}` }
      }
    }
  }
}

/** Returns a response that never ends, and counts what is read of it. */
export function endless(read: { bytes: number }): Response {
  const chunk = new Uint8Array(2 ** 20).fill(0x20)
  const pull = (controller: ReadableStreamDefaultController) => {
    read.bytes += chunk.length
    controller.enqueue(chunk)
  }
  return new Response(new ReadableStream({ pull }))
}
