import { writeFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { productReader } from '../../../src/apps/fuel/readers/products.ts'
import { readRegister } from '../../../src/apps/fuel/readers/register.ts'
import { hasNewOwner, Matcher } from '../../../src/apps/fuel/surveys/matching.ts'
import { temporaryFolder } from '../../cli/support.ts'

const at = temporaryFolder()

async function read(...lines: string[]) {
  writeFileSync(at('register.csv'), lines.join('\r\n'))
  const { entries, leftOut } = await readRegister(at('register.csv'))
  return {
    rows: entries.map((it) => Object.values(it).join('|')),
    leftOut: leftOut.reasons.map(({ reason, lines }) => `${reason} ${lines}`),
  }
}

describe('a register of stations', () => {
  it("is read in Italy's layout, even with an unmatched quotation mark, but a name with a pipe character is accepted only if a web address follows the pipe", async () => {
    expect(
      await read(
        'Estrazione del 2026-08-21',
        'idImpianto|Gestore|Bandiera|Tipo Impianto|Nome Impianto|Indirizzo|Comune|Provincia|Latitudine|Longitudine',
        '1|"ALFA S.A.S.|Cometa|Stradale|ALFA|Via Uno 1|BORGO|AG|37.2|13.9',
        '2|BETA|Cometa|Stradale|COMETA BETA | gestori.example.it|Via Due 2|BORGO|AG|37.2|13.9',
        '3|GAMMA "G"|Falco|Stradale|19834\tMONTE|Via Tre 3|BORGO|AG|37.2|13.9',
        '4|DELTA|Falco|Stradale|A | B|Via Quattro 4|BORGO|AG|37.2|13.9',
      ),
    ).toEqual({
      rows: [
        '1|ALFA (Cometa)|Via Uno 1|BORGO|AG|',
        '2|COMETA BETA|Via Due 2|BORGO|AG|',
        '3|19834 MONTE (Falco)|Via Tre 3|BORGO|AG|',
      ],
      leftOut: ['more cells than the header 6'],
    })
  })

  it("is read in Brazil's layout", async () => {
    const { rows } = await read(
      'CODIGOISIMP;AUTORIZACAO;DATAPUBLICACAO;RAZAOSOCIAL;CNPJ;ENDERECO;COMPLEMENTO;BAIRRO;CEP;UF;MUNICIPIO;BANDEIRA',
      '12;PR/1;01/01/2020;POSTO JOÃO LTDA;01234567000100;RUA A,  10;;CENTRO;1;RS;VILA;COMETA',
    )
    expect(rows).toEqual(['12|POSTO JOÃO LTDA (COMETA)|RUA A, 10|VILA|RS|01234567000100'])
  })

  it("is read in Germany's layout, with quoted cells", async () => {
    const { rows } = await read(
      'uuid,name,brand,street,house_number,post_code,city,latitude,longitude',
      '0e18d0d3-ed38,"Tank, Rast\n""Nord""",,Ringweg,7a,12345,Musterstadt,50.1,8.2',
    )
    expect(rows).toEqual(['0e18d0d3-ed38|Tank, Rast "Nord"|Ringweg 7a|Musterstadt||'])
  })

  it('derives missing ids from addresses, and keeps the ids stable if the rows are reordered or the only station at an address is renamed', async () => {
    const header = 'Provincia;Municipio;Dirección;Rótulo'
    const lines = ['LEÓN;Villa;CALLE UNA, 1;SOL', 'LEÓN;Villa;CALLE DOS, 2;LUNA', 'LEÓN;Villa;CALLE DOS, 2;MAR']
    const idsOf = async (...some: string[]) => (await read(header, ...some)).rows.map((it) => it.split('|')[0])
    const ids = await idsOf(...lines)
    expect(new Set(ids).size).toBe(3)
    expect(await idsOf(...lines.with(0, 'Leon;VILLA;Calle Una 1;NUEVO').reverse())).toEqual(ids.toReversed())
  })

  it("may use a tax number as a station's id, in which case the punctuation is removed", async () => {
    expect((await read('id;name;address', '12.345.678/0001-90;A;x')).rows).toEqual(['12345678000190|A|x|||'])
  })

  it.each(['1,23457E+13', '1.23457E+13', '12345700000000'])(
    'is refused if a spreadsheet has rounded a tax number to %s',
    async (taxId) => {
      await expect(read('id;name;address;CNPJ', `1;A;x;${taxId}`)).rejects.toThrow('a spreadsheet has rounded')
    },
  )

  it('is read with invalid rows skipped and reported, and with long names truncated', async () => {
    expect(
      await read('id,name,address', `1,${'n'.repeat(130)},x`, '01,A,x', '1.0,A,y', ',B,x', '1.2E+11,C,x', '5,D'),
    ).toEqual({
      rows: [`1|${'n'.repeat(120)}|x|||`],
      leftOut: [
        'repeats a station 3',
        'repeats an id with another address 4',
        'no id 5',
        'the id is too long, or contains punctuation other than . _ : - 6',
        'fewer cells than the header 7',
      ],
    })
  })
})

describe('a station in a statement', () => {
  const listing = (id: string, name: string, address: string, changes = {}) => ({
    ...{ station: `r/${id}`, name, address, city: 'São Paulo', area: '', taxId: '', closed: false },
    ...changes,
  })
  const matcher = new Matcher([
    listing('1', 'AUTO POSTO LUA LTDA', 'AVENIDA DO MAR, 12', { taxId: '01234567000100' }),
    listing('2', 'POSTO SOL', 'RUA A, 5'),
    listing('3', 'POSTO SOL NOVO', 'RUA A, 5'),
    listing('4', 'POSTO RIO', 'RODOVIA BR 116, S/N'),
    listing('5', 'POSTO FIM', 'RUA B, 9', { closed: true }),
  ])

  it.each([
    ['its tax number', { taxId: '1.234.567/0001-00' }, 'r/1'],
    ['its address and a word of its name', { name: 'Posto Lua', address: 'AV DO MAR 12' }, 'r/1'],
    ['its address and id', { id: '004', address: 'Rod BR 116 s/n' }, 'r/4'],
    ['its id alone', { id: '1', name: 'Posto Lua', address: 'Rua Z 1' }, undefined],
    ['its address and a trade name', { name: 'Auto Posto Terra', address: 'AV DO MAR 12' }, 'r/1'],
    ['the next house number', { name: 'Posto Lua', address: 'AV DO MAR 14' }, undefined],
    ['another city', { name: 'Posto Lua', address: 'AV DO MAR 12', city: 'Santos' }, undefined],
    ['another tax number', { name: 'Posto Lua', address: 'AV DO MAR 12', taxId: '99999999000100' }, undefined],
    ['an address of two stations', { name: 'Posto Sol', address: 'Rua A 5' }, undefined],
    ['a highway without a number', { name: 'Posto Rio', address: 'Rod BR 116 s/n' }, undefined],
    ['a closed station', { name: 'Posto Fim', address: 'Rua B 9' }, undefined],
  ])(
    'is matched only if it clearly identifies one open station in the register (the statement gives %s)',
    (_, place, station) => {
      expect(matcher.find({ id: '', name: '', address: '', city: 'SAO PAULO', taxId: '', ...place })?.station).toBe(
        station,
      )
    },
  )
})

it.each([
  [{ taxId: '1.234.567/0001-00', name: 'Other' }, '01234567000100', false],
  [{ taxId: '99999999000100' }, '01234567000100', true],
  [{ name: 'Posto Lua Ltda', address: 'Av. do Mar 12' }, '', false],
  [{ name: 'Posto Terra' }, '', true],
  [{ address: 'Rua Nova 3' }, '', true],
])('hasNewOwner, given the change %j and the old tax number "%s", returns %s', (changes, taxId, isNew) => {
  const before = {
    station: 'r/1',
    name: 'POSTO LUA',
    address: 'AVENIDA DO MAR, 12',
    city: '',
    area: '',
    taxId,
    closed: false,
  }
  expect(hasNewOwner(before, { ...before, ...changes })).toBe(isNew)
})

it.each([
  ['ÓLEO DIESEL S500', 'diesel'],
  ['Diesel Exhaust Fluid', 'other'],
  ['AdBlue', 'other'],
  ['Óleo lubrificante', 'other'],
  ['GASOLINA ADITIVADA', 'gasoline'],
  ['Unleaded Ethanol (10% blend)', 'gasoline'],
  ['E-85', 'ethanol'],
  ['ÁLCOOL', 'ethanol'],
  ['GNV', 'gas'],
  ['V-Power', undefined],
  ['Shell V-Power Diesel', 'diesel'],
  ['Dieselkraftstoff B7', 'diesel'],
  ['Unleaded Mid-Grade', 'gasoline'],
  ['Diesel Self Service', 'diesel'],
  ['Service', 'other'],
  ['Diesel Engine Service', undefined],
  ['Reefer Diesel', undefined],
  ['Off-Road Diesel', undefined],
  ['Gazole non routier', undefined],
  ['Diesel with additive', undefined],
])('the product name %s is classified as %s', (name, product) => {
  expect(productReader([])(name)).toBe(product)
})
