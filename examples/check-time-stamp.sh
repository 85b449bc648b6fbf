#!/bin/sh
# Checks the age of FILE by its evidence record FILE.ers, with only OpenSSL 3 and GNU coreutils.
# It checks neither revocations nor the signatures of the replicas in FILE, and cannot verify post-quantum stamps.
set -eu
[ $# = 2 ] || { echo "usage: $0 FILE ANCHORS.pem" >&2; exit 2; }
file=$1 anchors=$2 work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
export LC_ALL=C

fail() { echo "NOT PROVEN: $1" >&2; exit 1; }
part() { tail -c "+$(($1 + 1))" "$file.ers" | head -c "$2"; }
digest() { openssl dgst "-$hash" -binary | basenc --base16 -w0; }
bytes() { printf %s "$@" | basenc --base16 -d; }

# Verifies the previous token at a time: that of its renewal, or now.
verify() {
  openssl ts -verify -token_in -in "$work/previous" -digest "$root" -CAfile "$anchors" -attime "$(date -d "$1" +%s)" \
    >"$work/log" 2>&1 && return
  # Look for the identifiers of ML-DSA and SLH-DSA. A token for another hash fails with any algorithm.
  token=$(basenc --base16 -w0 <"$work/previous")
  case $token in *060960864801650304031[1-9A-F]*)
    case $token in *"$root"*) echo 'UNSUPPORTED: `openssl ts` cannot verify ML-DSA or SLH-DSA' >&2; exit 1 ;; esac ;;
  esac
  fail "$(cat "$work/log")"
}

# Goes up one level of the tree. The first list must contain the node, and the later ones have its siblings.
climb() {
  [ -n "$list" ] || return 0
  case "$level$list " in first*" $node "*) ;; first*) fail 'a time stamp covers other data' ;; *) list="$list $node" ;; esac
  node=$(bytes $(printf '%s\n' $list | sort) | digest) list='' level=later
}

openssl asn1parse -inform DER -in "$file.ers" >"$work/parsed" || fail 'the record cannot be read'
tr -cs 'A-Za-z0-9\n' ' ' <"$work/parsed" >"$work/values"
first='' node='' list='' within=''
while read -r at _ depth _ head _ length _ type name _; do
  case "$depth $type $name,$within" in
    '1 SEQUENCE'*) [ -n "$first" ] || { start=$((at + head)); end=$start; } ;;
    '2 SEQUENCE'*) earlier=$((end - start)) covers=file ;;
    '4 cont'*) within=$name ;;
    '5 OBJECT sha256,0' | '5 OBJECT sha512,0')
      hash=$name level=first
      if [ $covers = token ]; then node=$(digest <"$work/previous"); else node=$(digest <"$file"); fi
      if [ $covers = file ] && [ -n "$first" ]; then
        # A new hash function also covers the sequence of the earlier chains.
        size=$((earlier < 65536 ? 2 : 3))
        chains=$({ bytes "$(printf "308$size%0$((2 * size))X" $earlier)"; part $start $earlier; } | digest)
        node=$(bytes "$node" "$chains" | digest)
      fi ;;
    '5 SEQUENCE ,2') climb ;;
    '6 OCTET STRING,2') list="$list $(part $((at + head)) "$length" | basenc --base16 -w0)" ;;
    '4 SEQUENCE'*)
      [ -n "$node" ] && [ "$at" -gt $end ] || fail 'the record has another form than etalon writes'
      climb
      part "$at" $((head + length)) >"$work/token"
      time=$(openssl ts -reply -token_in -in "$work/token" -token_out -text 2>/dev/null |
        while IFS=: read -r key value; do if [ "$key" = 'Time stamp' ]; then echo "$value"; break; fi; done)
      [ -n "$time" ] || fail 'a token cannot be read'
      [ -z "$first" ] || verify "$time"
      mv "$work/token" "$work/previous"
      first=${first:-$time} root=$node covers=token end=$((at + head + length))
      node='' within='' ;;
  esac
done <"$work/values"
[ -n "$first" ] || fail 'the record has no time stamp'
verify now
echo "stamped at $(date -u -d "$first" +%FT%TZ); revocations were not checked"
