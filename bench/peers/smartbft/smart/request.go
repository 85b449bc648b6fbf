// Package smart holds what the SmartBFT node and its clients share: requests, keys and frames.
package smart

import (
	"bufio"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"io"
)

// Head is the length of a request's id: its run, client and sequence number, with 8 bytes each.
const Head = 24

func Key(kind string, index uint64) ed25519.PrivateKey {
	seed := sha256.Sum256(fmt.Appendf(nil, "peer %s %d", kind, index))
	return ed25519.NewKeyFromSeed(seed[:])
}

func WriteFrame(w *bufio.Writer, body []byte) error {
	var size [4]byte
	binary.BigEndian.PutUint32(size[:], uint32(len(body)))
	if _, err := w.Write(size[:]); err != nil {
		return err
	}
	_, err := w.Write(body)
	return err
}

func ReadFrame(r *bufio.Reader) ([]byte, error) {
	var size [4]byte
	if _, err := io.ReadFull(r, size[:]); err != nil {
		return nil, err
	}
	n := binary.BigEndian.Uint32(size[:])
	if n > 64<<20 {
		return nil, fmt.Errorf("frame of %d bytes", n)
	}
	body := make([]byte, n)
	_, err := io.ReadFull(r, body)
	return body, err
}
