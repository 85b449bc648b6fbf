import { describe, expect, it } from 'vitest'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { readCodeFile } from '../../../src/contracts/code/code-file.ts'
import { uploadCalls } from '../../../src/contracts/code/store.ts'
import { hashText } from '../../../src/contracts/engine/text.ts'
import { BUILT_IN_CONTRACTS, defineContract, foundingVersions, TestNetwork } from '../../../src/contracts/index.ts'
import { handWritten } from '../../support/built-code.ts'
import { Chain, genesisOf, transaction, VIEW } from '../support.ts'

const hashOf = (text: string) => hashText(nativeSuite, text)

/** Counts its calls, from an initial state of 10. */
const counter = (declared: Parameters<typeof handWritten>[1] = {}, padding = 0) =>
  handWritten(
    `/*${'x'.repeat(padding)}*/ if (request.startsWith('["genesis"')) return '["done",[{"key":"n","value":10}]]'
    const n = Number(host('["get","n"]')) + 1
    host(JSON.stringify(['set', 'n', n]))
    return JSON.stringify(['done', [n, '${declared.version ?? '1.0.0'}']])`,
    { genesis: true, ...declared },
  )

function start(...contracts: ConstructorParameters<typeof TestNetwork>[0]) {
  const network = new TestNetwork(contracts)
  const govern = (method: string, args: object, by = 'nmi') => network.submit(by, 'governance', method, args)
  const upload = (file: string, by?: string) =>
    uploadCalls(file, hashOf(file)).map((part) => govern('upload', part, by))
  const propose = (...changes: object[]) => govern('propose', { title: 'Code', changes, expiresMs: network.timeMs + 1 })
  const vote = ({ result }: ReturnType<typeof propose>) => {
    const { proposal } = result as { proposal: number }
    return ['nmi', 'maker', 'utility'].map((by) => govern('vote', { proposal, approve: true }, by).result).at(-1)
  }
  const has = (file: string) =>
    network.query('governance', 'code', { code: hashOf(file) }).then(
      (text) => text === file,
      (error) => error.code,
    )
  return {
    network,
    govern,
    upload,
    propose,
    vote,
    has,
    call: () => network.submit('maker', 'probe', 'call', {}).result,
  }
}

const deploying = (file: string, more: object = {}) => {
  const { name: contract, version } = readCodeFile(file) as { name: string; version: string }
  return { kind: 'code', contract, version, code: hashOf(file), ...more }
}

const newChain = () => new Chain(BUILT_IN_CONTRACTS, genesisOf({ replicas: VIEW, contracts: foundingVersions() }))

/** Uploads, proposes and approves files in a single block. */
function deployTogether(...files: string[]): Chain {
  const chain = newChain()
  const govern = (method: string, from: string, args: object) => transaction(`governance.${method}`, { from, args })
  const calls = files.flatMap((file, proposal) => [
    ...uploadCalls(file, hashOf(file)).map((part) => govern('upload', 'maker', part)),
    govern('propose', 'maker', { title: 'Code', changes: [deploying(file)], expiresMs: 1e6 }),
    ...['inmetro', 'ptb'].map((from) => govern('vote', from, { proposal, approve: true })),
  ])
  expect(chain.block(...calls).filter(({ code }) => code !== '')).toEqual([])
  return chain
}

