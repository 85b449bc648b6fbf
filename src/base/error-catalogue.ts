/**
 * The catalogue of all errors, each with what happened and what the user can do. The error code types, a replica's HTTP
 * problem documents and docs/reference/errors.md are derived from it. Codes are never renamed or reused. Contracts
 * describe their refusals themselves.
 */

export interface ErrorEntry {
  /** What happened, as a sentence without a full stop. */
  readonly title: string
  /** What the reader can do: imperative sentences. */
  readonly remedy: string
  /** The HTTP status, for errors that a replica returns. */
  readonly status?: number
}

interface ErrorGroup {
  readonly title: string
  /** The group's introduction on the reference page, in Markdown. */
  readonly intro?: string
  readonly errors: Readonly<Record<string, ErrorEntry>>
}

const REINSTALL_LEDGER =
  'After an I/O error that has passed, just restart the replica. Otherwise stop it, move the folders `ledger` and `wal` out of its data folder, keep the keys, and start it. It fetches blocks or a snapshot from its peers. Keep the old ledger: if `etalon status` shows gaps that no peer fills, `etalon ledger import` takes its intact blocks. Check the disk.'
const ASK_LABORATORY = 'Use the file exactly as the laboratory issued it.'
const ASK_ARCHIVE = 'Use a replica that keeps all blocks. Its status shows `oldest` 1.'

