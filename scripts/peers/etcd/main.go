// A load generator for etcd. Like etcd's own tools/benchmark, it sends puts to the leader through etcd's gRPC client.
// Each client waits for its answer before it sends the next put.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"
	"sort"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/clientv3"
)

const (
	valueBytes     = 256
	keyCount       = 100000 // The keys are written in order, again and again.
	maxConnections = 16     // The clients share these.
	warmUp         = time.Second
	syncsMetric    = "etcd_disk_wal_fsync_duration_seconds_count"
)

const (
	warmingUp = iota
	measuring
	finished
)

// The number of puts so far, in all measurements. It also selects the next key.
var putCount atomic.Int64

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func parseNumbers(commaSeparated string) (numbers []int) {
	for _, field := range strings.Split(commaSeparated, ",") {
		number, err := strconv.Atoi(field)
		check(err)
		numbers = append(numbers, number)
	}
	return numbers
}

func connect(endpoints ...string) *clientv3.Client {
	client, err := clientv3.New(clientv3.Config{Endpoints: endpoints, DialTimeout: 5 * time.Second})
	check(err)
	return client
}

func findLeader(endpoints []string) string {
	client := connect(endpoints...)
	defer client.Close()
	for _, endpoint := range endpoints {
		status, err := client.Status(context.Background(), endpoint)
		if err == nil && status.Leader == status.Header.MemberId {
			return endpoint
		}
	}
	log.Fatal("etcd has no leader")
	return ""
}

// countSyncs returns how often a server has synced its log since it started.
func countSyncs(endpoint string) float64 {
	response, err := http.Get(endpoint + "/metrics")
	check(err)
	defer response.Body.Close()
	metrics, err := io.ReadAll(response.Body)
	check(err)
	return numberAfter(syncsMetric, string(metrics))
}

// runClient sends puts until the measurement has finished, and returns the latencies of the measured ones.
func runClient(connection *clientv3.Client, phase *atomic.Int32, failures *atomic.Int64) []time.Duration {
	value := strings.Repeat("x", valueBytes)
	latencies := make([]time.Duration, 0, 4096)
	for phase.Load() != finished {
		start := time.Now()
		_, err := connection.Put(context.Background(), fmt.Sprintf("%08d", putCount.Add(1)%keyCount), value)
		if phase.Load() != measuring {
			continue
		}
		if err == nil {
			latencies = append(latencies, time.Since(start))
		} else {
			failures.Add(1)
			time.Sleep(time.Millisecond)
		}
	}
	return latencies
}

// measure runs the clients against the leader, and prints the result as one JSON object.
func measure(leader string, serverPids []int, clients int, duration time.Duration) {
	var connections []*clientv3.Client
	for len(connections) < clients && len(connections) < maxConnections {
		connection := connect(leader)
		defer connection.Close()
		connections = append(connections, connection)
	}
	syncsBefore, putsBefore := countSyncs(leader), putCount.Load()

	var phase atomic.Int32
	var failures atomic.Int64
	var running sync.WaitGroup
	latenciesByClient := make([][]time.Duration, clients)
	for i := range latenciesByClient {
		running.Add(1)
		go func(i int) {
			defer running.Done()
			latenciesByClient[i] = runClient(connections[i%len(connections)], &phase, &failures)
		}(i)
	}
	time.Sleep(warmUp)
	before, start := readUsage(serverPids), time.Now()
	phase.Store(measuring)
	time.Sleep(duration)
	phase.Store(finished)
	seconds := time.Since(start).Seconds()
	after := readUsage(serverPids)
	running.Wait()

	var latencies []time.Duration
	for _, ofClient := range latenciesByClient {
		latencies = append(latencies, ofClient...)
	}
	if len(latencies) == 0 {
		log.Fatal("no put succeeded")
	}
	sort.Slice(latencies, func(i, j int) bool { return latencies[i] < latencies[j] })
	percentileMs := func(share float64) float64 {
		return latencies[int(share*float64(len(latencies)-1))].Seconds() * 1e3
	}
	puts := float64(len(latencies))
	cpuSeconds := after.cpuSeconds - before.cpuSeconds
	otherCPUSeconds := after.machineCPUSeconds - before.machineCPUSeconds - cpuSeconds
	putsPerSync := float64(putCount.Load()-putsBefore) / (countSyncs(leader) - syncsBefore)
	fmt.Printf(`{"clients":%d,"ops_s":%.0f,"p50_ms":%.3f,"p99_ms":%.3f,"p999_ms":%.3f,"cpu_s_per_1000":%.4f,`+
		`"srv_rss_MiB":%.0f,"foreign_cores":%.2f,"errs":%d,"puts_per_leader_fsync":%.1f}`+"\n",
		clients, puts/seconds, percentileMs(0.5), percentileMs(0.99), percentileMs(0.999), cpuSeconds/puts*1000,
		after.serverMiB, otherCPUSeconds/seconds, failures.Load(), putsPerSync)
}

func main() {
	endpoints := flag.String("endpoints", "", "the servers' client URLs, separated by commas")
	serverPids := flag.String("server-pids", "", "the servers' process ids, separated by commas")
	clientCounts := flag.String("clients", "1", "the number of clients of each measurement, separated by commas")
	duration := flag.Duration("duration", 5*time.Second, "the time of each measurement, after the warm-up")
	flag.Parse()

	leader := findLeader(strings.Split(*endpoints, ","))
	for _, clients := range parseNumbers(*clientCounts) {
		measure(leader, parseNumbers(*serverPids), clients, *duration)
	}
}
