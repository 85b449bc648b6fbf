import { writeFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { readRecords } from '../../../src/apps/meters/batch-file.js'
import { temporaryFolder } from '../../cli/support.js'

const at = temporaryFolder()

it('the line number in the error for an invalid line of a batch file includes preceding blank lines', () => {
  writeFileSync(at('records.jsonl'), '\r\n\nnot a record\n')
  expect(() => readRecords(at('records.jsonl'))).toThrow('line 3 of ')
})
