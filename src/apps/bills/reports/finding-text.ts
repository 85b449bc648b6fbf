import { HOUR_MS } from '../../../base/units.ts'
import { concernsOnlyTime } from '../series/energy.ts'
import type { SeriesFinding, SeriesFindingCode } from '../series/findings.ts'
import type { Translated, Wording } from './wording.ts'

/** Explains what a finding on a series means and whether it matters, for a reader who is new to etalon. */

type Weight = 'serious' | 'limiting' | 'harmless'

const FINDINGS: Readonly<Record<SeriesFindingCode, readonly [Weight, ...Translated]>> = {
  'bad-signature': [
    'serious',
    "The meter's signature is wrong or unreadable on {records}.",
    'Die Signatur des Zählers ist falsch oder unlesbar. Betroffen: {records}.',
    'A assinatura do medidor está errada ou ilegível em {records}.',
  ],
  'not-checked': [
    'limiting',
    'This program cannot check the signature on {records}.',
    'Dieses Programm kann die Signatur nicht prüfen. Betroffen: {records}.',
    'Este programa não consegue verificar a assinatura de {records}.',
  ],
  'not-entitled': [
    'serious',
    "The meter's key was not approved, or no longer valid, when it signed {records}.",
    'Der Schlüssel des Zählers war nicht zugelassen oder nicht mehr gültig, als er {records} signierte.',
    'A chave do medidor não estava aprovada ou já não era válida quando assinou {records}.',
  ],
  'not-signed': [
    'limiting',
    'The meter did not sign the number, the time or the time zone of {records}.',
    'Der Zähler hat für {records} die Nummer, die Zeit oder die Zeitzone nicht signiert.',
    'O medidor não assinou o número, a hora ou o fuso horário de {records}.',
  ],
  'counter-conflict': [
    'serious',
    'There are different signed versions of {record}. A meter signs each number only once.',
    'Es gibt verschiedene signierte Fassungen von {record}. Ein Zähler signiert jede Nummer nur einmal.',
    'Há versões assinadas diferentes do {record}. Um medidor assina cada número uma única vez.',
  ],
  'record-repeated': [
    'harmless',
    'The operator has stored {record} more than once. It counts once.',
    'Der Betreiber hat {record} mehrmals gespeichert. Er zählt einmal.',
    'O operador armazenou o {record} mais de uma vez. Ele conta uma vez só.',
  ],
  'counter-gap': [
    'limiting',
    '{count} {count|record is|records are} missing after {time}: {count|number|numbers} {numbers}.',
    'Nach dem {time} {count|fehlt|fehlen} {count} {count|Datensatz|Datensätze}: Nummer {numbers}.',
    '{count|Falta|Faltam} {count} {count|registro|registros} depois de {time}: {count|número|números} {numbers}.',
  ],
  'counter-restarted': [
    'limiting',
    "The meter's numbering began again, or its clock went back, with {record}, so records may be missing before it.",
    'Mit {record} begann die Zählung neu, oder die Uhr ging zurück. Davor können Datensätze fehlen.',
    'A numeração do medidor recomeçou, ou o relógio voltou, no {record}. Podem faltar registros antes dele.',
  ],
  'begin-unproven': [
    'limiting',
    'The file shows no record at or before {time}, so the first ones of the period may be missing.',
    'Die Datei zeigt keinen Datensatz vom {time} oder früher. Die ersten des Zeitraums können daher fehlen.',
    'O arquivo não mostra nenhum registro de {time} ou anterior, então podem faltar os primeiros do período.',
  ],
  'end-unproven': [
    'limiting',
    'The file shows no record at or after {time}, so the last ones of the period may be missing.',
    'Die Datei zeigt keinen Datensatz vom {time} oder später. Die letzten des Zeitraums können daher fehlen.',
    'O arquivo não mostra nenhum registro de {time} ou posterior, então podem faltar os últimos do período.',
  ],
  'record-hidden': [
    'limiting',
    'The file hides {records}. Operators hide the records of other customers, and those that were erased.',
    'Die Datei verbirgt {records}. Betreiber verbergen die Datensätze anderer Kunden und solche, die gelöscht wurden.',
    'O arquivo oculta {records}. Os operadores ocultam os registros de outros clientes e os que foram apagados.',
  ],
  'closings-missing': [
    'limiting',
    'The file leaves out what the operator stored until {time}, which may include records of the period.',
    'Die Datei lässt aus, was der Betreiber bis zum {time} gespeichert hat. Darunter können Datensätze des Zeitraums sein.',
    'O arquivo omite o que o operador armazenou até {time}, o que pode incluir registros do período.',
  ],
  'other-archive': [
    'limiting',
    'For a part of the period, the records of this meter belong to another archive or another operator.',
    'Für einen Teil des Zeitraums gehören die Datensätze dieses Zählers zu einem anderen Archiv oder Betreiber.',
    'Em parte do período, os registros deste medidor pertencem a outro acervo ou a outro operador.',
  ],
  'proof-too-old': [
    'limiting',
    "The file's proof of the meter's approval is older than its records. Ask the operator for a new file.",
    'Der Nachweis der Zulassung des Zählers ist älter als die Datensätze der Datei. Bitten Sie den Betreiber um eine neue Datei.',
    'A prova de aprovação do medidor é mais antiga que os registros do arquivo. Peça um novo arquivo ao operador.',
  ],
  'time-in-future': [
    'limiting',
    "The operator stored {records} more than an hour before the signed time. The meter's clock may be wrong.",
    'Der Betreiber hat {records} mehr als eine Stunde vor der signierten Zeit gespeichert. Die Uhr des Zählers geht womöglich falsch.',
    'O operador armazenou {records} mais de uma hora antes da hora assinada. O relógio do medidor pode estar errado.',
  ],
  'session-unclear': [
    'limiting',
    'The file has {count} charging sessions that fit, and not exactly one. Name the time, the card or the outlet of yours.',
    'Die Datei enthält {count} passende Ladevorgänge statt genau einem. Nennen Sie die Zeit, die Karte oder den Ladepunkt Ihres Ladevorgangs.',
    'O arquivo tem {count} recargas que correspondem, e não exatamente uma. Indique a hora, o cartão ou o ponto de recarga da sua.',
  ],
  'value-decreasing': [
    'serious',
    'The reading in {record} is lower than one before it{register}, although this register only counts up.',
    'Der Messwert in {record} ist niedriger als ein früherer{register}, obwohl dieses Register nur aufwärts zählt.',
    'A leitura no {record} é menor que uma anterior{register}, embora este registrador só avance.',
  ],
  'meter-error': [
    'serious',
    'The meter reported an error in {record}{register}.',
    'Der Zähler hat in {record} einen Fehler gemeldet{register}.',
    'O medidor informou um erro no {record}{register}.',
  ],
  'time-flagged': [
    'harmless',
    'The meter flagged the time of {records} as unreliable.',
    'Der Zähler hat für {records} die Zeit als unzuverlässig markiert.',
    'O medidor marcou como não confiável a hora de {records}.',
  ],
  'serial-differs': [
    'serious',
    'The serial number {serial} is signed in {records}, but the ledger has another one for this meter.',
    'Signiert ist die Seriennummer {serial}, aber im Netz ist für diesen Zähler eine andere eingetragen. Betroffen: {records}.',
    'O número de série {serial} está assinado em {records}, mas a rede tem outro para este medidor.',
  ],
  'other-meter': [
    'serious',
    'The bill names the serial number {serial}, but this file is for another meter.',
    'Die Rechnung nennt die Seriennummer {serial}, aber diese Datei gehört zu einem anderen Zähler.',
    'A conta indica o número de série {serial}, mas este arquivo é de outro medidor.',
  ],
  'other-charges': [
    'serious',
    'No charge in this file has the meter, the outlet and the card that the bill names. Check how they are written.',
    'Kein Ladevorgang dieser Datei hat den Zähler, den Ladepunkt und die Karte der Rechnung. Prüfen Sie die Schreibweise.',
    'Nenhuma recarga deste arquivo tem o medidor, o ponto de recarga e o cartão da conta. Confira como estão escritos.',
  ],
  'several-users': [
    'limiting',
    'The transactions were made with {count} different cards or contracts. Check that all are yours.',
    'Die Ladevorgänge liefen über {count} verschiedene Karten oder Verträge. Prüfen Sie, ob alle Ihnen gehören.',
    'As recargas foram feitas com {count} cartões ou contratos diferentes. Confira se todos são seus.',
  ],
  rejected: [
    'serious',
    'On {time} the meter had failed an inspection, so its readings may be wrong.',
    'Am {time} hatte der Zähler eine Prüfung nicht bestanden. Seine Messwerte können daher falsch sein.',
    'Em {time} o medidor estava reprovado em uma verificação, então suas leituras podem estar erradas.',
  ],
  'seal-broken': [
    'serious',
    'A seal of the meter was broken on {time}, so its readings may be wrong.',
    'Am {time} war eine Plombe des Zählers gebrochen. Seine Messwerte können daher falsch sein.',
    'Um lacre do medidor estava rompido em {time}, então suas leituras podem estar erradas.',
  ],
  suspended: [
    'serious',
    'The meter was suspended from use on {time}, so its readings may be wrong.',
    'Am {time} war der Zähler gesperrt. Seine Messwerte können daher falsch sein.',
    'O uso do medidor estava suspenso em {time}, então suas leituras podem estar erradas.',
  ],
  'begin-missing': [
    'limiting',
    'A transaction ends with {record}{register}, but its start or a later record is not shown.',
    'Ein Ladevorgang endet mit {record}{register}, aber sein Beginn oder ein Datensatz danach fehlt.',
    'Uma recarga termina no {record}{register}, mas falta o início dela ou um registro posterior.',
  ],
  'end-missing': [
    'limiting',
    'The transaction in {record}{register} has no signed end in this file, so its energy does not count.',
    'Der Ladevorgang in {record}{register} hat in dieser Datei kein signiertes Ende. Seine Energie zählt daher nicht.',
    'A recarga do {record}{register} não tem fim assinado neste arquivo, então sua energia não conta.',
  ],
  'register-changed': [
    'limiting',
    'The meter signed {record} with a different register from the one compared{register}. Name the billed register.',
    'Der Zähler hat {record} mit einem anderen Register signiert als dem verglichenen{register}. Nennen Sie das Register der Rechnung.',
    'O medidor assinou o {record} com outro registrador que o comparado{register}. Indique o registrador da conta.',
  ],
  'boundary-apart': [
    'limiting',
    'The reading used for the start or end of the period is more than an hour away from it: {record}{register}.',
    'Der Messwert für den Anfang oder das Ende des Zeitraums liegt mehr als eine Stunde davon entfernt: {record}{register}.',
    'A leitura que vale para o início ou o fim do período está a mais de uma hora dele: {record}{register}.',
  ],
  'closed-late': [
    'harmless',
    'The operator was late in anchoring {records} on the ledger: up to {days} days after the signed time.',
    'Der Betreiber hat {records} erst spät festgeschrieben, bis zu {days} Tage nach der signierten Zeit.',
    'O operador consolidou {records} com atraso, até {days} dias depois da hora assinada.',
  ],
  'verification-expired': [
    'serious',
    "The meter's legal verification had run out when it signed {records}.",
    'Die Eichfrist des Zählers war abgelaufen, als er {records} signierte.',
    'A verificação metrológica do medidor estava vencida quando ele assinou {records}.',
  ],
  'key-changed': [
    'harmless',
    'The meter has used a new key since {record}. Its numbering went on without a gap.',
    'Seit {record} verwendet der Zähler einen neuen Schlüssel. Seine Zählung lief lückenlos weiter.',
    'O medidor usa uma nova chave desde o {record}. A numeração continuou sem lacunas.',
  ],
  installed: [
    'limiting',
    "This meter replaced {instrument} on {time}. For earlier readings, see that meter's file.",
    'Dieser Zähler hat am {time} den Zähler {instrument} ersetzt. Frühere Messwerte stehen in dessen Datei.',
    'Este medidor substituiu {instrument} em {time}. As leituras anteriores estão no arquivo daquele medidor.',
  ],
  exchanged: [
    'limiting',
    "This meter was replaced by {instrument} on {time}. For later readings, see that meter's file.",
    'Dieser Zähler wurde am {time} durch {instrument} ersetzt. Spätere Messwerte stehen in dessen Datei.',
    'Este medidor foi substituído por {instrument} em {time}. As leituras posteriores estão no arquivo daquele medidor.',
  ],
}

