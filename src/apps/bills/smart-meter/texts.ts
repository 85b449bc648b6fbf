/** The texts of a verdict on a smart meter gateway export, in the languages and the notation of bill/texts.ts. */
export const TEXTS = {
  'meter-unclear': [
    'Nothing was checked. Name one of the meters in this file by its serial number: {meters}.',
    'Nichts wurde geprüft. Nennen Sie die Seriennummer eines Zählers in dieser Datei: {meters}.',
    'Nada foi verificado. Indique o número de série de um dos medidores deste arquivo: {meters}.',
  ],
  'register-unclear': [
    "Nothing was checked. Name one of the meter's registers: {registers}.",
    'Nichts wurde geprüft. Nennen Sie eines der Register des Zählers: {registers}.',
    'Nada foi verificado. Indique um dos registradores do medidor: {registers}.',
  ],
  'no-reading': [
    'Nothing was checked: the file has no valid energy reading.',
    'Nichts wurde geprüft: Die Datei enthält keinen gültigen Zählerstand.',
    'Nada foi verificado: o arquivo não tem nenhuma leitura de energia válida.',
  ],
  unsigned: [
    'The file is not proven: a reading has no signature.',
    'Die Datei ist nicht belegt: Ein Messwert hat keine Signatur.',
    'O arquivo não está comprovado: uma leitura não tem assinatura.',
  ],
  'bad-signature': [
    "The file is not valid: a reading's signature is wrong. It was changed, or the gateway does not sign as those made by PPC do.",
    'Die Datei ist ungültig: Die Signatur eines Messwerts stimmt nicht. Er wurde verändert, oder das Gateway signiert anders als die von PPC.',
    'O arquivo não é válido: a assinatura de uma leitura não confere. Ela foi alterada, ou o gateway não assina como os da PPC.',
  ],
  'bad-signatures': [
    'The file is not valid: {failed} readings lack a good signature. They were changed, or the gateway does not sign as those made by PPC do.',
    'Die Datei ist ungültig: {failed} Messwerte haben keine gültige Signatur. Sie wurden verändert, oder das Gateway signiert anders als die von PPC.',
    'O arquivo não é válido: {failed} leituras não têm assinatura válida. Elas foram alteradas, ou o gateway não assina como os da PPC.',
  ],
  'several-keys': [
    "The file is not valid: different keys signed the readings. If the gateway's key was renewed, add a proof that contains all of its keys.",
    'Die Datei ist ungültig: Die Messwerte sind mit verschiedenen Schlüsseln signiert. Wurde der Schlüssel des Gateways erneuert, fügen Sie einen Beweis hinzu, der alle seine Schlüssel enthält.',
    'O arquivo não é válido: chaves diferentes assinaram as leituras. Se a chave do gateway foi renovada, adicione uma prova que contenha todas as suas chaves.',
  ],
  'unconfirmed-key': [
    'Not decided: the signatures are good, but the key is not confirmed.',
    'Nicht entschieden: Die Signaturen stimmen, aber der Schlüssel ist nicht bestätigt.',
    'Não decidido: as assinaturas conferem, mas a chave não está confirmada.',
  ],
  'several-unconfirmed': [
    "Not decided: different keys signed the readings, and they are not confirmed. If the gateway's key was renewed, confirm each key, or add a proof that contains them all.",
    'Nicht entschieden: Die Messwerte sind mit verschiedenen Schlüsseln signiert, die nicht bestätigt sind. Wurde der Schlüssel des Gateways erneuert, bestätigen Sie jeden, oder fügen Sie einen Beweis hinzu, der alle enthält.',
    'Não decidido: chaves diferentes assinaram as leituras, e não estão confirmadas. Se a chave do gateway foi renovada, confirme cada uma ou adicione uma prova que contenha todas.',
  ],
  'other-key': [
    'The file is not valid: the key that signed it is not the one that you supplied, or is not in the proof.',
    'Die Datei ist ungültig: Der signierende Schlüssel ist nicht der angegebene oder steht nicht im Beweis.',
    'O arquivo não é válido: a chave que o assinou não é a que você informou, ou não consta da prova.',
  ],
  'not-in-proof': [
    "Not decided: the key that signed is not in the proof. If that is your gateway's current proof, do not rely on these readings.",
    'Nicht entschieden: Der signierende Schlüssel steht nicht im Beweis. Ist das der aktuelle Beweis zu Ihrem Gateway, verlassen Sie sich nicht auf diese Messwerte.',
    'Não decidido: a chave que assinou não consta da prova. Se essa é a prova atual do seu gateway, não confie nestas leituras.',
  ],
  'not-entitled': [
    'The file is not valid: the key of {instrument} was not approved to sign these readings (status: {status}).',
    'Die Datei ist ungültig: Der Schlüssel von {instrument} war für diese Messwerte nicht zugelassen (Status: {status}).',
    'O arquivo não é válido: a chave de {instrument} não estava aprovada para assinar estas leituras (situação: {status}).',
  ],
  'not-anchored': [
    'Not decided: the key of {instrument} has been revoked, and nothing shows that it signed these readings before. A stolen key can state any time.',
    'Nicht entschieden: Der Schlüssel von {instrument} wurde widerrufen, und nichts zeigt, dass er diese Messwerte vorher signiert hat. Ein gestohlener Schlüssel kann jede Zeit angeben.',
    'Não decidido: a chave de {instrument} foi revogada, e nada mostra que ela assinou estas leituras antes disso. Uma chave roubada pode declarar qualquer horário.',
  ],
  'dated-after-proof': [
    'Not decided: the proof is from {time}, and the file has later readings. Ask your metering operator for a current proof.',
    'Nicht entschieden: Der Beweis stammt vom {time}, und die Datei enthält spätere Messwerte. Bitten Sie Ihren Messstellenbetreiber um einen aktuellen Beweis.',
    'Não decidido: a prova é de {time}, e o arquivo tem leituras posteriores. Peça uma prova atual ao operador da medição.',
  ],
  'boundary-apart': [
    'The file has no valid reading for the start or end of the period.',
    'Die Datei hat keinen gültigen Messwert für den Anfang oder das Ende des Zeitraums.',
    'O arquivo não tem leitura válida para o início ou o fim do período.',
  ],
  'value-decreasing': [
    'The signed readings contradict each other: the register falls, or has two values at one time.',
    'Die signierten Messwerte widersprechen sich: Das Register fällt oder hat zwei Werte zur selben Zeit.',
    'As leituras assinadas se contradizem: o registrador diminui ou tem dois valores no mesmo instante.',
  ],
  stated: [
    "The key came from the file and proves nothing: anyone can sign with a key of their own. Get the gateway's key or proof from your metering operator.",
    'Der Schlüssel stammt aus der Datei und beweist nichts: Jeder kann mit einem eigenen Schlüssel signieren. Den Schlüssel des Gateways oder den Beweis dazu erhalten Sie von Ihrem Messstellenbetreiber.',
    'A chave veio do arquivo e não prova nada: qualquer pessoa pode assinar com uma chave própria. Peça a chave ou a prova do gateway ao operador da medição.',
  ],
  given: [
    'The readings were signed with the key that you supplied. Nothing shows whether the gateway was approved.',
    'Die Messwerte sind mit dem angegebenen Schlüssel signiert. Ob das Gateway zugelassen war, ist nicht belegt.',
    'As leituras foram assinadas com a chave que você informou. Nada mostra se o gateway estava aprovado.',
  ],
  attested: [
    'The network attests the key: it belongs to {instrument} ({type}), endorsed by {endorsers}.',
    'Das Netz bestätigt den Schlüssel: Er gehört zu {instrument} ({type}), bestätigt von {endorsers}.',
    'A rede atesta a chave: ela pertence a {instrument} ({type}), com o endosso de {endorsers}.',
  ],
  unfinished: [
    'The other readings in the file are still being checked …',
    'Die übrigen Messwerte der Datei werden noch geprüft …',
    'As demais leituras do arquivo ainda estão sendo verificadas …',
  ],
  signatures: ['Signatures', 'Signaturen', 'Assinaturas'],
  goodOfAll: ['{count} of {total} good', '{count} von {total} gültig', '{count} de {total} válidas'],
  checked: ['Checked', 'Geprüft', 'Verificada'],
  good: ['signature good', 'Signatur gültig', 'assinatura válida'],
  bad: ['NO VALID SIGNATURE', 'KEINE GÜLTIGE SIGNATUR', 'SEM ASSINATURA VÁLIDA'],
  key: ['Gateway key', 'Schlüssel des Gateways', 'Chave do gateway'],
  laterKey: ['Renewed key', 'Erneuerter Schlüssel', 'Chave renovada'],
  notOthers: [
    'That the file is complete, or that its other registers and the entries marked as invalid are genuine. No signature of a container is checked.',
    'Dass die Datei vollständig ist oder ihre anderen Register und die als ungültig markierten Einträge echt sind. Die Signatur eines Containers wird nicht geprüft.',
    'Que o arquivo está completo, ou que os outros registradores e as entradas marcadas como inválidas são autênticos. Nenhuma assinatura de contêiner é verificada.',
  ],
  notMeter: [
    "That the meter measured correctly, or is yours. The gateway signs, not the meter, so compare the serial number and the last reading with the meter's display.",
    'Dass der Zähler richtig gemessen hat oder Ihrer ist. Das Gateway signiert, nicht der Zähler. Vergleichen Sie daher Seriennummer und letzten Messwert mit dem Zähler.',
    'Que o medidor mediu corretamente ou é o seu. Quem assina é o gateway, não o medidor; compare o número de série e a última leitura com o mostrador.',
  ],
  notLater: [
    'That the key was not revoked after {time}, the time of the proof.',
    'Dass der Schlüssel nicht nach dem {time}, dem Zeitpunkt des Beweises, widerrufen wurde.',
    'Que a chave não foi revogada depois de {time}, a data da prova.',
  ],
} as const
