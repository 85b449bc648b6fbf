#!/bin/sh
# Builds the machines node1 to node3, each with an sshd, around the network namespace in which this runs.
# Needs namespaces of its own for network, mounts and processes, so that nothing outlives it.
# usage: machines.sh FOLDER SSHD
set -eu
folder=$1
mount -t tmpfs tmpfs /run
mkdir /run/sshd
printf 'root:*:0:0::%s:/bin/sh\nsshd:*:65534:65534::/run/sshd:/bin/false\n' "$folder" >/run/passwd
mount --bind /run/passwd /etc/passwd
ssh-keygen -q -t ed25519 -N '' -f "$folder/key"
echo "* $(cat "$folder/key.pub")" >"$folder/known"
printf 'IdentityFile %s/key\nUserKnownHostsFile %s/known\n' "$folder" "$folder" >"$folder/ssh"

ip link set lo up
ip link add name switch type bridge
ip address add 192.0.2.100/24 dev switch
ip link set switch up
for n in 1 2 3; do
  ip netns add "node$n"
  ip link add name "cable$n" type veth peer name eth0 netns "node$n"
  ip link set "cable$n" master switch up
  ip -n "node$n" address add "192.0.2.$n/24" dev eth0
  ip -n "node$n" link set eth0 up
  ip -n "node$n" link set lo up
  mkdir -p "$folder/tmp/node$n"
  printf 'Host node%s\n  HostName 192.0.2.%s\n' "$n" "$n" >>"$folder/ssh"
  ip netns exec "node$n" "$2" -f /dev/null -h "$folder/key" -o PidFile=none -o StrictModes=no \
    -o "AuthorizedKeysFile=$folder/key.pub" -o "SetEnv=TMPDIR=$folder/tmp/node$n"
  until ssh -F "$folder/ssh" -o BatchMode=yes "node$n" true </dev/null; do sleep 0.1; done
done
echo ready
read -r _
