/**
 * The texts of a verdict on a bill, in English, German and Brazilian Portuguese. wording.ts explains the placeholders.
 */
export const TEXTS = {
  badSignatures: [
    'The file is not valid: it has records without a valid signature of the meter.',
    'Die Datei ist ungültig: Sie enthält Datensätze ohne gültige Signatur des Zählers.',
    'O arquivo não é válido: ele contém registros sem assinatura válida do medidor.',
  ],
  notEntitled: [
    'The file is not valid: all signatures are good, but the meter made some while it was not approved, or after it was exchanged.',
    'Die Datei ist ungültig: Alle Signaturen stimmen, aber einige stammen aus einer Zeit, in der der Zähler nicht zugelassen oder schon ausgebaut war.',
    'O arquivo não é válido: todas as assinaturas conferem, mas algumas foram feitas quando o medidor não estava aprovado ou já tinha sido trocado.',
  ],
  proofTooOld: [
    "Not decided: the signatures are good, but the proof of the meter's approval is older than the records.",
    'Nicht entschieden: Die Signaturen stimmen, aber der Nachweis der Zulassung des Zählers ist älter als die Datensätze.',
    'Não decidido: as assinaturas conferem, mas a prova de aprovação do medidor é mais antiga que os registros.',
  ],
  readings: ['signed readings', 'signierten Messwerte', 'leituras assinadas'],
  transactions: ['signed transactions', 'signierten Ladevorgänge', 'recargas assinadas'],
  addsUp: ['The {shown} add up to {energy}', 'Die {shown} ergeben {energy}', 'As {shown} somam {energy}'],
  matches: [
    'The bill matches the {shown} of {energy}',
    'Die Rechnung stimmt: Die {shown} ergeben {energy}',
    'A conta confere: as {shown} somam {energy}',
  ],
  differs: [
    'The bill differs: it states {billed}, but the {shown} add up to {energy}',
    'Die Rechnung weicht ab: Sie nennt {billed}, aber die {shown} ergeben {energy}',
    'A conta diverge: ela indica {billed}, mas as {shown} somam {energy}',
  ],
  undecided: [
    'The bill is not decided: it states {billed}, and the {shown} add up to {energy}.',
    'Die Rechnung bleibt ungeklärt: Sie nennt {billed}, und die {shown} ergeben {energy}.',
    'A conta não pôde ser confirmada: ela indica {billed}, e as {shown} somam {energy}.',
  ],
  ofPart: [
    '{energy} for the part of the period in which this meter was in place',
    '{energy} für den Teil des Zeitraums, in dem dieser Zähler eingebaut war',
    '{energy} na parte do período em que este medidor estava instalado',
  ],
  andComplete: [', and no record is missing.', ', und kein Datensatz fehlt.', ', e não falta nenhum registro.'],
  butIncomplete: [
    ', but the file is incomplete',
    ', aber die Datei ist unvollständig',
    ', mas o arquivo está incompleto',
  ],
  andIncomplete: [', and the file is incomplete', ', und die Datei ist unvollständig', ', e o arquivo está incompleto'],
  hides: [': it hides other records', ': Sie verbirgt andere Datensätze', ': ele oculta outros registros'],
  sessionHas: [
    'The meter signed {energy} for this charging session.',
    'Der Zähler hat für diesen Ladevorgang {energy} signiert.',
    'O medidor assinou {energy} para esta recarga.',
  ],
  sessionMatches: [
    'The bill matches: the meter signed {energy} for this charging session.',
    'Die Rechnung stimmt: Der Zähler hat für diesen Ladevorgang {energy} signiert.',
    'A conta confere: o medidor assinou {energy} para esta recarga.',
  ],
  sessionDiffers: [
    'The bill differs: it states {billed}, but the meter signed {energy} for this charging session.',
    'Die Rechnung weicht ab: Sie nennt {billed}, aber der Zähler hat für diesen Ladevorgang {energy} signiert.',
    'A conta diverge: ela indica {billed}, mas o medidor assinou {energy} para esta recarga.',
  ],
  differsFromRange: [
    'The bill differs: it states {billed}, but the signed readings allow only {range}.',
    'Die Rechnung weicht ab: Sie nennt {billed}, aber die signierten Messwerte lassen nur {range} zu.',
    'A conta diverge: ela indica {billed}, mas as leituras assinadas só admitem {range}.',
  ],
  completeBut: [
    'The signed readings are complete, but {result}.',
    'Die signierten Messwerte sind vollständig, aber {result}.',
    'As leituras assinadas estão completas, mas {result}.',
  ],
  incompleteAnd: [
    'The signed readings are incomplete, and {result}.',
    'Die signierten Messwerte sind unvollständig, und {result}.',
    'As leituras assinadas estão incompletas, e {result}.',
  ],
  noEnergy: ['they do not decide the energy', 'sie legen die Energie nicht fest', 'elas não determinam a energia'],
  unchecked: [
    'the billed {billed} cannot be checked',
    'die berechneten {billed} lassen sich nicht prüfen',
    'não é possível verificar os {billed} cobrados',
  ],

  readFindings: [
    'Please read the findings below.',
    'Bitte lesen Sie die Befunde unten.',
    'Leia as constatações abaixo.',
  ],
  stillFixed: [
    'The first and the last reading still fix the energy.',
    'Der erste und der letzte Messwert legen die Energie trotzdem fest.',
    'Ainda assim, a primeira e a última leitura determinam a energia.',
  ],
  usualAtStation: [
    'Hidden records are usual at a station that others use too.',
    'Verborgene Datensätze sind an einer Ladestation üblich, die auch andere nutzen.',
    'Registros ocultos são normais em um eletroposto que outras pessoas também usam.',
  ],
  onlyShown: [
    'Only the transactions shown are counted.',
    'Nur die gezeigten Ladevorgänge zählen.',
    'Só contam as recargas mostradas.',
  ],

  period: ['Period', 'Zeitraum', 'Período'],
  session: ['Session', 'Ladevorgang', 'Recarga'],
  fromUntil: [
    '{from} until {to} (time zone {zone})',
    '{from} bis {to} (Zeitzone {zone})',
    '{from} até {to} (fuso horário {zone})',
  ],
  signedEnergy: ['Signed energy', 'Signierte Energie', 'Energia assinada'],
  inSeries: ['{energy} in {count} series', '{energy} in {count} Dateien', '{energy} em {count} arquivos'],
  notDecided: ['Not decided.', 'Ungeklärt.', 'Não determinada.'],
  noReading: [
    'No usable record has an energy reading.',
    'Kein verwendbarer Datensatz enthält einen Energiewert.',
    'Nenhum registro utilizável tem uma leitura de energia.',
  ],
  nameRegister: [
    "Name one of the meter's registers: {list}.",
    'Nennen Sie eines der Register des Zählers: {list}.',
    'Indique um dos registradores do medidor: {list}.',
  ],
  gapAtBoundary: [
    'Records are missing at the start or end of the period.',
    'Am Anfang oder am Ende des Zeitraums fehlen Datensätze.',
    'Faltam registros no início ou no fim do período.',
  ],
  noBoundary: [
    'The register has no reading for the start or end of the period.',
    'Das Register hat keinen Messwert für den Anfang oder das Ende des Zeitraums.',
    'O registrador não tem leitura para o início ou o fim do período.',
  ],
  trueEnergy: ['True energy', 'Tatsächliche Energie', 'Energia real'],
  atLeast: ['at least {energy}', 'mindestens {energy}', 'no mínimo {energy}'],
  exactly: ['exactly {energy}', 'genau {energy}', 'exatamente {energy}'],
  between: ['{least} to {most}', '{least} bis {most}', '{least} a {most}'],
  trueEnergyIs: [
    'The true energy is {range}.',
    'Die tatsächliche Energie beträgt {range}.',
    'A energia real é de {range}.',
  ],
  noLimits: [
    'The readings around the period set no limits to the true energy.',
    'Die Messwerte um den Zeitraum herum begrenzen die tatsächliche Energie nicht.',
    'As leituras em torno do período não limitam a energia real.',
  ],
  eitherAmount: ['{decimal} or {thousands}', '{decimal} oder {thousands}', '{decimal} ou {thousands}'],
  billAmbiguous: [
    '{billed}, depending on whether its separator marks decimals or thousands',
    '{billed}, je nachdem, ob das Trennzeichen Dezimalstellen oder Tausender abtrennt',
    '{billed}, conforme o separador indique decimais ou milhares',
  ],
  thousands: [
    'The amount fits only if its point or comma separates thousands. Write it without one.',
    'Die Menge passt nur, wenn ihr Punkt oder Komma Tausender trennt. Schreiben Sie sie ohne dieses Zeichen.',
    'A quantidade só confere se o ponto ou a vírgula separar milhares. Escreva-a sem esse sinal.',
  ],
  onlyRounding: [
    'Only rounding can explain the amount. Check each charge with all its digits.',
    'Nur eine Rundung kann die Menge erklären. Prüfen Sie jeden Ladevorgang mit allen Stellen.',
    'Só um arredondamento explica a quantidade. Verifique cada recarga com todas as casas decimais.',
  ],
  askNeighbours: [
    'The records do not show where a charge began or ended. Those before and after it would show it.',
    'Die Datensätze zeigen nicht, wo ein Ladevorgang begann oder endete. Die davor und danach würden es zeigen.',
    'Os registros não mostram onde uma recarga começou ou terminou. Os anteriores e os posteriores mostrariam.',
  ],
  mixedDirections: [
    'Some files count consumption and others feed-in, so they do not add up. Check each one by itself.',
    'Einige Dateien zählen den Bezug und andere die Einspeisung. Sie lassen sich nicht addieren: Prüfen Sie jede einzeln.',
    'Alguns arquivos contam o consumo e outros a injeção, então não podem ser somados. Verifique cada um separadamente.',
  ],
  card: ['Card', 'Karte', 'Cartão'],
  outlet: ['Outlet', 'Ladepunkt', 'Ponto de recarga'],
  andMore: ['and {count} more', 'und {count} weitere', 'e mais {count}'],
  withLoss: [
    '{register}, which includes the loss in the cable',
    '{register}, einschließlich des Verlusts im Kabel',
    '{register}, que inclui a perda no cabo',
  ],
  withoutLoss: [
    '{register}, without the loss in the cable',
    '{register}, ohne den Verlust im Kabel',
    '{register}, sem a perda no cabo',
  ],
  addFile: ['Add the file of {meters}.', 'Fügen Sie die Datei von {meters} hinzu.', 'Adicione o arquivo de {meters}.'],
  offBoundary: [
    'The meter has no reading exactly at the start or end of the period.',
    'Der Zähler hat keinen Messwert genau am Anfang oder am Ende des Zeitraums.',
    'O medidor não tem leitura exatamente no início ou no fim do período.',
  ],
  onBoundary: [
    'A transaction lies on a boundary of the period or has no end, or the register also rises outside transactions.',
    'Ein Ladevorgang liegt auf einer Grenze des Zeitraums oder hat kein Ende, oder das Register steigt auch außerhalb von Ladevorgängen.',
    'Uma recarga coincide com um limite do período ou não tem fim, ou o registrador também avança fora das recargas.',
  ],
  mayBeMissing: [
    'Transactions may be missing from the file.',
    'In der Datei können Ladevorgänge fehlen.',
    'Podem faltar recargas no arquivo.',
  ],
  mayBeLonger: [
    'The meter did not sign that the session began and ended with these readings.',
    'Der Zähler hat nicht signiert, dass der Ladevorgang mit diesen Messwerten begann und endete.',
    'O medidor não assinou que a recarga começou e terminou com estas leituras.',
  ],
  bill: ['Bill', 'Rechnung', 'Conta'],
  billUnchecked: ['{billed}, which cannot be checked', '{billed}, nicht prüfbar', '{billed}, não verificável'],
  billPossible: ['{billed}, which may be right', '{billed}, möglicherweise richtig', '{billed}, possivelmente correta'],
  billExact: ['{billed}, exactly as signed', '{billed}, genau wie signiert', '{billed}, exatamente como assinado'],
  billRounded: [
    '{billed}, as signed after rounding',
    '{billed}, gerundet wie signiert',
    '{billed}, como assinado após arredondamento',
  ],
  billMore: [
    '{billed}, which is {amount} more than signed',
    '{billed}, also {amount} mehr als signiert',
    '{billed}, ou seja, {amount} a mais que o assinado',
  ],
  billLess: [
    '{billed}, which is {amount} less than signed',
    '{billed}, also {amount} weniger als signiert',
    '{billed}, ou seja, {amount} a menos que o assinado',
  ],

  meter: ['Meter', 'Zähler', 'Medidor'],
  withSerial: ['{id}, serial number {serial}', '{id}, Seriennummer {serial}', '{id}, número de série {serial}'],
  operator: ['Operator', 'Betreiber', 'Operador'],
  records: ['Signed records', 'Signierte Datensätze', 'Registros assinados'],
  inThisFile: ['{count} in this file', '{count} in dieser Datei', '{count} neste arquivo'],
  register: ['Register', 'Register', 'Registrador'],
  whatCounts: ['What counts', 'Was zählt', 'O que conta'],
  increase: [
    'The increase of the register from the first reading to the last',
    'Der Anstieg des Registers vom ersten bis zum letzten Messwert',
    'O avanço do registrador da primeira à última leitura',
  ],
  endsInPeriod: [
    '{count} {count|transaction|transactions} with an end in the period',
    '{count} {count|Ladevorgang|Ladevorgänge} mit Ende im Zeitraum',
    '{count} {count|recarga|recargas} com fim no período',
  ],
  firstReading: ['First reading', 'Erster Messwert', 'Primeira leitura'],
  lastReading: ['Last reading', 'Letzter Messwert', 'Última leitura'],
  readingOn: ['{energy} on {time}', '{energy} am {time}', '{energy} em {time}'],

  findings: ['Findings', 'Befunde', 'Constatações'],
  notListed: [
    'Not listed: {count} more {count|finding|findings} like these.',
    'Nicht aufgeführt: {count} {count|weiterer Befund|weitere Befunde} dieser Art.',
    'Fora da lista: mais {count} {count|constatação|constatações} desse tipo.',
  ],
  serious: [
    'This is serious: ask the operator to explain it.',
    'Das ist ernst: Bitten Sie den Betreiber um eine Erklärung.',
    'Isso é grave: peça uma explicação ao operador.',
  ],
  limiting: [
    'This limits what the file can prove.',
    'Das schränkt ein, was die Datei beweisen kann.',
    'Isso limita o que o arquivo pode provar.',
  ],
  harmless: ['This does not change the energy.', 'Das ändert nichts an der Energie.', 'Isso não altera a energia.'],

  advice: ['What you can do', 'Was Sie tun können', 'O que você pode fazer'],
  askCorrection: [
    'Check that the period, the meter and the amount are those on the bill. Then ask the operator in writing to correct the bill.',
    'Prüfen Sie, ob Zeitraum, Zähler und Menge die der Rechnung sind. Verlangen Sie dann vom Betreiber schriftlich eine Korrektur.',
    'Confira se o período, o medidor e a quantidade são os da conta. Depois, peça por escrito ao operador que corrija a conta.',
  ],
  askNewFile: [
    'This file does not settle the bill. Ask the operator for the missing records, or for an explanation of the findings.',
    'Diese Datei klärt die Rechnung nicht. Bitten Sie den Betreiber um die fehlenden Datensätze oder um eine Erklärung der Befunde.',
    'Este arquivo não esclarece a conta. Peça ao operador os registros que faltam ou uma explicação das constatações.',
  ],
  askAuthority: [
    'Keep the bill and the file. If you cannot agree, the authority for legal metrology can repeat this check with them.',
    'Bewahren Sie Rechnung und Datei auf. Wenn Sie sich nicht einigen, kann die Eichbehörde die Prüfung damit wiederholen.',
    'Guarde a conta e o arquivo. Se não houver acordo, o órgão de metrologia legal pode repetir esta verificação com eles.',
  ],
  askSession: [
    'If the bill is for one charging session, check that session alone: choose it on the verification page, or add --session.',
    'Wenn die Rechnung für einen einzelnen Ladevorgang gilt, prüfen Sie nur diesen: Wählen Sie ihn auf der Prüfseite, oder ergänzen Sie --session.',
    'Se a conta for de uma única recarga, verifique só essa: escolha-a na página de verificação ou acrescente --session.',
  ],

  notProven: ['What is not proven', 'Was nicht bewiesen ist', 'O que não está provado'],
  notMeasuring: [
    'That the meter measured correctly. A signature shows only what the meter reported.',
    'Dass der Zähler richtig gemessen hat. Eine Signatur zeigt nur, was der Zähler gemeldet hat.',
    'Que o medidor mediu corretamente. Uma assinatura só mostra o que o medidor informou.',
  ],
  notApproval: [
    'That the type approval {approval} still stands. This was not checked.',
    'Dass die Bauartzulassung {approval} noch besteht. Das wurde nicht geprüft.',
    'Que a aprovação de modelo {approval} continua válida. Isso não foi verificado.',
  ],
  notSigner: [
    'That the meter itself signed. Somebody with its secret key could forge readings that all fit together.',
    'Dass der Zähler selbst signiert hat. Wer seinen geheimen Schlüssel hat, könnte stimmige Messwerte fälschen.',
    'Que foi o próprio medidor que assinou. Quem tiver a chave secreta dele pode forjar leituras coerentes.',
  ],
  firmwareChanged: [
    'changed from {from} to {to} at record {counter}',
    'von {from} auf {to} geändert bei Datensatz {counter}',
    'mudou de {from} para {to} no registro {counter}',
  ],
  compareDisplay: [
    "Compare the last reading with the meter's display, which must not show less.",
    'Vergleichen Sie den letzten Messwert mit der Anzeige des Zählers. Sie darf nicht weniger zeigen.',
    'Compare a última leitura com o mostrador do medidor, que não pode indicar menos.',
  ],
  notFinal: [
    "That nothing changed after {time}, the last closing in this file. Ask for a newer file to see whether the operator has since added records for this period, or the meter's key has been revoked.",
    'Dass sich nach dem {time}, dem letzten Abschluss in dieser Datei, nichts geändert hat. Eine neuere Datei zeigt, ob der Betreiber seitdem Datensätze für diesen Zeitraum ergänzt hat oder der Schlüssel des Zählers widerrufen wurde.',
    'Que nada mudou depois de {time}, o último fechamento neste arquivo. Peça um arquivo mais recente para ver se, desde então, o operador acrescentou registros deste período ou a chave do medidor foi revogada.',
  ],
  notYours: [
    'That every charging session is yours. Check the dates, and the card if one is shown.',
    'Dass jeder Ladevorgang Ihrer ist. Prüfen Sie das Datum und, falls angegeben, die Karte.',
    'Que cada recarga é sua. Confira as datas e o cartão, se for indicado.',
  ],
  notPrice: [
    'That the price on the bill is right. Only the energy is compared.',
    'Dass der Preis auf der Rechnung stimmt. Verglichen wird nur die Energie.',
    'Que o preço na conta está correto. Só a energia é comparada.',
  ],

  byDay: ['Energy by day', 'Energie pro Tag', 'Energia por dia'],
  byMonth: ['Energy by month', 'Energie pro Monat', 'Energia por mês'],
  byYear: ['Energy by year', 'Energie pro Jahr', 'Energia por ano'],
  countsAtEnd: [
    'A transaction counts at the time of its end.',
    'Ein Ladevorgang zählt zum Zeitpunkt seines Endes.',
    'Uma recarga conta no momento em que termina.',
  ],
  countsWithNext: [
    'The energy of a time without readings counts with the next reading.',
    'Die Energie einer Zeit ohne Messwerte zählt zum nächsten Messwert.',
    'A energia de um intervalo sem leituras conta na leitura seguinte.',
  ],
  showNumbers: ['Show the numbers', 'Zahlen anzeigen', 'Mostrar os números'],
  pageTitle: ['Signed readings of {meters}', 'Signierte Messwerte von {meters}', 'Leituras assinadas de {meters}'],
  details: ['The meter and its readings', 'Der Zähler und seine Messwerte', 'O medidor e suas leituras'],
  checkYourself: ['Check it yourself', 'Selbst prüfen', 'Verifique você mesmo'],
  noProof: [
    'This page is no proof: anyone can write such a page. The proof is the file of signed readings that belongs to your bill.',
    'Diese Seite ist kein Beweis, denn jeder kann eine solche Seite schreiben. Der Beweis ist die Datei mit den signierten Messwerten zu Ihrer Rechnung.',
    'Esta página não é prova, pois qualquer pessoa pode escrever uma igual. A prova é o arquivo de leituras assinadas que acompanha sua conta.',
  ],
  howToCheck: [
    'Open the verification page (verify.html) of somebody you trust, such as the verification authority, and choose that file. Or get the genesis file of the network from them, and run:',
    'Öffnen Sie die Prüfseite (verify.html) einer Stelle, der Sie vertrauen, etwa der Eichbehörde, und wählen Sie diese Datei. Oder holen Sie sich dort die Genesis-Datei des Netzes, und führen Sie aus:',
    'Abra a página de verificação (verify.html) de uma entidade de sua confiança, como o órgão de metrologia legal, e escolha esse arquivo. Ou obtenha com ela o arquivo gênese da rede e execute:',
  ],
  network: ['Network', 'Netz', 'Rede'],
} as const
