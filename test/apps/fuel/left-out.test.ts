import { expect, it } from 'vitest'
import { LeftOut } from '../../../src/apps/fuel/readers/left-out.ts'

it('lists the rows with an unknown product among all reasons, and also by themselves', () => {
  const leftOut = new LeftOut()
  leftOut.add(2, 'no vehicle')
  for (const line of [3, 5]) leftOut.addUnknownProduct(line, 'V-Power')
  const unknown = { reason: 'unknown product "V-Power" (--product names it)', count: 2, lines: [3, 5] }
  expect(leftOut.reasons).toEqual([unknown, { reason: 'no vehicle', count: 1, lines: [2] }])
  expect(leftOut.unknownProducts).toEqual([unknown])
})
