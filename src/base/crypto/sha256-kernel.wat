;; Multi-buffer SHA-256 (FIPS 180-4). Each 128-bit vector holds the same word of four messages, one per lane.
;; `npm run setup` assembles this file, and sha256-kernel.ts calls it.
(module
  (memory (export "memory") 4 4)

  ;; The memory map. One call hashes up to 128 messages.
  (global $CONSTANTS i32 (i32.const 0))                          ;; 64 words
  (global $SCHEDULE i32 (i32.const 256))                         ;; 64 vectors
  (global $STATE i32 (i32.const 1280))                           ;; 8 vectors
  (global $BLOCKS i32 (i32.const 1408))                          ;; one word per message, and a spare vector
  (global $STARTS (export "starts") i32 (i32.const 2048))        ;; one word per message
  (global $LENGTHS (export "lengths") i32 (i32.const 2560))      ;; one word per message
  (global $DIGESTS (export "digests") i32 (i32.const 3072))      ;; 32 bytes per message
  (global $PAIRS (export "pairs") i32 (i32.const 8192))          ;; 64 bytes per message
  (global $MESSAGES (export "messages") i32 (i32.const 16384))   ;; the rest

  (start $writeConstants)

  ;; Section 4.2.2.
  (func $writeConstants
    (v128.store offset=0 (global.get $CONSTANTS) (v128.const i32x4 0x428a2f98 0x71374491 0xb5c0fbcf 0xe9b5dba5))
    (v128.store offset=16 (global.get $CONSTANTS) (v128.const i32x4 0x3956c25b 0x59f111f1 0x923f82a4 0xab1c5ed5))
    (v128.store offset=32 (global.get $CONSTANTS) (v128.const i32x4 0xd807aa98 0x12835b01 0x243185be 0x550c7dc3))
    (v128.store offset=48 (global.get $CONSTANTS) (v128.const i32x4 0x72be5d74 0x80deb1fe 0x9bdc06a7 0xc19bf174))
    (v128.store offset=64 (global.get $CONSTANTS) (v128.const i32x4 0xe49b69c1 0xefbe4786 0x0fc19dc6 0x240ca1cc))
    (v128.store offset=80 (global.get $CONSTANTS) (v128.const i32x4 0x2de92c6f 0x4a7484aa 0x5cb0a9dc 0x76f988da))
    (v128.store offset=96 (global.get $CONSTANTS) (v128.const i32x4 0x983e5152 0xa831c66d 0xb00327c8 0xbf597fc7))
    (v128.store offset=112 (global.get $CONSTANTS) (v128.const i32x4 0xc6e00bf3 0xd5a79147 0x06ca6351 0x14292967))
    (v128.store offset=128 (global.get $CONSTANTS) (v128.const i32x4 0x27b70a85 0x2e1b2138 0x4d2c6dfc 0x53380d13))
    (v128.store offset=144 (global.get $CONSTANTS) (v128.const i32x4 0x650a7354 0x766a0abb 0x81c2c92e 0x92722c85))
    (v128.store offset=160 (global.get $CONSTANTS) (v128.const i32x4 0xa2bfe8a1 0xa81a664b 0xc24b8b70 0xc76c51a3))
    (v128.store offset=176 (global.get $CONSTANTS) (v128.const i32x4 0xd192e819 0xd6990624 0xf40e3585 0x106aa070))
    (v128.store offset=192 (global.get $CONSTANTS) (v128.const i32x4 0x19a4c116 0x1e376c08 0x2748774c 0x34b0bcb5))
    (v128.store offset=208 (global.get $CONSTANTS) (v128.const i32x4 0x391c0cb3 0x4ed8aa4a 0x5b9cca4f 0x682e6ff3))
    (v128.store offset=224 (global.get $CONSTANTS) (v128.const i32x4 0x748f82ee 0x78a5636f 0x84c87814 0x8cc70208))
    (v128.store offset=240 (global.get $CONSTANTS) (v128.const i32x4 0x90befffa 0xa4506ceb 0xbef9a3f7 0xc67178f2)))

  ;; Hashes the messages that STARTS and LENGTHS describe into DIGESTS. Overwrites the 80 bytes after each message.
  (func $hashMessages (export "hashMessages") (param $count i32)
    (local $entry i32) (local $end i32)
    (local.set $end (i32.mul (local.get $count) (i32.const 4)))
    (loop $messages
      (i32.store (i32.add (global.get $BLOCKS) (local.get $entry))
        (call $pad
          (i32.load (i32.add (global.get $STARTS) (local.get $entry)))
          (i32.load (i32.add (global.get $LENGTHS) (local.get $entry)))))
      (local.set $entry (i32.add (local.get $entry) (i32.const 4)))
      (br_if $messages (i32.lt_u (local.get $entry) (local.get $end))))
    ;; The unused lanes of the last group have no blocks.
    (v128.store (i32.add (global.get $BLOCKS) (local.get $end)) (v128.const i32x4 0 0 0 0))
    (local.set $entry (i32.const 0))
    (loop $groups
      (call $hashGroup
        (v128.load (i32.add (global.get $STARTS) (local.get $entry)))
        (v128.load (i32.add (global.get $BLOCKS) (local.get $entry)))
        (i32.add (global.get $DIGESTS) (i32.mul (local.get $entry) (i32.const 8))))
      (local.set $entry (i32.add (local.get $entry) (i32.const 16)))
      (br_if $groups (i32.lt_u (local.get $entry) (local.get $end)))))

  ;; Hashes tree nodes into DIGESTS. Each message is the tag byte, followed by the next 64 bytes of PAIRS.
  (func (export "hashPairs") (param $tag i32) (param $count i32)
    (local $i i32) (local $pair i32) (local $message i32)
    (loop $pairs
      (local.set $pair (i32.add (global.get $PAIRS) (i32.mul (local.get $i) (i32.const 64))))
      (local.set $message (i32.add (global.get $MESSAGES) (i32.mul (local.get $i) (i32.const 160))))
      (i32.store8 (local.get $message) (local.get $tag))
      (v128.store offset=1 (local.get $message) (v128.load offset=0 (local.get $pair)))
      (v128.store offset=17 (local.get $message) (v128.load offset=16 (local.get $pair)))
      (v128.store offset=33 (local.get $message) (v128.load offset=32 (local.get $pair)))
      (v128.store offset=49 (local.get $message) (v128.load offset=48 (local.get $pair)))
      (i32.store (i32.add (global.get $STARTS) (i32.mul (local.get $i) (i32.const 4))) (local.get $message))
      (i32.store (i32.add (global.get $LENGTHS) (i32.mul (local.get $i) (i32.const 4))) (i32.const 65))
      (local.set $i (i32.add (local.get $i) (i32.const 1)))
      (br_if $pairs (i32.lt_u (local.get $i) (local.get $count))))
    (call $hashMessages (local.get $count)))

  ;; Section 5.1.1: appends a one bit, zeros, and the length in bits. Returns the number of 64-byte blocks.
  (func $pad (param $start i32) (param $length i32) (result i32)
    (local $end i32) (local $blocks i32)
    (local.set $end (i32.add (local.get $start) (local.get $length)))
    (v128.store offset=0 (local.get $end) (v128.const i32x4 0x80 0 0 0))
    (v128.store offset=16 (local.get $end) (v128.const i32x4 0 0 0 0))
    (v128.store offset=32 (local.get $end) (v128.const i32x4 0 0 0 0))
    (v128.store offset=48 (local.get $end) (v128.const i32x4 0 0 0 0))
    (v128.store offset=64 (local.get $end) (v128.const i32x4 0 0 0 0))
    (local.set $blocks (i32.div_u (i32.add (local.get $length) (i32.const 72)) (i32.const 64)))
    (local.set $end (i32.add (local.get $start) (i32.mul (local.get $blocks) (i32.const 64))))
    ;; Three bytes hold the bit length of anything that fits this memory.
    (i32.store8 (i32.sub (local.get $end) (i32.const 3)) (i32.shr_u (local.get $length) (i32.const 13)))
    (i32.store8 (i32.sub (local.get $end) (i32.const 2)) (i32.shr_u (local.get $length) (i32.const 5)))
    (i32.store8 (i32.sub (local.get $end) (i32.const 1)) (i32.shl (local.get $length) (i32.const 3)))
    (local.get $blocks))

  ;; Hashes four padded messages. A lane whose message has ended stays where it is, and its state no longer changes.
  (func $hashGroup (param $cursors v128) (param $blocksLeft v128) (param $digests i32)
    (local $active v128) (local $at i32)
    ;; Section 5.3.3.
    (v128.store offset=0 (global.get $STATE) (i32x4.splat (i32.const 0x6a09e667)))
    (v128.store offset=16 (global.get $STATE) (i32x4.splat (i32.const 0xbb67ae85)))
    (v128.store offset=32 (global.get $STATE) (i32x4.splat (i32.const 0x3c6ef372)))
    (v128.store offset=48 (global.get $STATE) (i32x4.splat (i32.const 0xa54ff53a)))
    (v128.store offset=64 (global.get $STATE) (i32x4.splat (i32.const 0x510e527f)))
    (v128.store offset=80 (global.get $STATE) (i32x4.splat (i32.const 0x9b05688c)))
    (v128.store offset=96 (global.get $STATE) (i32x4.splat (i32.const 0x1f83d9ab)))
    (v128.store offset=112 (global.get $STATE) (i32x4.splat (i32.const 0x5be0cd19)))
    (loop $blocks
      (local.set $active (i32x4.gt_s (local.get $blocksLeft) (v128.const i32x4 0 0 0 0)))
      (local.set $at (i32.const 0))
      (loop $quarters
        (call $transpose (i32.add (global.get $SCHEDULE) (i32.mul (local.get $at) (i32.const 4))) (i32.const 16)
          (v128.load (i32.add (i32x4.extract_lane 0 (local.get $cursors)) (local.get $at)))
          (v128.load (i32.add (i32x4.extract_lane 1 (local.get $cursors)) (local.get $at)))
          (v128.load (i32.add (i32x4.extract_lane 2 (local.get $cursors)) (local.get $at)))
          (v128.load (i32.add (i32x4.extract_lane 3 (local.get $cursors)) (local.get $at))))
        (local.set $at (i32.add (local.get $at) (i32.const 16)))
        (br_if $quarters (i32.lt_u (local.get $at) (i32.const 64))))
      (call $compress (local.get $active))
      (local.set $cursors (i32x4.add (local.get $cursors) (v128.and (local.get $active) (v128.const i32x4 64 64 64 64))))
      ;; An active lane holds -1.
      (local.set $blocksLeft (i32x4.add (local.get $blocksLeft) (local.get $active)))
      (br_if $blocks (v128.any_true (local.get $blocksLeft))))
    (call $transpose (local.get $digests) (i32.const 32)
      (v128.load offset=0 (global.get $STATE))
      (v128.load offset=16 (global.get $STATE))
      (v128.load offset=32 (global.get $STATE))
      (v128.load offset=48 (global.get $STATE)))
    (call $transpose (i32.add (local.get $digests) (i32.const 16)) (i32.const 32)
      (v128.load offset=64 (global.get $STATE))
      (v128.load offset=80 (global.get $STATE))
      (v128.load offset=96 (global.get $STATE))
      (v128.load offset=112 (global.get $STATE))))

  ;; Stores the columns of a 4 x 4 matrix of words, $stride bytes apart, and swaps the byte order of each word.
  (func $transpose (param $to i32) (param $stride i32) (param $a v128) (param $b v128) (param $c v128) (param $d v128)
    (local $abLow v128) (local $abHigh v128) (local $cdLow v128) (local $cdHigh v128)
    (local.set $a (i8x16.swizzle (local.get $a) (v128.const i8x16 3 2 1 0  7 6 5 4  11 10 9 8  15 14 13 12)))
    (local.set $b (i8x16.swizzle (local.get $b) (v128.const i8x16 3 2 1 0  7 6 5 4  11 10 9 8  15 14 13 12)))
    (local.set $c (i8x16.swizzle (local.get $c) (v128.const i8x16 3 2 1 0  7 6 5 4  11 10 9 8  15 14 13 12)))
    (local.set $d (i8x16.swizzle (local.get $d) (v128.const i8x16 3 2 1 0  7 6 5 4  11 10 9 8  15 14 13 12)))
    (local.set $abLow (i8x16.shuffle 0 1 2 3  16 17 18 19  4 5 6 7  20 21 22 23 (local.get $a) (local.get $b)))
    (local.set $abHigh (i8x16.shuffle 8 9 10 11  24 25 26 27  12 13 14 15  28 29 30 31 (local.get $a) (local.get $b)))
    (local.set $cdLow (i8x16.shuffle 0 1 2 3  16 17 18 19  4 5 6 7  20 21 22 23 (local.get $c) (local.get $d)))
    (local.set $cdHigh (i8x16.shuffle 8 9 10 11  24 25 26 27  12 13 14 15  28 29 30 31 (local.get $c) (local.get $d)))
    (v128.store (i32.add (local.get $to) (i32.mul (local.get $stride) (i32.const 0)))
      (i8x16.shuffle 0 1 2 3  4 5 6 7  16 17 18 19  20 21 22 23 (local.get $abLow) (local.get $cdLow)))
    (v128.store (i32.add (local.get $to) (i32.mul (local.get $stride) (i32.const 1)))
      (i8x16.shuffle 8 9 10 11  12 13 14 15  24 25 26 27  28 29 30 31 (local.get $abLow) (local.get $cdLow)))
    (v128.store (i32.add (local.get $to) (i32.mul (local.get $stride) (i32.const 2)))
      (i8x16.shuffle 0 1 2 3  4 5 6 7  16 17 18 19  20 21 22 23 (local.get $abHigh) (local.get $cdHigh)))
    (v128.store (i32.add (local.get $to) (i32.mul (local.get $stride) (i32.const 3)))
      (i8x16.shuffle 8 9 10 11  12 13 14 15  24 25 26 27  28 29 30 31 (local.get $abHigh) (local.get $cdHigh))))

  ;; Section 6.2.2: runs the 64 rounds, and adds the result to the state of the active lanes.
  ;; Vectors have no rotation, so each one is written as two shifts.
  (func $compress (param $active v128)
    (local $a v128) (local $b v128) (local $c v128) (local $d v128)
    (local $e v128) (local $f v128) (local $g v128) (local $h v128)
    (local $sigma v128) (local $t1 v128) (local $t2 v128) (local $w v128) (local $round i32) (local $at i32)
    (local.set $a (v128.load offset=0 (global.get $STATE)))
    (local.set $b (v128.load offset=16 (global.get $STATE)))
    (local.set $c (v128.load offset=32 (global.get $STATE)))
    (local.set $d (v128.load offset=48 (global.get $STATE)))
    (local.set $e (v128.load offset=64 (global.get $STATE)))
    (local.set $f (v128.load offset=80 (global.get $STATE)))
    (local.set $g (v128.load offset=96 (global.get $STATE)))
    (local.set $h (v128.load offset=112 (global.get $STATE)))
    (loop $rounds
      ;; W[t+16] = σ1(W[t+14]) + W[t+9] + σ0(W[t+1]) + W[t]
      ;; Each round depends on the previous one, so the CPU can compute the schedule here while it would otherwise wait.
      (local.set $at (i32.add (global.get $SCHEDULE) (i32.mul (local.get $round) (i32.const 16))))
      (if (i32.lt_u (local.get $round) (i32.const 48)) (then
        (local.set $w (v128.load offset=16 (local.get $at)))
        (local.set $sigma (v128.xor (v128.xor
          (v128.or (i32x4.shr_u (local.get $w) (i32.const 7)) (i32x4.shl (local.get $w) (i32.const 25)))
          (v128.or (i32x4.shr_u (local.get $w) (i32.const 18)) (i32x4.shl (local.get $w) (i32.const 14))))
          (i32x4.shr_u (local.get $w) (i32.const 3))))
        (local.set $w (v128.load offset=224 (local.get $at)))
        (local.set $sigma (i32x4.add (local.get $sigma) (v128.xor (v128.xor
          (v128.or (i32x4.shr_u (local.get $w) (i32.const 17)) (i32x4.shl (local.get $w) (i32.const 15)))
          (v128.or (i32x4.shr_u (local.get $w) (i32.const 19)) (i32x4.shl (local.get $w) (i32.const 13))))
          (i32x4.shr_u (local.get $w) (i32.const 10)))))
        (v128.store offset=256 (local.get $at) (i32x4.add (local.get $sigma)
          (i32x4.add (v128.load offset=144 (local.get $at)) (v128.load (local.get $at)))))))
      ;; T1 = h + K[t] + W[t] + Ch(e, f, g) + Σ1(e)
      (local.set $t1 (i32x4.add (local.get $h) (i32x4.add
        (v128.load32_splat (i32.add (global.get $CONSTANTS) (i32.mul (local.get $round) (i32.const 4))))
        (v128.load (local.get $at)))))
      (local.set $sigma (v128.xor (v128.xor
        (v128.or (i32x4.shr_u (local.get $e) (i32.const 6)) (i32x4.shl (local.get $e) (i32.const 26)))
        (v128.or (i32x4.shr_u (local.get $e) (i32.const 11)) (i32x4.shl (local.get $e) (i32.const 21))))
        (v128.or (i32x4.shr_u (local.get $e) (i32.const 25)) (i32x4.shl (local.get $e) (i32.const 7)))))
      (local.set $t1 (i32x4.add (local.get $sigma)
        (i32x4.add (local.get $t1) (v128.bitselect (local.get $f) (local.get $g) (local.get $e)))))
      ;; T2 = Σ0(a) + Maj(a, b, c). Where b and c differ, a decides the majority.
      (local.set $sigma (v128.xor (v128.xor
        (v128.or (i32x4.shr_u (local.get $a) (i32.const 2)) (i32x4.shl (local.get $a) (i32.const 30)))
        (v128.or (i32x4.shr_u (local.get $a) (i32.const 13)) (i32x4.shl (local.get $a) (i32.const 19))))
        (v128.or (i32x4.shr_u (local.get $a) (i32.const 22)) (i32x4.shl (local.get $a) (i32.const 10)))))
      (local.set $t2 (i32x4.add (local.get $sigma)
        (v128.bitselect (local.get $a) (local.get $b) (v128.xor (local.get $b) (local.get $c)))))
      (local.set $h (local.get $g))
      (local.set $g (local.get $f))
      (local.set $f (local.get $e))
      (local.set $e (i32x4.add (local.get $d) (local.get $t1)))
      (local.set $d (local.get $c))
      (local.set $c (local.get $b))
      (local.set $b (local.get $a))
      (local.set $a (i32x4.add (local.get $t1) (local.get $t2)))
      (local.set $round (i32.add (local.get $round) (i32.const 1)))
      (br_if $rounds (i32.lt_u (local.get $round) (i32.const 64))))
    (v128.store offset=0 (global.get $STATE)
      (i32x4.add (v128.load offset=0 (global.get $STATE)) (v128.and (local.get $a) (local.get $active))))
    (v128.store offset=16 (global.get $STATE)
      (i32x4.add (v128.load offset=16 (global.get $STATE)) (v128.and (local.get $b) (local.get $active))))
    (v128.store offset=32 (global.get $STATE)
      (i32x4.add (v128.load offset=32 (global.get $STATE)) (v128.and (local.get $c) (local.get $active))))
    (v128.store offset=48 (global.get $STATE)
      (i32x4.add (v128.load offset=48 (global.get $STATE)) (v128.and (local.get $d) (local.get $active))))
    (v128.store offset=64 (global.get $STATE)
      (i32x4.add (v128.load offset=64 (global.get $STATE)) (v128.and (local.get $e) (local.get $active))))
    (v128.store offset=80 (global.get $STATE)
      (i32x4.add (v128.load offset=80 (global.get $STATE)) (v128.and (local.get $f) (local.get $active))))
    (v128.store offset=96 (global.get $STATE)
      (i32x4.add (v128.load offset=96 (global.get $STATE)) (v128.and (local.get $g) (local.get $active))))
    (v128.store offset=112 (global.get $STATE)
      (i32x4.add (v128.load offset=112 (global.get $STATE)) (v128.and (local.get $h) (local.get $active))))))
