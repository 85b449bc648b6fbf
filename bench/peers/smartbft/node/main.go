// Command node runs one node of Hyperledger Fabric's SmartBFT library, which provides only the consensus. This program
// adds TLS links, Ed25519 signatures of nodes, and an application that appends each block and its signatures to a synced
// file. It has no state and no catch-up, and authenticates neither links nor clients, so it is fit only for benchmarks.
package main

import (
	"bufio"
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"errors"
	"flag"
	"fmt"
	"log"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/hyperledger-labs/SmartBFT/pkg/consensus"
	"github.com/hyperledger-labs/SmartBFT/pkg/types"
	"github.com/hyperledger-labs/SmartBFT/pkg/wal"
	"github.com/hyperledger-labs/SmartBFT/smartbftprotos"
	"go.uber.org/zap"
	"google.golang.org/protobuf/proto"

	"peers/smart"
)

type node struct {
	id        uint64
	key       ed25519.PrivateKey
	nodes     map[uint64]ed25519.PublicKey
	links     map[uint64]chan []byte
	chain     *os.File
	lock      sync.Mutex
	prev      [32]byte
	latest    types.Decision
	clients   sync.Map // client -> chan []byte
	consensus *consensus.Consensus
}

func main() {
	id := flag.Uint64("id", 1, "number of this node, from 1")
	peers := flag.String("peers", "", "comma list of the nodes' addresses")
	listen := flag.String("clients", "", "address for clients")
	dir := flag.String("dir", "", "data folder")
	batch := flag.Uint64("batch", 200, "requests in a full block")
	interval := flag.Duration("interval", 5*time.Millisecond, "longest wait for a full block")
	callers := flag.Int("callers", 0, "callers inside this process, which print their rate and latency")
	commands := flag.String("commands", "", "file of the commands that they submit")
	warmUp := flag.Duration("warm-up", 3*time.Second, "time before their measurement")
	measured := flag.Duration("measured", 10*time.Second, "their measured time")
	flag.Parse()
	go smart.ExitWithParent()
	addresses := strings.Split(*peers, ",")
	must(os.MkdirAll(*dir, 0o755))
	chain, err := os.OpenFile(filepath.Join(*dir, "chain"), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	must(err)
	n := &node{id: *id, key: smart.Key("node", *id), nodes: map[uint64]ed25519.PublicKey{}, links: map[uint64]chan []byte{}, chain: chain}
	zcfg := zap.NewProductionConfig()
	zcfg.Level = zap.NewAtomicLevelAt(zap.WarnLevel)
	z, err := zcfg.Build()
	must(err)
	logger := z.Sugar()
	for i := range addresses {
		peer := uint64(i + 1)
		n.nodes[peer] = smart.Key("node", peer).Public().(ed25519.PublicKey)
		if peer != n.id {
			out := make(chan []byte, 10_000)
			n.links[peer] = out
			go n.dial(addresses[i], out)
		}
	}
	writeAheadLog, initial, err := wal.InitializeAndReadAll(logger, filepath.Join(*dir, "wal"), nil)
	must(err)
	config := types.DefaultConfig
	config.SelfID = n.id
	config.RequestBatchMaxCount = *batch
	config.RequestBatchMaxInterval = *interval
	config.RequestPoolSize = 40000
	config.RequestBatchMaxBytes = 64 << 20
	config.IncomingMessageBufferSize = 4000
	config.LeaderRotation = false
	config.DecisionsPerLeader = 0
	n.consensus = &consensus.Consensus{
		Config: config, Logger: logger, WAL: writeAheadLog, WALInitialContent: initial, Metadata: &smartbftprotos.ViewMetadata{},
		ViewChangerTicker: time.NewTicker(100 * time.Millisecond).C, Scheduler: time.NewTicker(100 * time.Millisecond).C,
		Comm: n, Signer: n, MembershipNotifier: n, Verifier: n, Application: n, Assembler: n, RequestInspector: n, Synchronizer: n,
	}
	certificate, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{SerialNumber: big.NewInt(1)}, &x509.Certificate{}, n.key.Public(), n.key)
	must(err)
	links, err := tls.Listen("tcp", addresses[n.id-1], &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{certificate}, PrivateKey: n.key}}})
	must(err)
	must(n.consensus.Start())
	go accept(links, n.fromPeer)
	if *callers > 0 {
		go n.call(*callers, *commands, *warmUp, *measured)
	}
	clients, err := net.Listen("tcp", *listen)
	must(err)
	fmt.Println("READY")
	accept(clients, n.fromClient)
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func accept(l net.Listener, serve func(net.Conn)) {
	for {
		conn, err := l.Accept()
		must(err)
		go serve(conn)
	}
}

