/** The texts about members' rights. They are not among `TEXTS`, so that the first page does not load them. */
export const MEMBERS = {
  memberKind: ['Kind', 'Art', 'Tipo'],
  memberRights: ['Rights', 'Rechte', 'Direitos'],
  everyCall: ['every call', 'alle Aufrufe', 'todas as chamadas'],
  everyOrdinaryCall: [
    'every call except an admin’s',
    'alle Aufrufe außer denen eines Administrators',
    'todas as chamadas, exceto as de um administrador',
  ],
  readOnly: ['read-only', 'nur lesen', 'somente leitura'],
  gatewayCalls: ['the calls of a gateway', 'die Aufrufe eines Gateways', 'as chamadas de um gateway'],
  inspectorCalls: ['the calls of an inspector', 'die Aufrufe eines Prüfers', 'as chamadas de um fiscal'],
  memberRetired: ['none, retired {time}', 'keine, stillgelegt {time}', 'nenhum, desativado {time}'],
  rightsNote: [
    'Every active member can read everything. A call also needs the organization’s roles. Tokens are in each replica’s configuration, and are not shown.',
    'Jedes aktive Mitglied kann alles lesen. Ein Aufruf setzt auch die Rollen der Organisation voraus. Tokens stehen in der Konfiguration jeder Replik und werden nicht angezeigt.',
    'Todo membro ativo pode ler tudo. Uma chamada também exige as funções da organização. Os tokens ficam na configuração de cada réplica e não são exibidos.',
  ],
} as const
