// The load of "system-test/bench fleet": imitated Kubernetes control planes on etcd's own Go client.
//
// The benchmark controls the program through its standard input, and the program ends with that input.
//
//	probe N   Each plane writes the rising number N to all its resources. A watch has caught up when it has delivered that write.
//	progress  Prints how many watches have caught up and how much a lister has stored, as a line of JSON.
//	report    Prints the tally since the previous report, as a line of JSON.
package main

import (
	"bufio"
	"encoding/json"
	"flag"
	"log"
	"os"
	"strconv"
	"strings"
)

// Planes start this many at a time, so that the start is as fast as the servers are, but is no crowd.
const startingPlanes = 3

func main() {
	backends := flag.String("backends", "", "the servers, as HOST:PORT=HEALTH_URL with commas")
	authority := flag.String("ca", "", "the authority of the servers' certificates")
	credentials := flag.String("credentials", "", "the directory with N/client.pem and N/client.key for each plane N")
	first := flag.Int("first", 1, "the number of the first plane")
	count := flag.Int("count", 1, "the number of planes")
	role := flag.String("role", "plane", "plane, watcher (a plane that only watches), or lister")
	megabytes := flag.Int("megabytes", 100, "the size of a lister's list")
	flag.Parse()

	servers := newBalancer(*backends, *authority)
	var planes []*plane
	for number := *first; number < *first+*count; number++ {
		connect := servers.connector(*credentials, number)
		switch *role {
		case "plane", "watcher":
			planes = append(planes, newPlane(number, connect, *role == "plane"))
		case "lister":
			go runLister(number, connect, *megabytes)
		default:
			log.Fatalf("unknown role %q", *role)
		}
	}
	go start(planes)
	serveCommands(planes)
}

func start(planes []*plane) {
	slots := make(chan struct{}, startingPlanes)
	for _, p := range planes {
		slots <- struct{}{}
		go func() {
			p.start()
			<-slots
		}()
	}
}

func serveCommands(planes []*plane) {
	output := json.NewEncoder(os.Stdout)
	probe := 0
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		switch command, argument, _ := strings.Cut(input.Text(), " "); command {
		case "probe":
			number, err := strconv.Atoi(argument)
			must(err)
			probe = number
			for _, p := range planes {
				go p.probe(number)
			}
		case "progress":
			caughtUp := 0
			for _, p := range planes {
				caughtUp += p.caughtUp(probe)
			}
			must(output.Encode(map[string]int{"caught_up": caughtUp, "stored_bytes": int(storedBytes.Load())}))
		case "report":
			must(output.Encode(takeTally()))
		default:
			log.Fatalf("unknown command %q", command)
		}
	}
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