// Links: one connection from each node to each other; the first frame tells who dials.

func (n *node) dial(address string, out chan []byte) {
	for {
		conn, err := tls.Dial("tcp", address, &tls.Config{InsecureSkipVerify: true})
		if err != nil {
			time.Sleep(100 * time.Millisecond)
			continue
		}
		w := bufio.NewWriterSize(conn, 1<<16)
		err = smart.WriteFrame(w, binary.BigEndian.AppendUint64(nil, n.id))
		for err == nil {
			if len(out) == 0 {
				if err = w.Flush(); err != nil {
					break
				}
			}
			err = smart.WriteFrame(w, <-out)
		}
		conn.Close()
	}
}

func (n *node) send(target uint64, kind byte, body []byte) {
	select {
	case n.links[target] <- append([]byte{kind}, body...):
	default: // the other is gone or slow
	}
}

func (n *node) fromPeer(conn net.Conn) {
	defer conn.Close()
	r := bufio.NewReaderSize(conn, 1<<16)
	hello, err := smart.ReadFrame(r)
	if err != nil || len(hello) != 8 {
		return
	}
	sender := binary.BigEndian.Uint64(hello)
	arrivals := make(chan []byte, 100_000)
	go func() {
		defer close(arrivals)
		for {
			frame, err := smart.ReadFrame(r)
			if err != nil || len(frame) == 0 {
				return
			}
			arrivals <- frame
		}
	}()
	for frame := range arrivals {
		if frame[0] == 1 {
			n.consensus.HandleRequest(sender, frame[1:])
			continue
		}
		m := &smartbftprotos.Message{}
		if proto.Unmarshal(frame[1:], m) == nil {
			n.consensus.HandleMessage(sender, m)
		}
	}
}

func (n *node) fromClient(conn net.Conn) {
	defer conn.Close()
	replies := make(chan []byte, 10_000)
	go func() {
		w := bufio.NewWriterSize(conn, 1<<16)
		for reply := range replies {
			if _, err := w.Write(reply); err != nil {
				return
			}
			if len(replies) == 0 && w.Flush() != nil {
				return
			}
		}
	}()
	r := bufio.NewReaderSize(conn, 1<<16)
	for {
		request, err := smart.ReadFrame(r)
		if err != nil || len(request) < smart.Head {
			return
		}
		n.clients.Store([2]uint64{binary.BigEndian.Uint64(request), binary.BigEndian.Uint64(request[8:])}, replies)
		if _, err := n.VerifyRequest(request); err == nil {
			_ = n.consensus.SubmitRequest(request)
		}
	}
}

// What the library asks for.

func (n *node) Nodes() []uint64 {
	var all []uint64
	for id := range n.nodes {
		all = append(all, id)
	}
	return all
}

func (n *node) SendConsensus(target uint64, m *smartbftprotos.Message) {
	body, err := proto.Marshal(m)
	must(err)
	n.send(target, 0, body)
}

func (n *node) SendTransaction(target uint64, request []byte) { n.send(target, 1, request) }

func (n *node) MembershipChange() bool { return false }

func (n *node) RequestID(request []byte) types.RequestInfo {
	return types.RequestInfo{ClientID: string(request[:16]), ID: string(request[16:smart.Head])}
}

func (n *node) VerifyRequest(request []byte) (types.RequestInfo, error) {
	if len(request) < smart.Head {
		return types.RequestInfo{}, errors.New("too short")
	}
	return n.RequestID(request), nil
}

