// This program runs etcd's raft library on a simulated network that loses, duplicates and delays messages.
// Its servers restart, take snapshots, serve reads and change the voters. It prints a log of their steps:
//
//	go run . > run.ndjson
//	npx quorate conform raft-disk run.ndjson --constants servers=n1+n2+n3+n4,voters=3,changesOnApply=true
package main

import (
	"flag"
	"fmt"
	"io"
	"log"
	"math/rand"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

var (
	seed        = flag.Int64("seed", 1, "selects the run")
	rounds      = flag.Int("steps", 10000, "the length of the run")
	forgetsVote = flag.Bool("forget-vote", false, "a bug: servers do not store their votes")
	network     []pb.Message
)

type server struct {
	*raft.RawNode
	id         uint64
	disk       *raft.MemoryStorage
	logged     raft.BasicStatus // The status that the lines so far account for.
	applied    uint64
	members    pb.ConfState
	lastChange int // The spec's index of the last change of voters that was applied.
}

func newDisk() *raft.MemoryStorage {
	disk := raft.NewMemoryStorage()
	start := pb.SnapshotMetadata{Index: base, Term: base, ConfState: pb.ConfState{Voters: []uint64{1, 2, 3}}}
	check(disk.ApplySnapshot(pb.Snapshot{Metadata: start}))
	check(disk.SetHardState(pb.HardState{Term: base, Commit: base}))
	return disk
}

func newConfig(id uint64, disk raft.Storage) *raft.Config {
	return &raft.Config{
		ID: id, Storage: disk, PreVote: true,
		ElectionTick: 10, HeartbeatTick: 1, MaxInflightMsgs: 4, MaxSizePerMsg: 40,
		Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	}
}

// restart discards everything but the disk.
func (s *server) restart() {
	s.RawNode = must(raft.NewRawNode(newConfig(s.id, s.disk)))
	s.logged = s.BasicStatus()
	s.log(step{Does: "restart", Args: fields{"commitIndex": s.logged.Commit - base}})
	s.restore(must(s.disk.Snapshot()))
}

func (s *server) log(steps ...step) { logSteps(s.logged, s.disk, steps...) }

func (s *server) restore(snapshot pb.Snapshot) {
	s.applied = snapshot.Metadata.Index
	s.useMembers(snapshot.Metadata.ConfState, decodeNumber(snapshot.Data))
}

func (s *server) useMembers(members pb.ConfState, index int) {
	s.members, s.lastChange = members, index
	s.log(step{Does: "applyChange", Args: fields{"index": index}})
}

// handleReady stores, logs, sends and applies what the library has produced, in that order.
func (s *server) handleReady(received pb.Message) {
	ready, before := s.Ready(), s.logged
	if *forgetsVote {
		ready.Vote = raft.None
	}
	if !raft.IsEmptyHardState(ready.HardState) {
		check(s.disk.SetHardState(ready.HardState))
	}
	if !raft.IsEmptySnap(ready.Snapshot) {
		check(s.disk.ApplySnapshot(ready.Snapshot))
	}
	check(s.disk.Append(ready.Entries))

	s.logged = s.BasicStatus()
	s.log(inferSteps(before, s.logged, received, ready)...)
	network = append(network, ready.Messages...)

	if !raft.IsEmptySnap(ready.Snapshot) {
		s.restore(ready.Snapshot)
	}
	for _, entry := range ready.CommittedEntries {
		s.applied = entry.Index
		if entry.Type == pb.EntryConfChange {
			s.useMembers(*s.ApplyConfChange(decodeChange(entry)), int(entry.Index-base))
		}
	}
	s.Advance(ready)
	if s.HasReady() {
		s.handleReady(pb.Message{})
	}
}

func (s *server) compact() {
	if s.applied >= must(s.disk.FirstIndex()) {
		must(s.disk.CreateSnapshot(s.applied, &s.members, fmt.Append(nil, s.lastChange)))
		check(s.disk.Compact(s.applied))
	}
}

// toggleVoter proposes to add a server, or to remove it if it is one of at least three voters.
func (s *server) toggleVoter(id uint64) {
	voters := slices.Clone(s.members.Voters)
	if k := slices.Index(voters, id); k < 0 {
		s.ProposeConfChange(pb.ConfChange{Type: pb.ConfChangeAddNode, NodeID: id, Context: encodeVoters(append(voters, id))})
	} else if len(voters) > 2 {
		s.ProposeConfChange(pb.ConfChange{Type: pb.ConfChangeRemoveNode, NodeID: id, Context: encodeVoters(slices.Delete(voters, k, k+1))})
	}
}

func main() {
	flag.Parse()
	random := rand.New(rand.NewSource(*seed))
	servers := make([]*server, 4)
	for k := range servers {
		servers[k] = &server{id: uint64(k + 1), disk: newDisk()}
		servers[k].restart()
	}
	pick := func() *server { return servers[random.Intn(len(servers))] }
	cutOff, reads := pick().id, 0

	// The library may drop a proposal or a message, just as the network may, so those errors are ignored.
	for round := range *rounds {
		s, received := pick(), pb.Message{}
		isLeader := s.logged.RaftState == raft.StateLeader
		switch dice := random.Intn(200); {
		case dice < 1:
			cutOff = s.id
		case dice < 2:
			s.restart()
		case dice < 5:
			s.Campaign() // The library's own election timer cannot be seeded.
		case dice < 8:
			s.compact()
		case dice < 11:
			reads++
			printStep(step{Does: "beginRead"})
			s.ReadIndex(fmt.Append(nil, reads))
		case dice < 21:
			s.Propose(fmt.Append(nil, round%1000))
		case dice < 26 && isLeader:
			s.toggleVoter(pick().id)
		case dice < 60 && isLeader:
			s.ReportSnapshot(pick().id, raft.SnapshotFailure) // A lost snapshot must be sent again.
			s.Tick()
		case len(network) > 0:
			// Any message may be next. Some stay, and arrive twice. A request for a read index must not, because its
			// number also identifies the heartbeats, and so old answers would count again.
			k := random.Intn(len(network))
			received = network[k]
			if random.Intn(20) > 0 || received.Type == pb.MsgReadIndex {
				network = slices.Delete(network, k, k+1)
			}
			if random.Intn(10) == 0 || cutOff == received.From || cutOff == received.To {
				continue
			}
			received.Entries = slices.Clone(received.Entries) // The receiver may change them.
			s = servers[received.To-1]
			s.Step(received)
		}
		s.handleReady(received)
	}
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