describe('deployed code', () => {
  it('runs from the block after the vote, and keeps its state when it is replaced, retired and redeployed', async () => {
    const { network, upload, propose, vote, call } = start()
    const first = counter({}, 50_000)
    expect(upload(first).map(({ result }) => result)).toMatchObject([{ isComplete: false }, {}, { isComplete: true }])
    const proposal = propose(deploying(first))
    expect(call).toThrow('unknown contract')
    expect(vote(proposal)).toMatchObject({ status: 'approved' })
    expect(call()).toEqual([11, '1.0.0'])
    network.deploy(counter({ version: '1.1.0' }))
    expect(call()).toEqual([12, '1.1.0'])
    vote(propose({ kind: 'retire', contract: 'probe' }))
    expect(call).toThrow('unknown contract')
    network.deploy(counter({ version: '2.0.0' }))
    expect(call()).toEqual([13, '2.0.0'])
    const history = await network.query<{ code: string | null }[]>('governance', 'deployments', { contract: 'probe' })
    expect(history.map(({ code }) => code?.length)).toEqual([64, 64, undefined, 64])
  })

  it('answers queries as soon as it is approved, unless its initial state has yet to be written', async () => {
    const { network, govern, upload, propose, vote } = start()
    const queries = [
      { name: 'version', summary: '', args: { type: 'object', additionalProperties: false }, refusals: [] },
    ]
    const deploy = (declared: object) => {
      const { version = '1.0.0' } = declared as { version?: string }
      const file = handWritten(
        `return JSON.stringify(['done', request.startsWith('["genesis"') ? [] : '${version}'])`,
        {
          queries,
          ...declared,
        },
      )
      upload(file)
      vote(propose(deploying(file)))
    }
    const ask = (name = 'probe') => network.query(name, 'version', {}).catch((error) => error.code)
    deploy({})
    expect(await ask()).toBe('1.0.0')
    deploy({ version: '1.1.0', genesis: true })
    expect(await ask()).toBe('1.1.0')
    vote(propose({ kind: 'retire', contract: 'probe' }))
    expect(await ask()).toBe('runtime/unknown-contract')
    deploy({ name: 'started', genesis: true })
    expect(await ask('started')).toBe('runtime/unknown-contract')
    govern('withdraw', { proposal: 1 })
    expect(await ask('started')).toBe('1.0.0')
  })

  it.each([{ properties: null }, { anyOf: 7 }])(
    'is refused if an argument schema contains the malformed keyword %j',
    (odd) => {
      const args = { type: 'object', additionalProperties: false, ...odd }
      const file = handWritten('', { queries: [{ name: 'odd', summary: '', args, refusals: [] }] })
      expect(readCodeFile(file)).toEqual({ problem: expect.stringMatching(/properties|anyOf/) })
    },
  )

  it.each(['lanes', 'pki', 'replica', 'installed'])(
    'cannot be named %s, because that name is reserved or in use',
    (name) => {
      const { network } = start(defineContract({ name: 'installed' }))
      expect(() => network.deploy(counter({ name }))).toThrow(
        expect.objectContaining({ code: 'governance/bad-deployment' }),
      )
    },
  )

  it('takes precedence over an unapproved trusted module of the same name, and that module can then no longer be approved', () => {
    const waiting = defineContract({ name: 'probe', byVotes: true, methods: { call: { handler: () => 'module' } } })
    const network = new TestNetwork([waiting, counter()], { versions: { probe: null } })
    expect(network.submit('maker', 'probe', 'call', {}).result).toEqual([11, '1.0.0'])
    const changes = [{ kind: 'contract', contract: 'probe', version: '1.0.0', code: '0'.repeat(64), from: 1 }]
    const proposed = network.submit('nmi', 'governance', 'propose', {
      title: 'Back',
      changes,
      expiresMs: network.timeMs + 1,
    })
    expect(proposed.code).toBe('governance/bad-version')
  })

  it('is refused if it is not uploaded, differs from the proposal, is changed twice in one proposal, or has no higher version', () => {
    const { upload, propose } = start(counter())
    const [next, again] = [counter({ version: '1.1.0' }), counter({}, 1)]
    const detailOf = (...changes: object[]) => propose(...changes).detail
    expect(detailOf(deploying(next))).toContain('is uploaded')
    for (const file of [next, again]) upload(file)
    expect(detailOf(deploying(next, { contract: 'other' }))).toBe('the file has probe 1.1.0')
    expect(detailOf(deploying(again))).toBe('probe needs a version above 1.0.0')
    expect(detailOf(deploying(next), { kind: 'retire', contract: 'probe' })).toContain('twice')
    expect(detailOf({ kind: 'retire', contract: 'pki' })).toContain('not a deployed contract')
  })

  it('is limited to 32 contracts', () => {
    const { network } = start(...Array.from({ length: 32 }, (_, n) => handWritten('', { name: `probe-${n}` })))
    expect(() => network.deploy(counter())).toThrow('32 contracts are deployed')
    network.deploy(counter({ name: 'probe-7', version: '1.0.1' }))
    expect(network.submit('maker', 'probe-7', 'call', {}).result).toEqual([1, '1.0.1'])
  })

  it('is refused if earlier deployments in the same proposal reach the contract limit', () => {
    const { upload, propose } = start(...Array.from({ length: 31 }, (_, n) => handWritten('', { name: `probe-${n}` })))
    const [first, second] = [counter(), counter({ name: 'other' })]
    for (const file of [first, second]) upload(file)
    expect(propose(deploying(first), deploying(second)).detail).toBe('32 contracts are deployed')
    expect(propose(deploying(second)).status).toBe('done')
  })

  it('can be deployed or retired at most 128 times under one name', () => {
    const { network } = start(...Array.from({ length: 128 }, (_, n) => handWritten('', { version: `1.${n}.0` })))
    expect(() => network.deploy(counter({ version: '2.0.0' }))).toThrow('probe was deployed or retired 128 times')
  })

  it('gets its initial state even if it replaces a first version that was approved in the same block', () => {
    const chain = deployTogether(counter(), counter({ version: '1.1.0' }))
    expect(chain.send('probe.call', { from: 'maker' }).value).toEqual([11, '1.1.0'])
  })

  it('works for both contracts if two are approved in the same block', () => {
    const chain = deployTogether(counter(), counter({ name: 'other', version: '2.0.0' }))
    expect(['probe', 'other'].map((name) => chain.send(`${name}.call`, { from: 'maker' }).value)).toEqual([
      [11, '1.0.0'],
      [11, '2.0.0'],
    ])
  })

  it('does not halt the block if its initialization or loading fails', () => {
    const { network } = start()
    expect(() => network.deploy(handWritten('for (;;);', { genesis: true }))).toThrow('its genesis failed')
    network.deploy(`${handWritten('', { version: '1.1.0' })}; for (;;);`)
    expect(network.submit('maker', 'probe', 'call', {}).detail).toContain('ran out of fuel')
  })

  it.each(['["invalid",""]', '["refused","probe/no",""]'])(
    'does not halt the block if its genesis function returns %s',
    (answer) => {
      expect(() => start(handWritten(`return '${answer}'`, { genesis: true }))).toThrow('its genesis failed')
    },
  )
})

