import { expect, it } from 'vitest'
import { summarize } from '../../bench/profile/summary.ts'

const node = (id: number, functionName: string, url: string, hitCount: number, ...children: number[]) => ({
  ...{ id, hitCount, children },
  callFrame: { functionName, url, scriptId: '1', lineNumber: 0, columnNumber: 0 },
})

it('the CPU profile summary ignores idle time, counts recursion once, and charges native code to its caller', () => {
  const nodes = [
    node(1, '(root)', '', 0, 2, 3, 7),
    node(2, '(idle)', '', 90),
    node(3, 'walk', 'file:///a.js', 1, 4),
    node(4, 'walk', 'file:///a.js', 2, 5),
    node(5, 'verify', 'file:///b.js', 1, 6),
    node(6, 'native', '', 4),
    node(7, '(garbage collector)', '', 2),
  ]
  expect(summarize({ nodes })).toEqual([
    { name: 'verify b.js:1', own: 0.5, total: 0.5 },
    { name: 'walk a.js:1', own: 0.3, total: 0.8 },
    { name: '(garbage collector)', own: 0.2, total: 0.2 },
  ])
})