func pack(requests [][]byte) []byte {
	var b bytes.Buffer
	w := bufio.NewWriter(&b)
	for _, request := range requests {
		_ = smart.WriteFrame(w, request)
	}
	_ = w.Flush()
	return b.Bytes()
}

func unpack(payload []byte) [][]byte {
	var all [][]byte
	for len(payload) >= 4 {
		size := int(binary.BigEndian.Uint32(payload))
		if size+4 > len(payload) || size < smart.Head {
			return nil
		}
		all, payload = append(all, payload[4:4+size]), payload[4+size:]
	}
	return all
}

func (n *node) AssembleProposal(metadata []byte, requests [][]byte) types.Proposal {
	payload := pack(requests)
	data := sha256.Sum256(payload)
	n.lock.Lock()
	defer n.lock.Unlock()
	return types.Proposal{Header: append(append([]byte{}, n.prev[:]...), data[:]...), Payload: payload, Metadata: metadata}
}

func (n *node) VerifyProposal(p types.Proposal) ([]types.RequestInfo, error) {
	data := sha256.Sum256(p.Payload)
	n.lock.Lock()
	prev := n.prev
	n.lock.Unlock()
	if len(p.Header) != 64 || !bytes.Equal(p.Header[:32], prev[:]) || !bytes.Equal(p.Header[32:], data[:]) {
		return nil, errors.New("header")
	}
	var infos []types.RequestInfo
	for _, request := range unpack(p.Payload) {
		info, err := n.VerifyRequest(request)
		if err != nil {
			return nil, err
		}
		infos = append(infos, info)
	}
	return infos, nil
}

func (n *node) RequestsFromProposal(p types.Proposal) []types.RequestInfo {
	var infos []types.RequestInfo
	for _, request := range unpack(p.Payload) {
		infos = append(infos, n.RequestID(request))
	}
	return infos
}

func (n *node) Sign(message []byte) []byte { return ed25519.Sign(n.key, message) }

func (n *node) SignProposal(p types.Proposal, aux []byte) *types.Signature {
	return &types.Signature{ID: n.id, Msg: aux, Value: ed25519.Sign(n.key, append([]byte(p.Digest()), aux...))}
}

func (n *node) VerifyConsenterSig(s types.Signature, p types.Proposal) ([]byte, error) {
	key, ok := n.nodes[s.ID]
	if !ok || !ed25519.Verify(key, append([]byte(p.Digest()), s.Msg...), s.Value) {
		return nil, errors.New("signature of a node")
	}
	return s.Msg, nil
}

func (n *node) VerifySignature(s types.Signature) error {
	if key, ok := n.nodes[s.ID]; !ok || !ed25519.Verify(key, s.Msg, s.Value) {
		return errors.New("signature of a node")
	}
	return nil
}

func (n *node) VerificationSequence() uint64        { return 0 }
func (n *node) AuxiliaryData(message []byte) []byte { return message }

func (n *node) Deliver(p types.Proposal, signatures []types.Signature) types.Reconfig {
	var b bytes.Buffer
	w := bufio.NewWriter(&b)
	parts := [][]byte{p.Header, p.Metadata, p.Payload}
	for _, s := range signatures {
		parts = append(parts, s.Msg, s.Value)
	}
	for _, part := range parts {
		_ = smart.WriteFrame(w, part)
	}
	_ = w.Flush()
	_, err := n.chain.Write(b.Bytes())
	must(err)
	must(n.chain.Sync())
	n.lock.Lock()
	n.prev = sha256.Sum256(p.Header)
	n.latest = types.Decision{Proposal: p, Signatures: signatures}
	n.lock.Unlock()
	for _, request := range unpack(p.Payload) {
		to := [2]uint64{binary.BigEndian.Uint64(request), binary.BigEndian.Uint64(request[8:])}
		if replies, ok := n.clients.Load(to); ok {
			select {
			case replies.(chan []byte) <- request[:smart.Head]:
			default:
			}
		}
	}
	return types.Reconfig{}
}

func (n *node) Sync() types.SyncResponse {
	n.lock.Lock()
	defer n.lock.Unlock()
	return types.SyncResponse{Latest: n.latest}
}