export const ERROR_GROUPS = {
  usage: {
    title: 'Command line',
    intro:
      'Most of these exit with status 2, which means that the command changed nothing. `cli/bug` and the `export/` codes exit with 1.',
    errors: {
      'cli/usage': {
        title: 'An option or argument is invalid, or conflicts with another',
        remedy: 'Follow the message. Add `--help` to the command to see its options.',
      },
      'cli/bad-arguments': {
        title: "The call's arguments are not a single JSON object",
        remedy: 'Put the object in single quotes, or pass `@FILE`, or `-` for standard input.',
      },
      'cli/bad-table': {
        title: 'A table is ambiguous, has an impossible value, or exceeds a limit',
        remedy: 'Fix the line that the message names.',
      },
      'cli/unreadable': {
        title: 'A file named on the command line cannot be read',
        remedy: 'Check the path, the permissions and the size of the file.',
      },
      'cli/exists': {
        title: 'An output file already exists',
        remedy: 'Choose another file. Existing files are never overwritten.',
      },
      'cli/not-confirmed': {
        title: 'A step that cannot be undone was not confirmed',
        remedy: 'Read the warning. To go on, answer the question on a terminal, or pass `--yes`.',
      },
      'cli/personal-data': {
        title: 'The call would publish personal data, which can never be erased',
        remedy: 'Anchor only its hash, or pass `--publish-personal-data`.',
      },
      'cli/no-ledger': {
        title: 'The folder contains no ledger',
        remedy: "Pass the replica's data folder, as named in its config.",
      },
      'cli/bug': {
        title: 'An unexpected error occurred (only with `--json`; standard error has the details)',
        remedy: 'Report it with the output on standard error.',
      },
      'export/other-network': {
        title: 'The folder holds tables from another network',
        remedy: 'Check the genesis file, or choose a new folder.',
      },
      'export/cannot-continue': {
        title: 'The folder of tables is damaged, or has another format, schema or chain',
        remedy: 'Use the options of the first run, or export to a new folder.',
      },
      'export/busy': {
        title: 'Another export is writing to the folder',
        remedy: 'Wait for it to finish. If that process is not an export, delete `export.lock`.',
      },
      'keys/exists': {
        title: 'A key or token file already exists',
        remedy: 'Choose another file. A lost secret cannot be restored, so it is never overwritten.',
      },
      'init/exists': {
        title: 'The folder already contains a genesis file',
        remedy: 'Choose another folder, or remove this one with its data.',
      },
      'sim/no-mutant': {
        title: 'No planted bug has this name',
        remedy: 'Choose one from the list in the message.',
      },
      'sim/stale-mutant': {
        title: 'A planted bug does not fit exactly one place in the sources',
        remedy: 'Update the bug in `src/sim/planted/`.',
      },
    },
  },
  founding: {
    title: 'Founding a network',
    errors: {
      'init/bad-founder': {
        title: "A founder's public file is malformed, or contains a malformed key, peer id or address",
        remedy: 'Use `public.json` exactly as the organization sent it.',
      },
      'init/founders-disagree': {
        title: "The founders' files conflict: an id or key appears twice, or no organization runs a replica",
        remedy: 'Pass each file once. Agree on ids and replica numbers, and replace the file that is wrong.',
      },
      'genesis/invalid': {
        title: 'The genesis file is not JSON, is malformed, or contradicts itself',
        remedy: 'Use the genesis file exactly as the founders published it.',
      },
      'genesis/wrong-admin-key': {
        title: 'The genesis gives this organization a member key that the organization did not create',
        remedy:
          'Do not use this genesis: the holder of that key can act for your organization. Send your public.json again, and have the genesis created again. If you chose that key yourself, put it into your public.json, and correct `foundingAdminKey` in the config.',
      },
      'governance/bad-genesis': {
        title: 'The founding replicas and their addresses do not fit in a view',
        remedy: 'Give the replicas fewer or shorter addresses, and create the genesis again before the first start.',
      },
      'identity/bad-genesis': {
        title: 'A founding organization or one of its keys is malformed, or an organization has no administrator',
        remedy: "Correct the founder's file, and create the genesis again before the first start.",
      },
    },
  },
  releases: {
    title: 'Data of other releases',
    errors: {
      'release/newer': {
        title: 'The file was written by a newer release, in a format this one cannot read',
        remedy: 'Upgrade etalon. Do not change or remove the data.',
      },
      'release/old-protocol': {
        title: 'The network was created by release 138621a, which signed blocks under a different protocol',
        remedy:
          'Keep the genesis file and the data folder. Check them with `etalon ledger verify --config FILE`, and save the evidence with `etalon export --config FILE --out FILE`. Found a new network in another folder for new records. See docs/how-to/keep-old-evidence.md.',
      },
    },
  },
  configuration: {
    title: 'Files and configuration of a replica',
    errors: {
      'config/unreadable': {
        title: 'The config file, or the genesis file it names, cannot be read',
        remedy: 'Check the path and permissions. Paths are relative to the config file.',
      },
      'config/invalid': {
        title: 'The config is not JSON, or one of its fields is wrong',
        remedy: 'Compare it with docs/reference/configuration.md.',
      },
      'config/contract-module': {
        title: 'A contract module cannot be loaded, or one of its contracts is invalid',
        remedy:
          '`--module` and `contracts` in the config name JavaScript files that export contracts, so compile TypeScript first. A path in the config is relative to it. `node --check FILE` shows the line of a syntax error.',
      },
      'code/invalid': {
        title: 'The source cannot run in the sandbox, or the file was not written by `etalon code build`',
        remedy: 'Fix the problem in the message, and rebuild. docs/reference/sandbox.md describes what code may do.',
      },
      'code/unknown': {
        title: 'The ledger has no code under this name, hash or proposal',
        remedy:
          '`etalon org proposals` lists proposed code. Built-in contracts and modules are not on the ledger. An unapproved file is deleted once its organization uploads four more.',
      },
      'code/needs-governance': {
        title: 'The version of `governance` in force cannot deploy code',
        remedy:
          'Upgrade all replicas, run `etalon org propose contract governance 2.4.0 --from 0`, and vote for that first.',
      },
      'config/not-in-genesis': {
        title: 'The genesis contains no replica with this number',
        remedy:
          'Check `replica` in the config, and that the genesis file is the right one. A replica that joins later needs `organization`.',
      },
      'config/wrong-key': {
        title: 'The key file belongs to another replica',
        remedy: 'Check `replica`, `organization` and `keys` in the config. Each replica has its own key file.',
      },
      'config/no-opentelemetry': {
        title: 'The config enables tracing, but `@opentelemetry/api` is not installed',
        remedy: 'Run `npm install @opentelemetry/api` in the project that runs the replica, or remove `tracing`.',
      },
      'keys/unreadable': { title: 'A key or token file cannot be read', remedy: 'Check the path and permissions.' },
      'keys/invalid': {
        title: 'The file is damaged, or holds the wrong kind of key',
        remedy: 'Pass the right file, or restore it from its backup.',
      },
      'keys/no-passphrase': {
        title: 'A key file is encrypted, and no passphrase was given',
        remedy:
          'Set ETALON_PASSPHRASE_FILE to a file that contains it, or pass the systemd credential `etalon-passphrase`.',
      },
      'keys/short-passphrase': {
        title: 'The new passphrase is too short',
        remedy: 'Choose one with at least 12 characters, such as five random words.',
      },
      'keys/wrong-passphrase': {
        title: 'The passphrase is wrong for this key file',
        remedy: 'Check the passphrase. Without it, the keys are lost: restore a backup, or create new ones.',
      },
      'keys/signer-failed': {
        title: 'The ETALON_SIGNER command did not produce a valid signature',
        remedy: 'Check the device, its PIN and the key id. The command must print only the raw signature.',
      },
      'keys/encrypted': {
        title: 'The key file is already encrypted',
        remedy:
          'Use it as it is. To change its passphrase, pass --new-passphrase-file, or run the command at a terminal without a passphrase file.',
      },
      'keys/read-only': {
        title: 'The replica cannot write to the folder that holds its key file',
        remedy: 'Set `stateDir` in the config to a folder that it can write to, and set `firstStartBefore`.',
      },
      'keys/too-open': {
        title: 'Other users of this machine can read a secret file',
        remedy:
          'Run `chmod 600` on it, or on Windows the commands that the error names. If others may have read it, create a new key.',
      },
      'p2p/bad-transport-key': {
        title: 'The transport key cannot be read',
        remedy: 'Restore the key file from its backup, or create a new one and update the view with its peer id.',
      },
      'node/key-in-use': {
        title: "Another process is using this replica's key, and answers at the address its peers know",
        remedy:
          'Keep only one of them. To move the replica, stop the other process first, and take its newest key file and data folder with you.',
      },
      'p2p/port-in-use': {
        title: 'Another process is listening on the p2p address',
        remedy: 'Stop that process, or change `listen` in the config.',
      },
      'p2p/cannot-listen': {
        title: 'The p2p address does not belong to this machine, or the process may not use it',
        remedy: 'Set `listen` to an address of this machine, such as `/ip4/0.0.0.0/tcp/4001`.',
      },
      'api/port-in-use': {
        title: 'Another process is listening on the API port',
        remedy: 'Stop that process, or change `api.port` in the config.',
      },
      'runtime/contract-missing': {
        title: 'The network uses a contract version that is in neither this release nor a configured module',
        remedy:
          'For a built-in contract, install a release that has the version. For any other, name its module under `contracts` in the config, or with `--module` where a command has this option.',
      },
      'system/unsupported-node': {
        title: 'This version of Node is too old',
        remedy: 'Install the version that the message names. Ledgers, keys and configs need no change.',
      },
      'system/self-test': {
        title: 'This machine computes different results than etalon expects, or cannot compute them',
        remedy: 'Reinstall etalon, and run it on an official Node build. If the error persists, report it.',
      },
      'system/too-few-files': {
        title: "The process's open file limit is too low",
        remedy: 'Raise the limit: `ulimit -n 65536`, or `LimitNOFILE=65536` in the systemd unit.',
      },
      'system/refused': {
        title: 'The operating system refused to read or write a file',
        remedy: 'Check the path, permissions and free disk space.',
      },
    },
  },
  storage: {
    title: 'Stored data',
    intro: 'Reported when a replica starts or stops, and by `etalon ledger verify`.',
    errors: {
      'ledger/locked': {
        title: 'The data folder is already open, in this or another process',
        remedy: 'This replica is probably already running: stop that process first. Never start a copy of its folder.',
      },
      'ledger/unavailable': {
        title: 'The data folder cannot be opened',
        remedy:
          'Check free disk space, and that this user may read and write the folder. After an I/O error, start again once the storage is back. If the error lasts, replace the disk and keep the old ledger.',
      },
      'ledger/format': {
        title: "The ledger's format is from a newer release, or was never released",
        remedy:
          'For a newer format, upgrade etalon. For another one, start with an empty data folder and catch up from peers.',
      },
      'ledger/other-network': {
        title: 'The ledger belongs to another network',
        remedy: 'Check the data folder and the genesis file.',
      },
      'ledger/other-genesis': {
        title: 'The genesis block that this version computes differs from the one in the ledger',
        remedy: 'Under `contracts` in the config, list the modules that the network was founded with.',
      },
      'ledger/corrupt': {
        status: 503,
        title: 'A row is missing or damaged',
        remedy: `A running replica repairs damaged blocks by itself, and \`etalon ledger verify\` lists them. If it halts or does not start: ${REINSTALL_LEDGER}`,
      },
      'ledger/unreadable': {
        title:
          'The replica crashed with SIGBUS because the disk could not read one of its ledger tables. The exit status is 4',
        remedy:
          'Look for I/O errors in the kernel log (`dmesg`). If the storage was only briefly unavailable, start again. Otherwise, replace the disk. Keep the key file and the old ledger, whose intact blocks `etalon ledger import` can take. Then restore a backup, or start with an empty data folder: the replica fetches the blocks from its peers.',
      },
      'ledger/lost-blocks': {
        title: 'The ledger is missing its newest blocks, which the write-ahead log shows it once had',
        remedy:
          'Keep a copy of the data folder if you need it as evidence. Then start the replica, which fetches the missing blocks from its peers. Check the disk.',
      },
      'ledger/state-damaged': {
        title: 'The stored state is corrupt, so the replica halted rather than compute a wrong result',
        remedy: REINSTALL_LEDGER,
      },
      'ledger/write-failed': {
        title: 'The ledger could not be written',
        remedy:
          'Replace the disk and start the replica again. It continues from the data on the disk. If the disk is full, free space; the replica resumes by itself.',
      },
      'ledger/broken-link': {
        title: 'A header does not link to the one below it',
        remedy: REINSTALL_LEDGER,
      },
      'ledger/wrong-receipts': {
        title: "Receipts do not match the header's receipt root",
        remedy: REINSTALL_LEDGER,
      },
      'ledger/wrong-index': {
        title: 'The transaction index does not match the blocks',
        remedy:
          'Start the replica. While it runs, it restores damaged pages of the index from its blocks. Check the disk.',
      },
      'ledger/wrong-body': {
        title: "A block's header or receipts do not follow from its transactions",
        remedy: `With \`--replay\`, first run the release that executed the block. ${REINSTALL_LEDGER}`,
      },
      'ledger/wrong-certificate': {
        title:
          'A certificate is invalid or belongs to another block, or a height has no certificate (its own, or one at most 64 heights above in the same view)',
        remedy: REINSTALL_LEDGER,
      },
      'ledger/wrong-state': {
        title: 'The state or its tree does not match the newest state root',
        remedy: REINSTALL_LEDGER,
      },
      'backup/damaged': {
        title: 'The folder is not a complete backup, or a file in it was changed',
        remedy:
          'Use another copy of the backup. Without one, start the replica or the gateway with an empty data folder.',
      },
      'backup/too-busy': {
        title: 'The replica or gateway is replacing files faster than the backup can copy them',
        remedy: 'Back up to a faster disk, retry under less load, or stop the process first.',
      },
      'backup/other-replica': {
        title: 'The backup belongs to another replica or network',
        remedy: 'Use the config of the replica that the backup names.',
      },
      'snapshot/invalid': {
        title: 'The file is not a complete snapshot of this network, or was modified',
        remedy:
          'Use another copy of the file and the genesis of its network. Without one, start the replica with an empty data folder: it fetches a snapshot from the others.',
      },
      'node/votes-lost': {
        title:
          "The data folder is missing this key's latest votes, and no other replica could prove when they stop mattering. `<keys>.used` shows that the key has voted before",
        remedy:
          'Restore the data folder as it was when the replica last ran. Without it this key must not vote again, because it could contradict itself. If other replicas have joined since the genesis, add the address of one to `peers` instead.',
      },
      'wal/corrupt': {
        title: 'The write-ahead log is damaged, so votes that were sent may be missing',
        remedy:
          'Never replace the log with an older copy. Stop the replica, remove the folder `wal` from its data folder, keep the ledger and the keys, and start it. It abstains until its earlier votes no longer matter. Check the disk.',
      },
      'wal/format': {
        title: 'Another version wrote the write-ahead log in a different format',
        remedy: 'Upgrade etalon if a newer release wrote it. Otherwise run the version that wrote it.',
      },
      'wal/broken': {
        title: 'The write-ahead log could not be written',
        remedy:
          'Replace the disk and start the replica again. If the disk is full, free space; the replica resumes by itself.',
      },
    },
  },
  recovery: {
    title: 'Recovery from the loss of too many disks',
    intro: '[recover.md](../how-to/recover.md#loss-of-a-quorum) lists the steps.',
    errors: {
      'recovery/bad-file': {
        title: 'A candidate or statement file is malformed, or its readable part differs from the signed one',
        remedy: 'Use the file exactly as `etalon recovery` wrote it.',
      },
      'recovery/other-network': {
        title: 'The file and the genesis belong to different networks',
        remedy: 'Use the genesis file of the network that the file names.',
      },
      'recovery/not-proven': {
        title: 'The file contains an invalid block, administrator, member or signature',
        remedy: 'Do not sign or apply it. Create it again from the candidates.',
      },
      'recovery/no-base': {
        title: 'No candidate proves a block',
        remedy:
          'Add a candidate of an organization that still has its ledger. If no ledger is left, found the network again.',
      },
      'recovery/forked': {
        title: 'Two candidates prove different blocks at one height',
        remedy:
          'Keep both candidates. More replicas were faulty than the network tolerates, so the organizations must decide how to continue.',
      },
      'recovery/members': {
        title: 'A member of the view has no candidate or more than one, or a candidate belongs to no member',
        remedy: 'Pass one candidate per member, or exclude a member with `--without ORGANIZATION`.',
      },
      'recovery/not-admin': {
        title: 'The key belongs to no administrator listed in the statement',
        remedy: 'Sign with a key that was an administrator key when the base became final.',
      },
      'recovery/differs': {
        title: 'Two files contain different statements',
        remedy: 'Have all administrators sign copies of one file.',
      },
      'recovery/too-few': {
        title: 'The signatures cover less than a quorum of the organizations',
        remedy: 'Have administrators of more organizations sign.',
      },
      'recovery/no-key': {
        title: 'The key file lacks the key that the statement names for this replica',
        remedy: 'Use the key file to which `etalon recovery key` added the key.',
      },
      'recovery/other-block': {
        title: 'The ledger has a different block at the base height',
        remedy:
          'Keep the ledger and the statement. More replicas were faulty than the network tolerates, so the organizations must decide how to continue.',
      },
      'recovery/second-statement': {
        title: 'Another statement for the same view has been applied here',
        remedy:
          'Keep both files. Find out why administrators signed twice, and run all replicas with the applied statement.',
      },
      'replica/left-behind': {
        title: "The ledger has blocks above a recovery's base, from the view that the recovery ended",
        remedy: 'Move the folder `ledger` aside, keep it as evidence, and start with an empty one.',
      },
    },
  },
  execution: {
    title: 'Replicas that execute differently',
    intro: 'Shown in the status (`problem` and `advice`), in the health check and in the log.',
    errors: {
      'replica/headers-differ': {
        title: 'Replicas computed different headers from one value, so no quorum can accept the block',
        remedy: 'Install the same release on all replicas, and restart those that changed. Keep their data folders.',
      },
      'replica/execution-changed': {
        title:
          'This replica accepted a header, but computes a different one under its new release. It accepts the new header once enough other replicas do',
        remedy:
          'Run the same release on all replicas. If the replica does not continue, follow docs/how-to/upgrade.md.',
      },
      'replica/other-contracts': {
        title:
          'The network was founded with different contracts than this replica has, so it halted before its first block',
        remedy: 'Start it with the same contracts as the other replicas, and an empty data folder.',
      },
      'replica/diverged': {
        title:
          'This replica computed a different header than the one a quorum certified. It halted without writing its block',
        remedy: 'Install the same release as the other replicas, and restart this one. Keep its data folder.',
      },
    },
  },
  cluster: {
    title: 'Networks on one machine',
    intro: 'Reported by `etalon up`, tests and benchmarks.',
    errors: {
      'cluster/other-size': {
        title: 'The folder holds a network with a different number of replicas',
        remedy: 'Pass the same number of replicas, choose another folder, or add `--fresh` to start over.',
      },
      'cluster/other-contracts': {
        title: "The folder holds a network whose contracts differ from the modules'",
        remedy:
          'Add `--fresh` to delete its data and start over, choose another folder, or restore the original modules.',
      },
      'cluster/start-failed': {
        title: 'A replica process exited, or did not start in time',
        remedy: "Read the log named in the message, or run `etalon start` with the replica's config.",
      },
      'cluster/host-failed': {
        title: 'A benchmark machine was unreachable, or failed',
        remedy: 'Check that `ssh HOST etalon --version` prints this version of etalon without asking for a password.',
      },
      'cluster/load-failed': {
        title: 'The benchmark network rejected the set-up transactions, or the workload failed',
        remedy:
          'If the workload is your own, fix it. Otherwise run fewer replicas per machine, and check that the machines can reach each other.',
      },
      'cluster/no-port': { title: 'This machine has too few free ports', remedy: 'Stop the processes that use them.' },
      'cluster/no-relays': {
        title: 'The replicas connect directly, so their links cannot be interrupted',
        remedy: 'Prepare the cluster with `linkDelayMs`; 0 adds no delay.',
      },
      'cluster/no-replica': {
        title: 'The network has no replica with this number',
        remedy: 'Choose a replica of the genesis.',
      },
    },
  },
  client: {
    title: 'Clients',
    intro: 'Reported by the SDK and by commands that contact replicas.',
    errors: {
      'client/unreachable': {
        title: 'No replica answered at the given addresses',
        remedy: 'Check the addresses, and that the replicas are running. Pass the addresses of several replicas.',
      },
      'client/bad-arguments': {
        title: "The call's arguments are invalid, or cannot be encoded as JSON",
        remedy: 'Pass an object with finite numbers only.',
      },
      'client/cancelled': {
        title: 'A `signal` or `timeoutMs` ended a query, or a call that had not been sent',
        remedy: 'Nothing was executed, and nothing will be, so it is safe to try again.',
      },
      'client/unexpected-answer': {
        title: 'The server that answered is not a replica',
        remedy: "Check that the address points to a replica's API.",
      },
      'client/unproven': {
        title: 'The answer has no valid proof',
        remedy: 'Do not rely on it. Use another replica, and tell the operator of this one.',
      },
      'client/no-quorum': {
        title: 'Too few replicas returned a proven or matching answer',
        remedy: 'Pass the addresses of all voters, and check which ones are not responding. Observers do not count.',
      },
      'client/no-reply': {
        title: 'The command was ordered, but f + 1 voters did not give the same reply',
        remedy:
          "Do not submit the command again, unless the service detects repetitions. The error's `receipt` proves that it was ordered. Pass the addresses of all voters, and check their services.",
      },
      'block/left-behind': {
        title: 'A network recovery abandoned a block that was read earlier',
        remedy: "Keep what you have read as evidence, and read again from the recovery's height.",
      },
      'client/no-identity': {
        title: 'A client without a key or name cannot submit',
        remedy: 'Configure an identity for the client.',
      },
      'org/bad-public': {
        title: 'The public part of a key is malformed, or belongs to another organization or member',
        remedy:
          'Use the file that `etalon keys` wrote with `--public`. To admit an organization, use `public.json` of `etalon init organization`.',
      },
      'org/needs-governance': {
        title: "The network's governance version does not support this kind of change",
        remedy: 'Switch governance first: `etalon org propose contract governance 2.4.0`.',
      },
      'org/would-stop': {
        title: 'A version that too few replicas have would activate at or near that height',
        remedy: 'Install the version on the replicas that lack it, or cancel its switch.',
      },
      'org/no-initial-state': {
        title: 'The vote would add a contract without its initial state',
        remedy:
          'Write the contract with `defineContract`, or give it `genesisWhenAdded: true`, and restart the replicas. To add it with an empty state, pass `--without-initial-state`.',
      },
      'org/unsafe-version': {
        title: 'The older contract version would not see what the newer one has stored',
        remedy: 'Go back no further than pki 2.1.0.',
      },
      'org/change-unseen': {
        title: 'The proposal contains a change that this release does not know',
        remedy: 'Upgrade etalon on this machine, and read the proposal again. To approve it anyway, pass `--unseen`.',
      },
      'org/version-unseen': {
        title:
          'This release lacks the proposed contract version, or has different code for it. Replicas without it would stop, and could not vote to revert',
        remedy: 'Install a release that has the version, and vote with it. To vote without it, pass `--unseen`.',
      },
      'proof/not-a-proof': {
        title: 'The file is not a proof of the required kind',
        remedy: 'Pass a file written by `etalon meter proof` or `etalon meter extract`.',
      },
      'proof/other-network': {
        title: 'The proof and the genesis belong to different networks',
        remedy: 'Use the genesis file of the network that the proof names.',
      },
      'proof/not-proven': {
        title: 'The proof is invalid or was changed',
        remedy: 'Do not rely on it. Request it from a replica again.',
      },
      'proof/not-decided': {
        title: 'The signature is good, but the evidence does not show whose key it is, or that the key was entitled',
        remedy:
          'Confirm the key with `--public-key`, `--proof` or `--trust`. To accept the key in the file, pass `--trust-file-key`. If the proof is older than the readings, get a newer one.',
      },
      'proof/bad-time-stamp': {
        title: 'The time stamps do not prove the age of the file',
        remedy:
          'Check --tsa-trust, and that the files are unchanged and belong to this evidence. If a certificate has expired, ask for renewed ones.',
      },
      'proof/not-stamped-in-time': {
        title: 'Nothing proves that the file predates the time from which keys are distrusted',
        remedy: 'Do not rely on the file, unless someone has an earlier time stamp for it.',
      },
      'proof/unsupported-algorithm': {
        title: 'This Node cannot verify a post-quantum time stamp, which may well be valid',
        remedy: 'Use a Node with OpenSSL 3.5 or later, such as the build from nodejs.org, outside FIPS mode.',
      },
      'proof/too-large': {
        status: 400,
        title: "The file exceeds the verifier's limits",
        remedy:
          'For a series, ask for one that covers a shorter period. Otherwise, ask the sender for the original file.',
      },
      'proof/too-old': {
        title: "The instrument's proof is older than the record being checked",
        remedy: 'Write a new one with `etalon meter proof`.',
      },
      'records/invalid': {
        title: 'A record file cannot be read, or its counters do not increase',
        remedy: 'Correct the line named in the message.',
      },
      'records/bad-signature': {
        title: "A record was not signed by its instrument's key",
        remedy: 'Find out who changed the record. Anchor only what the instrument has signed.',
      },
      'list/bad-row': {
        title: 'A row in an instrument list cannot be read, or has a value that the contract rejects',
        remedy: 'Correct the row, and run the command again.',
      },
      'list/duplicate': {
        title: 'Several rows share a public key, or list one instrument with different values. None of them was sent',
        remedy: 'Find out which row is right, remove or correct the others, and run the command again.',
      },
      'list/conflict': {
        title:
          "A row's instrument is already registered with a different key, different values or another organization",
        remedy: 'Compare the row with `etalon meter show`. Correct the row, or choose another id.',
      },
      'list/stopped': {
        title: 'A bulk command was interrupted, or the network did not respond',
        remedy:
          'Run the same command again once `etalon status` shows a healthy network. It skips the rows that are done.',
      },
      'receipt/not-a-receipt': {
        title: 'The file is neither a receipt nor another kind of evidence',
        remedy: 'Pass a receipt, a proof, an export, signed meter records or a calibration certificate.',
      },
      'verify/bad-option': {
        title: 'A `verifyEvidence` option is missing, or does not apply to this kind of file',
        remedy: 'Check that this is the right file, and pass only the options that apply to it.',
      },
      'receipt/other-network': {
        title: 'The receipt and the genesis belong to different networks',
        remedy: 'Use the genesis file of the network that the receipt names.',
      },
      'receipt/not-proven': {
        title: 'The receipt was changed, or its proof is invalid',
        remedy: 'Do not rely on it. Request the receipt from a replica by its transaction id.',
      },
      'measure/unknown-version': {
        title: 'The software has no such version',
        remedy: 'Check the software name and version.',
      },
      'measure/other-code': {
        title: 'This installation has no such algorithm, or has different code for it',
        remedy: 'Use a version of etalon with the approved code. Do not approve anything else.',
      },
      'measure/input-differs': {
        title: 'The raw data or the parameters do not match the result',
        remedy: 'Pass the data from which the result was computed.',
      },
      'measure/ignores-value': {
        title: "A software version would ignore a system's stored calibration value",
        remedy: 'Declare the parameter in the new version, or have it approved with `--retire-parameter NAME`.',
      },
      'measure/no-result': {
        title: 'The receipt contains no result',
        remedy: 'Pass a receipt from `etalon measure run` whose outcome is `measured`.',
      },
      'measure/not-attesting': {
        status: 503,
        title: 'This replica does not run measuring programs',
        remedy: 'Use other voters, or ask the replica operator to check `attestation` in its config and its log.',
      },
      'measure/not-in-force': {
        status: 409,
        title: 'Replicas run only approved programs that are in force',
        remedy: "Check the version with `etalon measure identify`. The clients record the attempt in the system's log.",
      },
      'measure/program-failed': {
        status: 422,
        title: 'The program trapped, exceeded a limit, or printed no valid result',
        remedy:
          'Reproduce the failure with `etalon code run`. Replica operators can raise the limits in `attestation`.',
      },
      'measure/too-few-attesters': {
        title: 'Too few voters signed the same result, so nothing was recorded',
        remedy: 'Pass the addresses of all voters. The message tells what each one answered.',
      },
      'measure/vector-differs': {
        title: 'The program does not reproduce a test vector',
        remedy: 'Remove any use of the clock or of random bytes from its results. Do not approve it as it is.',
      },
      'log/not-proven': {
        title: 'The export was changed, lacks an entry, or has invalid proofs',
        remedy: 'Do not rely on it. Export the entries again.',
      },
      'dcc/too-large': {
        title: 'The calibration certificate exceeds 8 MiB of XML, or a file size of 16 MiB',
        remedy: ASK_LABORATORY,
      },
      'dcc/not-utf8': {
        title: 'The file is not in UTF-8, UTF-16 or Latin-1, or not in the encoding that it declares',
        remedy:
          'Use the file as the laboratory sent it, without saving it in an editor. Otherwise ask for one in UTF-8.',
      },
      'dcc/document-type': {
        title: 'The file declares a document type or entities, which real certificates never do',
        remedy: ASK_LABORATORY,
      },
      'dcc/bad-schema': {
        title: 'The XML schema cannot be used',
        remedy: 'Name the schema of the certificate first, and then those that it imports, with their original names.',
      },
      'dcc/too-complex': { title: 'The file has too many or too deeply nested elements', remedy: ASK_LABORATORY },
      'dcc/not-xml': { title: 'The file is not well-formed XML', remedy: ASK_LABORATORY },
      'dcc/not-a-dcc': {
        title: 'The file is not a digital calibration certificate',
        remedy: 'Pass the XML file of a certificate.',
      },
      'dcc/other-version': {
        title: 'The certificate uses an unsupported version of the DCC schema',
        remedy: 'Versions 2.1 to 3.4 are supported.',
      },
      'dcc/bad-container': {
        title: 'The signed container (.p7m) cannot be read, or does not contain the certificate',
        remedy: ASK_LABORATORY,
      },
      'dcc/bad-signature': {
        title: "The certificate's signature is invalid",
        remedy:
          'Do not rely on the file. Request it from the laboratory again. `--unverified` registers it anyway, and the record notes that.',
      },
      'dcc/bad-trust-file': {
        title: 'A file of trusted root certificates or revocation lists cannot be read',
        remedy: 'Use X.509 certificates for `--trust` and revocation lists for `--crl`, in PEM or DER.',
      },
      'dcc/incomplete': {
        title: 'The certificate lacks a field that registration needs, or contains it twice',
        remedy: 'Ask the laboratory for a complete certificate.',
      },
      'sums/unknown-cohort': {
        title: 'No cohort has this name',
        remedy: 'Check the name with `etalon query privacy cohorts`.',
      },
      'confidential/unknown-recipient': {
        title: 'The member has not registered an encryption key',
        remedy: 'Ask the member to run `etalon privacy recipient`.',
      },
      'confidential/bad-field': {
        title: 'A field name contains a line break',
        remedy: 'Use a single-line name.',
      },
      'confidential/malformed': {
        title: 'The file is not an envelope, or a key in it is damaged',
        remedy: 'Pass a file written by `etalon privacy seal`.',
      },
      'confidential/not-a-recipient': {
        title: 'The envelope contains nothing for this key, or belongs to another network or document',
        remedy: 'Use the key that was registered when the document was sealed.',
      },
      'confidential/cannot-open': {
        title: 'The envelope was changed',
        remedy: 'Do not rely on it. Ask the publisher for the envelope again.',
      },
      'confidential/not-a-disclosure': {
        title: 'The file is not a field disclosure',
        remedy: 'Pass a file written by `etalon privacy disclose`.',
      },
      'confidential/not-proven': {
        title: 'The disclosed fields do not match the published document',
        remedy: 'Do not rely on them.',
      },
    },
  },
  services: {
    title: 'Replicated services',
    errors: {
      'checkpoint/diverged': {
        title: "A service's state differs from the one that a quorum has attested",
        remedy:
          'Keep the state to find the cause: an edit, a damaged disk, an `apply` that is not deterministic, or a `save` that is not canonical. Then start the service without `after`, so that it loads a stable checkpoint.',
      },
      'checkpoint/unavailable': {
        title: 'No peer has supplied a stable checkpoint',
        remedy: 'Check that voters with a service are running and connected. The service keeps trying.',
      },
    },
  },
  timestamp: {
    title: 'Time stamps',
    intro:
      'Errors of [`etalon timestamp`](../how-to/prove-the-age.md). While it runs, it logs a task that fails, and tries it again.',
    errors: {
      'timestamp/no-stamp': {
        title: 'An authority did not return a usable time stamp',
        remedy:
          "Check its address, --tsa-trust and this machine's clock. If it does not recover, add another authority with --tsa.",
      },
      'timestamp/no-list': {
        title: 'A renewal is waiting for a revocation list, until 7 days before expiry',
        remedy:
          'Let this machine download the list, or pass it with --crl. `etalon timestamp renew --all` does not wait.',
      },
      'timestamp/not-stamped': {
        title: 'A block that the file depends on has no time stamp',
        remedy:
          'Try again after the next stamp. If the block was pruned before this folder got it, ask another organization.',
      },
      'timestamp/forked': {
        title: "The network's final blocks differ from the folder's, and no recovery explains it",
        remedy: 'A quorum of keys has signed two histories. Keep the folder as evidence, and tell the organizations.',
      },
      'timestamp/other-folder': {
        title: "The folder does not hold this network's time stamps",
        remedy: 'Check --data and the genesis. A new folder must be missing or empty.',
      },
      'timestamp/locked': {
        title: 'Another process is writing to the folder',
        remedy: 'Stop `etalon timestamp` first. Only `attach` works while it runs.',
      },
      'timestamp/damaged': {
        title: 'A file in the folder is missing or damaged',
        remedy: 'Restore that file from a backup.',
      },
    },
  },
  feed: {
    title: 'Feed',
    intro:
      'Errors that end [`etalon feed`](../how-to/query-with-sql.md). If the network or the database is merely unreachable, it waits instead.',
    errors: {
      'feed/other-network': {
        title: 'The tables belong to another network',
        remedy: 'Name another database or --schema, or use the genesis file of that network.',
      },
      'feed/other-tables': {
        title: 'The feed cannot resume the existing tables',
        remedy: 'Use the release and the --from that created them, or fill another --schema.',
      },
      'feed/left-behind': {
        title: 'The tables contain blocks that a network recovery abandoned',
        remedy: 'Keep them as evidence, and fill another --schema.',
      },
      'feed/refused': {
        title: 'PostgreSQL rejected the feed',
        remedy:
          'Check the URL, the password and the certificates. The database must exist in UTF8, and the user must be allowed to create the tables. If their names are taken, use --schema.',
      },
    },
  },
  gateway: {
    title: 'Gateway',
    intro: 'Errors of [a gateway](../how-to/run-a-gateway.md), and reasons for which it sets a record aside.',
    errors: {
      'gateway/other-network': {
        title: "The gateway's data folder or database belongs to another network",
        remedy: "Use this network's data folder, an empty one, or the other network's genesis file.",
      },
      'gateway/store-failed': {
        status: 500,
        title: "The gateway's store cannot be opened, read or written",
        remedy:
          'Check the disk, its free space and the permissions, and start the gateway again. If files are lost, restore the data folder from a backup.',
      },
      'gateway/damaged': {
        status: 500,
        title: "A record or a log in the gateway's store is damaged",
        remedy:
          'Send the named records again, keep your older backups, and check the disk. See "A damaged record" in docs/how-to/recover.md.',
      },
      'gateway/database-away': {
        status: 503,
        title: "The gateway's database is unreachable, or cannot take the transaction right now",
        remedy: 'Retry later; the gateway keeps trying by itself. Check PostgreSQL, its standby and its locks.',
      },
      'gateway/database-refused': {
        status: 503,
        title: 'PostgreSQL rejected the gateway',
        remedy:
          'Check the URL, the password and the certificates with psql. The role needs the right to create tables in its schema.',
      },
      'gateway/unauthorized': {
        status: 401,
        title: 'The request is not authorized for this gateway route',
        remedy:
          'Send the header `Authorization: Bearer TOKEN`. By default, the token is in operator.token in the data folder. To deliver records without one, call the gateway as localhost or by its loopback address.',
      },
      'gateway/invalid-request': {
        status: 400,
        title: 'The gateway cannot read the request',
        remedy: 'Compare it with the routes in docs/how-to/run-a-gateway.md.',
      },
      'gateway/busy': {
        status: 503,
        title: 'The gateway is too busy to serve the request',
        remedy: 'Retry later. A record that is delivered twice is anchored only once.',
      },
      'gateway/not-found': {
        status: 404,
        title: 'The gateway has no such route, record or entry',
        remedy: 'The record may still be unread, or have been set aside or trimmed. See `/v1/health` and `/v1/aside`.',
      },
      'gateway/not-anchored': {
        status: 409,
        title: 'The record is safely stored, but has no proof yet',
        remedy:
          'Retry later. After a network recovery, the gateway anchors lost records again. If this persists, see `/v1/health`.',
      },
      'gateway/not-closed': {
        status: 409,
        title: 'No final closing covers these records',
        remedy: 'Check the instrument id. Wait for the next closing, or request one with `POST /v1/closings`.',
      },
      'gateway/other-archive': {
        status: 409,
        title: "The organization's current archive is in another gateway, or in a lost data folder",
        remedy:
          'Close at that gateway. If its folder is lost for good, open a new archive with `POST /v1/archive?replace=NUMBER`.',
      },
      'gateway/archive-behind': {
        status: 409,
        title: "The ledger has closings that the gateway's archive lacks",
        remedy:
          'Restore a backup that was made after the newest closing. If there is none, open a new archive with `POST /v1/archive?replace=NUMBER`.',
      },
      'gateway/held': {
        status: 409,
        title: 'The records are under a hold, and cannot be erased',
        remedy: 'List the holds with `GET /v1/holds`, and release this one when the dispute is over.',
      },
      'gateway/ambiguous': {
        status: 409,
        title: 'The instrument has several records with this counter',
        remedy: 'Request the proof by the id of the record, or add the parameter `key` or `stream`.',
      },
      'gateway/no-answer': {
        title: 'The gateway is unreachable, or something else answered',
        remedy: 'Check that the gateway is running, and that --gateway points to it.',
      },
      'gateway/unreadable': {
        title: 'Set aside: the content is not a record, or is damaged',
        remedy: 'Correct the sender, deliver the record again, and discard the entry.',
      },
      'gateway/unknown-instrument': {
        title: "Set aside: no instrument on the ledger matches the record's id, serial number or key",
        remedy:
          'Register the instrument with its serial number; the gateway then retries by itself. Or name the instrument in the URL or the topic.',
      },
      'gateway/not-entitled': {
        title: 'Set aside: the signature is good, but the key was not entitled to make it',
        remedy: 'See `etalon meter show`. The gateway retries by itself when the instrument changes on the ledger.',
      },
      'gateway/too-old': {
        title: 'Set aside: the gateway has trimmed the records up to this counter, so it may have anchored this one',
        remedy: 'Discard the entry if the record is anchored. Otherwise anchor it with another gateway.',
      },
    },
  },
  api: {
    title: 'Requests to a replica',
    intro: 'Problem documents (RFC 9457) of the HTTP API, with their status.',
    errors: {
      'api/unauthorized': {
        status: 401,
        title: 'The bearer token or signature is missing, unknown, or belongs to someone else',
        remedy:
          "Send the token that the replica's organization issued to this client, or sign with the key of a member. Commands take --token-file or --key.",
      },
      'api/foreign-host': {
        status: 403,
        title: 'An API that anyone may read was addressed by a host name that is not its own',
        remedy: 'Use `localhost` or the address. If a proxy forwards the request, list it in `api.trustedProxies`.',
      },
      'api/invalid-request': {
        status: 400,
        title: 'The request does not match the API schema',
        remedy: 'Compare it with `/openapi.json`.',
      },
      'api/too-large': {
        status: 413,
        title: 'The request body is too large',
        remedy: 'Split the request, or send a hash of large data instead. docs/reference/limits.md lists the bounds.',
      },
      'api/request-timeout': {
        status: 408,
        title: 'The request took too long to arrive',
        remedy: 'Send the request again over a faster connection, or split it. docs/reference/limits.md has the times.',
      },
      'api/too-many-requests': {
        status: 429,
        title: 'The client is sending too many requests',
        remedy: 'Wait as long as `retry-after` says. Use the streaming channel or batches for many transactions.',
      },
      'api/bad-access-log': {
        title: 'The access log cannot be opened',
        remedy:
          'Check `api.accessLog` or --access-log. Its folder must exist, and the service must be able to write there.',
      },
      'api/bad-certificate': {
        title: "The API's certificate or key cannot be used",
        remedy: 'Check `api.tls` in the config: both files in PEM, readable by the replica.',
      },
      'api/not-found': {
        status: 404,
        title: 'No resource exists at this URL',
        remedy: 'See `/openapi.json` for all resources.',
      },
      'api/wrong-method': {
        status: 405,
        title: 'The URL does not support this HTTP method',
        remedy: 'Use a method listed in the `allow` header.',
      },
      'api/internal': {
        status: 500,
        title: 'The replica failed to answer',
        remedy: 'Tell the operator. The log contains the cause.',
      },
      'block/unknown': {
        status: 404,
        title: 'No final block exists at this height',
        remedy: 'Use a height from 1 to the final one, or `latest`.',
      },
      'block/pruned': { status: 410, title: 'This replica has pruned the block', remedy: ASK_ARCHIVE },
      'transaction/not-held': {
        status: 404,
        title: 'This replica has pruned or damaged blocks, and the transaction is not in the remaining ones',
        remedy: ASK_ARCHIVE,
      },
      'state/not-final': {
        status: 503,
        title: 'Blocks that a quorum read depends on did not become final within a few seconds',
        remedy: 'Retry in a moment.',
      },
      'read/behind': {
        status: 503,
        title: 'The replica is behind or cut off, or did not reach the requested height within a few seconds',
        remedy: 'Retry after the given time, or use another replica.',
      },
      'read/overtaken': {
        status: 503,
        title: 'The replica could not keep a consistent state until the query finished',
        remedy: 'Retry the query. If it fails again, make it read less.',
      },
      'reply/pending': {
        status: 503,
        title: "The replica's service has not applied the command yet, or cannot show that its state is current",
        remedy: 'Ask again after the given time. Do not submit the command again.',
      },
      'reply/no-service': {
        status: 503,
        title: 'No service of this log runs on the replica',
        remedy: "Ask other voters. The replica's status shows whether a service has halted.",
      },
      'reply/not-kept': {
        status: 410,
        title: 'The reply has expired or was evicted, or the service did not apply that command itself',
        remedy: 'Ask other voters. To get old replies, let the service store them by request id.',
      },
      'reply/query-failed': {
        title: "The service's `query` threw, or took too long",
        remedy: "The replicas' logs have the reason. To tell the caller, let `query` return an error as bytes.",
      },
      'reply/unusable': {
        status: 422,
        title: "The service's reply is not bytes or is too large, or several services on the node gave different ones",
        remedy:
          'Let one service of the log reply with a `Uint8Array` of up to 1 MiB, or use `submit` instead of `invoke`.',
      },
      'replica/following': {
        status: 503,
        title: 'The replica is not a member of the current view and cannot order transactions',
        remedy: 'Submit to a member of the view. `etalon status` shows which replicas vote.',
      },
      'replica/clock-wrong': {
        title: "The replica's clock differs too much from the others'",
        remedy:
          'Correct the clock and keep it synchronized (chrony, systemd-timesyncd). The replica resumes by itself.',
      },
      'replica/busy': {
        status: 429,
        title: 'The replica has too many transactions or streams in flight',
        remedy: 'Retry after the given time, or use another replica.',
      },
      'replica/disk-full': {
        status: 503,
        title: "The replica's disk is full or nearly full",
        remedy:
          'Clients: use another replica. Operators: free space, or stop the replica and run `etalon ledger prune`. The replica resumes by itself when `diskFreeBytesMin` (256 MiB by default) is free.',
      },
      // The `identity/` prefix and status 403 make clients give up immediately. With status 429, they would
      // retry and then report an unknown outcome.
      'identity/over-budget': {
        status: 403,
        title: 'The organization has used up its daily budget',
        remedy:
          'Continue after midnight UTC, or propose a higher `dailyBytesMax`. If the volume is unexpected, look for a runaway script.',
      },
      'replica/stopping': { status: 503, title: 'The replica is shutting down', remedy: 'Use another replica.' },
      'replica/halted': {
        status: 503,
        title: 'The replica has halted because it could not continue safely',
        remedy: 'Use another replica, and tell the operator.',
      },
      'transaction/malformed': {
        status: 400,
        title: 'The bytes are not a valid transaction',
        remedy:
          'Correct what the detail names. If the arguments are too large, split the call, or send a hash of large data instead.',
      },
      'transaction/too-large': {
        status: 413,
        title: 'The transaction exceeds the size limit',
        remedy: 'Split the call, or anchor a hash of large data instead. docs/reference/limits.md lists the bounds.',
      },
      'transaction/wrong-network': {
        status: 422,
        title: 'The transaction was made for another network',
        remedy: 'Use the genesis file of this network (`GET /v1/genesis`).',
      },
      'transaction/bad-signature': {
        status: 401,
        title: 'The signature does not match the key and the content',
        remedy: 'Sign the transaction with the key that it names.',
      },
      'transaction/expired': {
        status: 422,
        title: 'The transaction has expired',
        remedy: "Submit a new one. If that expires immediately too, correct the client's clock.",
      },
      'transaction/outcome-unknown': {
        status: 504,
        title: "The transaction's outcome is unknown: it may have been executed, or may still be",
        remedy:
          'Repeat the same `etalon` command, or use `etalon tx wait`: both continue with the same transaction. In a program, repeat the call with its `idempotencyKey`, or use `outcome` on the node or client.',
      },
      'transaction/valid-too-long': {
        status: 422,
        title: 'The transaction would stay valid for longer than the network remembers transaction ids',
        remedy:
          'Correct the clock of the client, or let the transaction expire earlier (`validUntil` or `validForMs` in the SDK).',
      },
      'transaction/over-cost': {
        status: 422,
        title: 'The block had no cost budget left for the transaction, or its cost exceeds `costMax`',
        remedy: 'Do less in one transaction. docs/reference/limits.md lists the bounds.',
      },
      'transaction/foreign-vouching': {
        status: 403,
        title: 'The client belongs to another organization, so this replica cannot vouch for it',
        remedy: "Submit to the replica of the client's organization, or sign the transaction.",
      },
      'transaction/unknown': {
        status: 404,
        title: 'No final transaction with this id exists',
        remedy:
          'Check the id. This does not prove that it was not executed: `etalon tx wait` and `EtalonClient.outcome` do.',
      },
    },
  },
} as const satisfies Readonly<Record<string, ErrorGroup>>

type Groups = typeof ERROR_GROUPS

/** The code of an error that etalon itself raises. */
export type ErrorCode = { [G in keyof Groups]: keyof Groups[G]['errors'] }[keyof Groups] & string

/** All entries by code. */
export const ERRORS: Readonly<Record<ErrorCode, ErrorEntry>> = Object.assign(
  {},
  ...Object.values(ERROR_GROUPS).map(({ errors }) => errors),
)
