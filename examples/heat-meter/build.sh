#!/bin/sh
# Builds heat.wasm in the current folder. The same packages give the same bytes on every machine.
# On Debian 12, they are: clang-19 lld-19 wasi-libc libclang-rt-19-dev-wasm32
set -eu
sources=$(dirname "$0")
clang-19 --target=wasm32-wasi -std=c23 -O2 -Wall -Wextra -Werror -c "$sources/heat.c" "$sources/water.c"
# Linking with -O2 would also run Binaryen, but only on machines that have it.
# With the stack first in memory, an overflow traps instead of overwriting the program's data.
clang-19 --target=wasm32-wasi -s -Wl,--stack-first,-z,stack-size=8388608 heat.o water.o -o heat.wasm
rm heat.o water.o
