package smart

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"os"
	"slices"
	"sync/atomic"
)

// Commands makes requests from the same commands that etalon's callers submit.
type Commands struct {
	all  [][]byte
	next atomic.Uint64
}

// ReadCommands reads a file of frames, each of which has room for a request's id.
func ReadCommands(path string) (*Commands, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	commands := &Commands{}
	r := bufio.NewReader(file)
	for {
		command, err := ReadFrame(r)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		if len(command) < Head {
			return nil, fmt.Errorf("%s: a command has fewer than %d bytes", path, Head)
		}
		commands.all = append(commands.all, command)
		if _, err := r.Peek(1); err != nil {
			return commands, nil
		}
	}
}

// Request returns the next command. Its id overwrites the first bytes, so that the size stays the same.
func (c *Commands) Request(run uint64, client int, seq uint64) []byte {
	request := slices.Clone(c.all[c.next.Add(1)%uint64(len(c.all))])
	binary.BigEndian.PutUint64(request, run)
	binary.BigEndian.PutUint64(request[8:], uint64(client))
	binary.BigEndian.PutUint64(request[16:], seq)
	return request
}