describe('an upload', () => {
  it('is refused if it is out of order or does not match its hash, and cannot be disrupted by another organization', async () => {
    const { govern, has } = start()
    const file = counter({}, 50_000)
    const [first, second, third] = uploadCalls(file, hashOf(file))
    const codeOf = (part: object | undefined, by?: string) => govern('upload', part ?? {}, by).code
    expect(codeOf(second)).toBe('governance/upload-out-of-order')
    expect([codeOf(first), codeOf({ ...first, text: 'junk' }, 'maker'), codeOf(second)]).toEqual(['', '', ''])
    expect(codeOf({ ...third, text: 'junk' })).toBe('governance/bad-code')
    expect(await has(file)).toBe('governance/unknown-code')
    expect(codeOf(third)).toBe('')
    expect(await has(file)).toBe(true)
  })

  it('removes the leftover parts of an earlier, abandoned upload', () => {
    const chain = newChain()
    const [abandoned, next] = [counter({}, 50_000), counter({}, 30_000)]
    const parts = [...uploadCalls(abandoned, hashOf(abandoned)).slice(0, 2), ...uploadCalls(next, hashOf(next))]
    for (const args of parts) expect(chain.send('governance.upload', { from: 'maker', args }).code).toBe('')
    expect([...chain.state.entries.keys()].filter((key) => key.startsWith('governance/upload'))).toEqual([])
  })

  it('does not evict an approved file, even one that was uploaded a second time', async () => {
    const { upload, has } = start(counter())
    for (const file of [counter(), ...[1, 2, 3, 4].map((padding) => counter({}, padding))]) upload(file)
    expect(await has(counter())).toBe(true)
  })

  it("beyond the limit of four files evicts the organization's oldest file, unless that file is approved or another organization uploaded it too", async () => {
    const { upload, propose, vote, has } = start()
    const files = Array.from({ length: 7 }, (_, n) => counter({ name: `probe-${n}` }))
    const [approved = '', shared = '', dropped = '', ...later] = files
    for (const file of [approved, shared, dropped]) upload(file)
    upload(shared, 'maker')
    vote(propose(deploying(approved)))
    const open = propose(deploying(dropped))
    for (const file of later) upload(file)
    expect(await Promise.all([approved, shared, dropped].map(has))).toEqual([true, true, 'governance/unknown-code'])
    expect(vote(open)).toMatchObject({ status: 'void' })
  })
})

it.each([
  ['carriage returns', (file: string) => file.replaceAll('\n', '\r\n')],
  ['byte order mark', (file: string) => `\uFEFF${file}`],
  ['printable ASCII', (file: string) => `${file} // \u202e`],
  ['the limit is 262144', (file: string) => file + ' '.repeat(262_144)],
  ['does not begin with a declaration', (file: string) => file.replace('"summary": ""', '"summary": "*/ evil() /*"')],
  ['not JSON', (file: string) => file.replace('{', '')],
  ['control character', (file: string) => file.replace('"summary": ""', '"summary": "\\u001b[2J"')],
  ['engine 1', (file: string) => file.replace('"engine": 1', '"engine": 2')],
  ['cost: expected an integer from 1 to 500', (file: string) => file.replace('"cost": 500', '"cost": 0')],
  ['unknown argument writes', (file: string) => file.replace('"reads"', '"writes": ["identity"], "reads"')],
  ['does not begin with probe/', (file: string) => file.replace('"events": []', '"events": ["pki/anchored"]')],
  ['inherits the name', (file: string) => file.replace('"call"', '"constructor"')],
  ['a method or query twice', (file: string) => file.replace(/(?<="queries": \[)(.*?\n {4}\})/s, '$1,$1')],
  ['open object', (file: string) => file.replace('"additionalProperties": false', '"minimum": 1')],
  ['nested deeper', (file: string) => file.replace('"reads": []', `"reads": ${'['.repeat(9_000)}${']'.repeat(9_000)}`)],
])('an invalid code file is refused with the reason: %s', (cause, change) => {
  expect(readCodeFile(counter())).toMatchObject({ name: 'probe' })
  expect(readCodeFile(change(counter()))).toEqual({ problem: expect.stringContaining(cause) })
})
