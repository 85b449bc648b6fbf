# Runs in new user, network, mount and process namespaces, in an empty folder that has the how-to's files.
# Sites 1 to 3 are voters behind nginx, site 4 is a voter that only dials out, and site 5 is an observer.
set -euo pipefail
[ $$ = 1 ]
trap 'echo "failed at line $LINENO"; tail -n 6 last ./*.log' ERR

HUB=192.0.2.254
mount -t tmpfs tmpfs /run
ip link set lo up
ip link add internet up type bridge
ip address add $HUB/24 dev internet

for n in 1 2 3 4 5; do
  ip netns add site$n
  ip link add port$n up master internet type veth peer name uplink netns site$n
  echo "192.0.2.$n site$n.test" >>hosts
  ip netns exec site$n sh -e <<EOF
    ip link set lo up
    ip link set uplink up
    ip address add 192.0.2.$n/24 dev uplink
    echo 0 >/proc/sys/net/ipv4/ip_unprivileged_port_start
    nft 'table inet perimeter {
      chain in { type filter hook input priority 0; policy drop; iif lo accept; ct state established accept; ip saddr $HUB tcp dport 443 accept; }
      chain out { type filter hook output priority 0; policy drop; oif lo accept; ct state established accept; ip daddr $HUB tcp dport 3128 accept; }
    }'
EOF
done

openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=test -keyout privkey.pem -out fullchain.pem \
  -addext subjectAltName=DNS:site1.test,DNS:site2.test,DNS:site3.test 2>/dev/null
echo "etalon:$(openssl passwd -apr1 'invented/p@ss')" >passwords
cat >squid.conf <<EOF
http_port $HUB:3128
auth_param basic program $SQUID_ROOT/usr/lib/squid/basic_ncsa_auth $PWD/passwords
acl staff proxy_auth REQUIRED
acl https port 443
http_access allow CONNECT https staff
hosts_file $PWD/hosts
dns_nameservers 127.0.0.1
visible_hostname proxy
pid_filename none
access_log none
cache_log /dev/null
mime_table /dev/null
icon_directory $PWD
error_directory $PWD
unlinkd_program /bin/cat
logfile_daemon /bin/cat
pinger_enable off
max_filedescriptors 1024
EOF

# As root, both servers would switch to a user that does not exist here.
unprivileged=(unshare --map-user=1 --map-group=1)
start_squid() {
  "${unprivileged[@]}" "$SQUID_ROOT/usr/sbin/squid" -N -d 0 -n "test$RANDOM" -f squid.conf >>squid.log 2>&1 &
  squid=$!
}
start_nginx() {
  ip netns exec site$1 "${unprivileged[@]}" "$NGINX_BIN" -p "$PWD" -e stderr -c nginx.conf -g "daemon off; pid nginx$1.pid;" 2>>nginx.log &
  nginx[$1]=$!
}

export NODE_USE_ENV_PROXY=1 HTTPS_PROXY=http://etalon:invented%2Fp%40ss@$HUB:3128 NO_PROXY=127.0.0.1
export NODE_EXTRA_CA_CERTS=$PWD/fullchain.pem ETALON_GENESIS=genesis.json ETALON_URL=http://127.0.0.1:8001
at() { ip netns exec site$1 "$NODE" "$CLI" "${@:2}"; }
quietly() { "$@" >last 2>&1; }
start() {
  cp genesis.json org$1
  "$NODE" -e 'const [path, more] = process.argv.slice(1)
    fs.writeFileSync(path, JSON.stringify({ ...require(path), ...JSON.parse(more), verifyWorkers: 0, logLevel: "debug" }))' ./org$1/config.json "$2"
  at $1 start org$1/config.json >replica$1.log 2>&1 &
}
# Waits until a condition holds for the status of each of these sites.
await() {
  for n in "${@:2}"; do
    ip netns exec site$n timeout 200 "$NODE" -e "const check = () => fetch('$ETALON_URL/v1/status').then((it) => it.json())
      .then((status) => assert($1)).catch(() => setTimeout(check, 200)); check()"
  done
}
append() { quietly at $1 log append note firewall "$2" --key org4/admin.key.json "${@:3}" && echo "final: $2"; }

for n in 1 2 3 4; do
  address=/dns4/site$n.test/tcp/443/wss
  [ $n != 1 ] || address+=/http-path/stripped
  [ $n != 3 ] || address=/dns4/site$n.test/tcp/443/tls/ws/http-path/etalon%2Fpeers
  [ $n != 4 ] || address=none
  quietly at $n init organization --id org$n --name org$n --roles nmi --replica-id $n --address $address --out org$n
done
quietly at 1 init genesis --network firewall --out genesis.json org?/public.json
start_squid
for n in 1 2 3; do
  start_nginx $n
  start $n "$(cat replica.json)"
done
start 4 {}
await 'status.connected.length === 3 && status.voting === 4' 1 2 3 4
ip netns exec site1 timeout 1 bash -c '</dev/tcp/192.0.2.2/443' 2>/dev/null || echo 'direct connections are blocked'
append 4 'at the voter that only dials out'

quietly at 5 init observer --organization org4 --api-port 8001 --forward-to https://site2.test --out org5
quietly at 1 org propose add-observer org5/public.json --key org4/admin.key.json
for n in 1 2 3; do quietly at $n org vote 0 --approve --key org$n/admin.key.json; done
start 5 {}
await 'status.connected.length === 3 && status.observer.lagMs === 0' 5
append 5 'at the new observer'

kill -KILL $squid
await 'status.connected.length === 0' 4
# This transaction is accepted while no link is up.
append 4 'across a restart of Squid' &
pending=$!
await 'status.waiting === 1' 4
start_squid
wait $pending

kill -HUP "${nginx[@]}"
append 5 'after a reload of nginx' --url https://site1.test
kill "${nginx[@]}"
wait "${nginx[@]}"
for n in 1 2 3; do start_nginx $n; done
append 4 'across a restart of nginx'
await 'status.connected.length === 3 && status.finalized >= 9' 1 2 3 4 5

at 1 doctor org1/config.json | grep -o '3 of 3 WebSocket.*'
(HTTPS_PROXY=http://etalon:invented-wrong@$HUB:3128 at 1 doctor org1/config.json || true) >doctor.log
grep -o 'org2 at.*' doctor.log
at 1 status --json >status.log
grep -l -e invented -e "$(printf etalon:invented | base64)" replica?.log doctor.log status.log || echo 'no credentials were shown'
