import { codeHashes, THIS_BUILD } from '../history/build.ts'
import { readHistory } from '../history/files.ts'
import { replay } from '../history/replay.ts'

/** A program for bundles. Its arguments are a folder and names of histories. Prints a difference, or the hashes. */

const [folder, ...names] = process.argv.slice(2)
let found: string | undefined
for (const name of names) found ??= await replay(THIS_BUILD, readHistory(name, folder).entries)
process.stdout.write(found ?? `no difference\n${codeHashes(THIS_BUILD)}`)
