import { readFileSync } from 'node:fs'
import { EtalonClient, parseGenesis, readMemberKey } from 'etalon/client'

const genesis = parseGenesis(readFileSync('.etalon/up/genesis.json', 'utf8'))
const identity = readMemberKey(readFileSync('.etalon/up/maker/admin.key.json', 'utf8'))
const urls = [8001, 8002, 8003, 8004].map((port) => `http://127.0.0.1:${port}`)
const client = new EtalonClient({ genesis, identity, urls })

const receipt = await client.submit('logbook', 'record', {
  category: 'verification',
  subject: 'meter-17',
  payload: 'initial verification passed',
})
console.log(`final at height ${receipt.height}: ${receipt.status}`)
