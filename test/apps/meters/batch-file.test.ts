import { writeFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { readRecords } from '../../../src/apps/meters/batch-file.ts'
import { temporaryFolder } from '../../cli/support.ts'

const at = temporaryFolder()

it('the line number in the error for an invalid line of a batch file includes preceding blank lines', () => {
  writeFileSync(at('records.jsonl'), '\r\n\nnot a record\n')
  expect(() => readRecords(at('records.jsonl'))).toThrow('line 3 of ')
})