const PLACED: Translated = [
  'The meter signed no reliable time for {records}: its clock was not set, or it signs no time zone. The energy counts. {placing}',
  'Der Zähler hat für {records} keine verlässliche Zeit signiert: Seine Uhr war nicht gestellt, oder er signiert keine Zeitzone. Die Energie zählt. {placing}',
  'O medidor não assinou uma hora confiável para {records}: o relógio não estava ajustado, ou ele não assina o fuso horário. A energia conta. {placing}',
]
const BY_CLOCK: Translated = [
  'The date on its clock places them in the period, or the file does if that date is impossible.',
  'Dem Zeitraum zugeordnet sind sie nach dem Datum seiner Uhr, oder nach der Datei, wenn dieses Datum unmöglich ist.',
  'Eles são atribuídos ao período pela data do relógio, ou pelo arquivo, se essa data for impossível.',
]
const BY_READER: Translated = [
  'Its clock is taken to be in the time zone {zone}.',
  'Für seine Uhr wird die Zeitzone {zone} angenommen.',
  'Considera-se que o relógio dele está no fuso horário {zone}.',
]
const BY_OPERATOR: Translated = [
  'Its clock is taken to be in the time zone that the operator states.',
  'Für seine Uhr wird die Zeitzone angenommen, die der Betreiber angibt.',
  'Considera-se que o relógio dele está no fuso horário informado pelo operador.',
]
const MIXED_METERS: Translated = [
  'The reading in {record} is from a different meter than the one before{register}.',
  'Der Messwert in {record} stammt von einem anderen Zähler als der vorige{register}.',
  'A leitura no {record} é de outro medidor que a anterior{register}.',
]
const RECORD: Translated = [
  'record {counter} of {time}',
  'Datensatz {counter} vom {time}',
  'registro {counter} de {time}',
]
const RECORDS: Translated = [
  '{count} {count|record|records}',
  '{count} {count|Datensatz|Datensätze}',
  '{count} {count|registro|registros}',
]
const FIRST: Translated = [
  ' ({count||the first is of }{time})',
  ' ({count||der erste vom }{time})',
  ' ({count||o primeiro é de }{time})',
]
const REGISTER: Translated = [' (register {register})', ' (Register {register})', ' (registrador {register})']

export function findingText(finding: SeriesFinding, wording: Wording): string {
  const { code, timeMs, counter = 0, count = 1, register = '', delayMs = 0, instrument = '', serial = '' } = finding
  const time = timeMs === null ? '?' : wording.moment(timeMs)
  const ofZone = wording.isMeterZone ? BY_READER : BY_OPERATOR
  const values = {
    ...{ count, time, instrument, serial },
    record: wording.fill(RECORD, { counter, time }),
    records: wording.fill(RECORDS, { count }) + (timeMs === null ? '' : wording.fill(FIRST, { count, time })),
    numbers: count === 1 ? counter : wording.text('between', { least: counter, most: counter + count - 1 }),
    register: register === '' ? '' : wording.fill(REGISTER, { register }),
    days: Math.floor(delayMs / (24 * HOUR_MS)),
    placing: wording.fill(timeMs === null ? BY_CLOCK : ofZone, { zone: wording.zone.name }),
  }
  const [, ...usual] = FINDINGS[code]
  if (concernsOnlyTime(finding)) return wording.fill(PLACED, values)
  return wording.fill(code === 'serial-differs' && serial === '' ? MIXED_METERS : usual, values)
}

export const weightOf = (code: SeriesFindingCode): Weight => FINDINGS[code][0]
