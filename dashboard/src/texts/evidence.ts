/** Texts of proofs and their verdicts. */
export const EVIDENCE = {
  signed: ['signed', 'unterschrieben', 'assinou'],
  outcomeNote: [
    'As computed by the replicas at height {height}. Later events are not taken into account.',
    'So, wie die Repliken es auf Höhe {height} berechnet haben. Spätere Ereignisse konnten sie nicht kennen.',
    'Como as réplicas o calcularam na altura {height}. Não podiam conhecer eventos posteriores.',
  ],
  verifying: [
    'Checking the receipt in your browser …',
    'Ihr Browser prüft den Beleg …',
    'O navegador verifica o recibo …',
  ],
  verified: [
    'Your browser checked this receipt.',
    'Ihr Browser hat den Beleg geprüft.',
    'O navegador verificou o recibo.',
  ],
  validReceipt: [
    'Valid: the receipt is genuine, and the network executed the transaction.',
    'Gültig: Der Beleg ist echt, und das Netz hat die Transaktion ausgeführt.',
    'Válido: o recibo é autêntico e a rede executou a transação.',
  ],
  validReading: [
    'Valid: the receipt is genuine, and the key was entitled to sign this reading.',
    'Gültig: Der Beleg ist echt, und der Schlüssel durfte diesen Messwert unterschreiben.',
    'Válido: o recibo é autêntico e a chave podia assinar esta leitura.',
  ],
  invalidReading: [
    'NOT VALID: the key was not entitled to sign this reading ({status}).',
    'NICHT GÜLTIG: Der Schlüssel durfte diesen Messwert nicht unterschreiben ({status}).',
    'NÃO VÁLIDO: a chave não podia assinar esta leitura ({status}).',
  ],
  undecidedReading: [
    'NOT DECIDED: the time zone of this reading is not signed, and the key was entitled only at some of the possible times.',
    'NICHT ENTSCHIEDEN: Die Zeitzone dieses Messwerts ist nicht unterschrieben, und der Schlüssel war nur zu einigen der möglichen Zeiten berechtigt.',
    'NÃO DECIDIDO: o fuso horário desta leitura não está assinado, e a chave só estava autorizada em alguns dos momentos possíveis.',
  ],
  validRefusal: [
    'The network REFUSED this transaction, so it had no effect. The receipt is genuine.',
    'Das Netz hat diese Transaktion ABGELEHNT; sie blieb ohne Wirkung. Der Beleg ist echt.',
    'A rede RECUSOU esta transação, que não teve efeito. O recibo é autêntico.',
  ],
  knownByReceipt: [
    'The key may have been revoked after height {height}. To find out, add a newer file from `etalon meter proof`.',
    'Der Schlüssel kann nach Höhe {height} widerrufen worden sein. Das zeigt eine neuere Datei von `etalon meter proof`.',
    'A chave pode ter sido revogada depois da altura {height}. Para saber, adicione um arquivo mais recente de `etalon meter proof`.',
  ],
  knownByState: [
    'The key’s status was checked against the ledger at height {height}.',
    'Der Status des Schlüssels wurde mit dem Stand auf Höhe {height} geprüft.',
    'A situação da chave foi verificada com o estado na altura {height}.',
  ],
  notVerified: [
    'The receipt is not proven: {problem}',
    'Der Beleg ist nicht bewiesen: {problem}',
    'O recibo não está provado: {problem}',
  ],
  provenTitle: ['What this proves', 'Was das beweist', 'O que isto prova'],
  proven1: [
    'The network ordered this transaction at height {height}, on {time}.',
    'Das Netz hat diese Transaktion auf Höhe {height} eingeordnet, um {time}.',
    'A rede ordenou esta transação na altura {height}, às {time}.',
  ],
  proven2: [
    'A quorum of replicas computed the outcome and the events below.',
    'Ein Quorum von Repliken hat das Ergebnis und die Ereignisse unten berechnet.',
    'Um quórum de réplicas calculou o resultado e os eventos abaixo.',
  ],
  notProven: [
    'It does not prove that the submitted data is true, or that a signing key is still valid today.',
    'Es beweist nicht, dass eingereichte Daten wahr sind oder ein Schlüssel heute noch gilt.',
    'Não prova que os dados enviados sejam verdadeiros, nem que uma chave ainda seja válida hoje.',
  ],
  genesisNote: [
    'The proof is valid for the network with this ID. Compare it with the ID in your own copy of the genesis document.',
    'Der Beweis gilt für das Netz mit dieser Kennung. Vergleichen Sie sie mit der Kennung Ihrer eigenen Kopie des Genesis-Dokuments.',
    'A prova vale para a rede com este identificador. Compare-o com o da sua própria cópia do documento gênese.',
  ],
  signedBy: ['Signed by', 'Unterschrieben von', 'Assinado por'],
  saveWithProof: ['Save with proof', 'Mit dem Beweis speichern', 'Salvar com a prova'],
  genesisFile: [
    'The command needs the network’s genesis document. Use your own copy if you have one.',
    'Der Befehl braucht das Genesis-Dokument des Netzes. Nehmen Sie am besten Ihre eigene Kopie.',
    'O comando precisa do documento gênese da rede. Prefira a sua própria cópia.',
  ],
  saveGenesis: ['Save the genesis document', 'Genesis-Dokument speichern', 'Salvar o documento gênese'],
  laterRevocations: [
    'A receipt alone does not show whether the key was revoked later, so this page checked that too.',
    'Der Beleg allein zeigt nicht, ob der Schlüssel später widerrufen wurde. Diese Seite hat auch das geprüft.',
    'O recibo sozinho não mostra se a chave foi revogada mais tarde. Esta página também verificou isso.',
  ],
  saveInstrument: ['Save the instrument state', 'Zustand des Messgeräts speichern', 'Salvar o estado do instrumento'],
  repeat: ['To verify it without this page, run:', 'Ohne diese Seite prüfen:', 'Verificar sem esta página:'],
  network: ['Network', 'Netz', 'Rede'],
  origin: [
    'Network: {network}, id {id}… Signed by: {signers}.',
    'Netz: {network}, Kennung {id}… Unterschrieben von: {signers}.',
    'Rede: {network}, identificador {id}… Assinado por: {signers}.',
  ],
  soleSigner: [
    'Warning: only {organization} certified this receipt, so its keys alone could have forged it.',
    'Achtung: Nur {organization} hat diesen Beleg bestätigt. Die Schlüssel dieser Organisation genügen, um ihn zu fälschen.',
    'Atenção: somente {organization} certificou este recibo, e suas chaves bastariam para falsificá-lo.',
  ],
  soleLinkSigner: [
    'Warning: only {organization} certified an earlier membership change, so its keys alone could have invented these signers.',
    'Achtung: Nur {organization} hat einen früheren Mitgliederwechsel bestätigt. Die Schlüssel dieser Organisation genügen, um diese Unterzeichner zu erfinden.',
    'Atenção: somente {organization} certificou uma mudança anterior de membros, e suas chaves bastariam para inventar estes signatários.',
  ],
  networkId: ['Network ID', 'Kennung des Netzes', 'Identificador da rede'],
  afterRecovery: ['After a recovery', 'Nach einer Wiederherstellung', 'Após uma recuperação'],
  addressCode: ['Link: scan it with any phone.', 'Adresse: mit Telefon scannen.', 'Endereço: leia-o com um celular.'],
  proofCode: [
    'Proof: scan it with verify.html, even offline.',
    'Beweis: mit der Seite verify.html scannen, auch offline.',
    'Prova: leia-a com a página verify.html, mesmo sem rede.',
  ],
  noProofCode: [
    'The proof is too large for a QR code. Keep receipt.json together with this page.',
    'Der Beweis ist zu lang für einen QR-Code. Bewahren Sie die Datei receipt.json zusammen mit dieser Seite auf.',
    'A prova é longa demais para um código QR. Salve o arquivo receipt.json com esta página.',
  ],
  print: ['Print', 'Drucken', 'Imprimir'],
  batchUnchecked: [
    'The records in this batch were not checked. Each one has its own proof.',
    'Die Datensätze in diesem Stapel wurden nicht geprüft. Jeder hat einen eigenen Beweis.',
    'Os registros deste lote não foram verificados. Cada um tem a sua própria prova.',
  ],
  searching: [
    'Verifying records in your browser: {count} so far …',
    'Ihr Browser prüft Datensätze: bisher {count} …',
    'O navegador verifica registros: {count} até agora …',
  ],
  noQuantity: [
    'The record contains no quantity.',
    'Der Datensatz enthält keine Größe.',
    'O registro não contém grandeza.',
  ],
  signature: ['Signature', 'Unterschrift', 'Assinatura'],
  views: ['Views', 'Sichten', 'Vistas'],
  entryNotProven: [
    'The entry is not proven: {problem}',
    'Der Eintrag ist nicht bewiesen: {problem}',
    'O registro não está provado: {problem}',
  ],
  provenAbsent: [
    'Your browser checked that the state has no such entry at height {height}.',
    'Ihr Browser hat geprüft, dass der Zustand auf Höhe {height} keinen solchen Eintrag hat.',
    'O navegador verificou que o estado na altura {height} não tem este registro.',
  ],
  removeFile: ['Remove', 'Entfernen', 'Remover'],
  answerNotProven: [
    'Not proven: this replica’s answer does not match its proof.',
    'Nicht bewiesen: Die Antwort dieser Replik passt nicht zu ihrem Beweis.',
    'Não provado: a resposta desta réplica não corresponde à sua prova.',
  ],
  transactionUnknown: [
    'This replica knows no final transaction with this ID.',
    'Diese Replik kennt keine endgültige Transaktion mit dieser Kennung.',
    'Esta réplica não conhece nenhuma transação final com este identificador.',
  ],
  transactionPruned: [
    'This replica no longer keeps that block. Ask another replica.',
    'Diese Replik bewahrt den Block nicht mehr auf. Fragen Sie eine andere.',
    'Esta réplica já não guarda esse bloco. Consulte outra réplica.',
  ],
  notCheckedUnreachable: [
    'Not checked: the replica does not answer.',
    'Nicht geprüft: Die Replik antwortet nicht.',
    'Não verificado: a réplica não responde.',
  ],
  notCheckedRefused: [
    'Not checked: the replica did not deliver the proof.',
    'Nicht geprüft: Die Replik hat den Beweis nicht geliefert.',
    'Não verificado: a réplica não entregou a prova.',
  ],
  notATransaction: [
    'A transaction ID has 64 hexadecimal digits.',
    'Die Kennung einer Transaktion hat 64 Hexadezimalziffern.',
    'O identificador de uma transação tem 64 dígitos hexadecimais.',
  ],
} as const
