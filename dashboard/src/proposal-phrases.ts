import type { PhraseKey } from '../../src/apps/proposals/index.ts'

/** The sentences of a proposal's description in German and Portuguese. The command line shares the English ones. */
export const TRANSLATED_PHRASES: Readonly<Record<PhraseKey, readonly [string, string]>> = {
  add: ['Replik {replica} von {organization} hinzufügen', 'adicionar a réplica {replica} de {organization}'],
  remove: ['Replik {replica} entfernen', 'remover a réplica {replica}'],
  rotate: ['den Konsensschlüssel von Replik {replica} ersetzen', 'substituir a chave de consenso da réplica {replica}'],
  bounds: ['die Grenzen der Blockgröße ändern', 'alterar os limites de tamanho dos blocos'],
  admit: ['{organization} ({name}) als {roles} aufnehmen', 'admitir {organization} ({name}) como {roles}'],
  expel: ['{organization} ausschließen', 'excluir {organization}'],
  roles: ['die Rollen von {organization} ändern in {roles}', 'alterar as funções de {organization} para {roles}'],
  parameters: ['die Parameter von {contract} setzen', 'definir os parâmetros de {contract}'],
  addObserver: ['einen Beobachter von {organization} aufnehmen', 'admitir um observador de {organization}'],
  removeObserver: ['einen Beobachter entfernen', 'remover um observador'],
  switchSoon: [
    '{contract} {version} so bald wie möglich ausführen',
    'executar {contract} {version} assim que possível',
  ],
  switchAt: [
    '{contract} {version} ab Höhe {from} ausführen',
    'executar {contract} {version} a partir da altura {from}',
  ],
  code: ['{contract} {version} bereitstellen', 'implantar {contract} {version}'],
  retire: ['{contract} stilllegen', 'desativar {contract}'],
  cancelSwitch: ['die anstehenden Wechsel von {contract} absagen', 'cancelar as trocas pendentes de {contract}'],
  replaceAdmin: [
    '{organization} einen neuen Administrator geben und alle anderen Schlüssel stilllegen',
    'dar a {organization} um novo administrador e desativar todas as outras chaves',
  ],
  keepAdmins: ['den neuen Administrator von {organization} absagen', 'cancelar o novo administrador de {organization}'],
  unknown: ['eine Änderung, die diese Version nicht kennt', 'uma alteração que esta versão não conhece'],
  unknownChange: ['unbekannt: {change}', 'desconhecida: {change}'],
  organization: ['Organisation: {organization}', 'organização: {organization}'],
  address: ['Adresse: {address}', 'endereço: {address}'],
  noAddress: ['keine Adresse, nur ausgehende Verbindungen', 'sem endereço, apenas conexões de saída'],
  consensusKey: ['Konsensschlüssel: {key}', 'chave de consenso: {key}'],
  peerId: ['Peer-ID: {peerId}', 'ID do par: {peerId}'],
  admin: [
    'Administrator ist {name} mit dem {keyType}-Schlüssel {publicKey}',
    'o administrador é {name}, com a chave {keyType} {publicKey}',
  ],
  cancelledAdmin: [
    'abgesagt wird {name} mit dem {keyType}-Schlüssel {publicKey}',
    'o administrador cancelado é {name}, com a chave {keyType} {publicKey}',
  ],
  delay: ['wirkt {delay} nach der Annahme', 'vale {delay} após a aprovação'],
  receivesLedger: ['er erhält das ganze Register', 'ele recebe todo o registro'],
  hash: ['Code: {code}', 'código: {code}'],
  pending: [
    'bereits angenommen: Version {version} ab Höhe {from}',
    'já aprovada: versão {version} a partir da altura {from}',
  ],
  running: ['läuft jetzt: Version {version}', 'em execução: versão {version}'],
  changed: ['{name}: {before} → {after}', '{name}: {before} → {after}'],
  set: ['{name}: {after}', '{name}: {after}'],
  unchanged: ['kein Wert ändert sich', 'nenhum valor muda'],
  noRole: ['keine Rolle', 'nenhuma função'],
  absent: ['nicht gesetzt', 'não definido'],
  byDefault: ['Standard', 'padrão'],
  version: ['Version', 'versão'],
  roleList: ['Rollen', 'funções'],
  key: ['Konsensschlüssel', 'chave de consenso'],
  quorumStays: [
    'bleibt bei {votes} von {n} Repliken; tolerierte fehlerhafte: {f}',
    'continua em {votes} de {n} réplicas; faltosas toleradas: {f}',
  ],
  quorumChanges: [
    '{votesBefore} von {nBefore} → {votes} von {n} Repliken; tolerierte fehlerhafte: {fBefore} → {f}',
    '{votesBefore} de {nBefore} → {votes} de {n} réplicas; faltosas toleradas: {fBefore} → {f}',
  ],
  impossible: [
    'die Repliken lassen sich jetzt nicht so ändern, der Vorschlag wäre hinfällig',
    'as réplicas não podem mudar assim agora, e a proposta ficaria sem efeito',
  ],
  confirmKey: [
    '{proposer} schlägt einen Schlüssel oder eine Replik für {organization} vor. Lassen Sie sich das von {organization} auf anderem Weg bestätigen',
    '{proposer} propõe uma chave ou réplica para {organization}. Confirme com {organization} por outro canal',
  ],
  confirmAdmin: [
    'Wer den neuen Schlüssel hat, würde {organization} kontrollieren. Lassen Sie ihn sich von {organization} auf anderem Weg bestätigen',
    'quem tiver a nova chave controlará {organization}. Confirme a chave com {organization} por outro canal',
  ],
  confirmExpulsion: [
    '{organization} wird endgültig ausgeschlossen. Sprechen Sie das mit den anderen Mitgliedern ab',
    'isto exclui {organization} definitivamente. Confirme com os outros membros',
  ],
  fewerFaults: [
    'Das Netz würde {f} von {n} Repliken als fehlerhaft tolerieren, statt {fBefore} von {nBefore}',
    'a rede toleraria falhas em {f} de {n} réplicas, em vez de {fBefore} de {nBefore}',
  ],
  olderVersion: [
    '{contract} würde von {newer} auf {version} zurückgehen, dem die späteren Prüfungen fehlen. Was diese Version annimmt, bleibt im Register',
    '{contract} voltaria de {newer} para {version}, que não tem as verificações posteriores. O que essa versão aceitar fica no registro',
  ],
  limitsStay: [
    'die Beschränkungen der Mitglieder blieben bestehen, und kein Administrator könnte sie ändern. Kehren Sie nicht zu Release 0.10.0 zurück, das sie ignoriert und abweichen würde',
    'os limites dos membros continuariam valendo, e nenhum administrador poderia alterá-los. Não volte à versão 0.10.0, que os ignora e divergiria',
  ],
  confirmUnknown: [
    'Diese Version kennt nicht alle Folgen des Vorschlags',
    'esta versão não conhece todos os efeitos da proposta',
  ],
}
