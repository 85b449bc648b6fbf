import { readdirSync } from 'node:fs'
import { expect, it } from 'vitest'

it('no key is defined in more than one translation file', async () => {
  const folder = new URL('../../dashboard/src/texts/', import.meta.url)
  const modules = await Promise.all(readdirSync(folder).map((file) => import(new URL(file, folder).href)))
  const keys = modules.flatMap((module) => Object.values<object>(module).flatMap(Object.keys))
  expect(keys).toContain('home')
  expect(keys.filter((key, i) => keys.indexOf(key) !== i)).toEqual([])
})
