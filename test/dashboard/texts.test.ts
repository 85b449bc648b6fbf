import { readdirSync } from 'node:fs'
import { expect, it } from 'vitest'

it('no file of texts replaces a text of another one', async () => {
  const folder = new URL('../../dashboard/src/texts/', import.meta.url)
  const modules = await Promise.all(readdirSync(folder).map((file) => import(new URL(file, folder).href)))
  const keys = modules.flatMap((module) => Object.values<object>(module).flatMap(Object.keys))
  expect(keys).toContain('overview')
  expect(keys.filter((key, i) => keys.indexOf(key) !== i)).toEqual([])
})
