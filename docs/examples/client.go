// Quorate over plain HTTP. Set QUORATE_URL, and QUORATE_TOKEN to an API key.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"strings"
	"time"
)

const key = "examples/go"

// The timeout also replaces a watch whose connection is dead.
var client = http.Client{Timeout: time.Minute}

type change struct {
	Type       string
	Key, Value any // A string, or {"base64": …} for other bytes.
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func send(method, path, body string, header ...string) (*http.Response, error) {
	request, err := http.NewRequest(method, os.Getenv("QUORATE_URL")+path, strings.NewReader(body))
	check(err)
	request.Header.Set("Authorization", "Bearer "+strings.TrimSpace(os.Getenv("QUORATE_TOKEN")))
	if len(header) == 2 && header[1] != "" {
		request.Header.Set(header[0], header[1])
	}
	return client.Do(request)
}

// call ends the program at any error but a failed condition.
func call(method, path, body string, header ...string) (*http.Response, []byte) {
	response, err := send(method, path, body, header...)
	check(err)
	defer response.Body.Close()
	content, err := io.ReadAll(response.Body)
	check(err)
	if response.StatusCode >= 400 && response.StatusCode != http.StatusPreconditionFailed {
		log.Fatal(string(content))
	}
	return response, content
}

// watch passes changes on until done returns true, and returns its position.
// After an interruption, it resumes without a gap.
func watch(position string, done func([]change) bool) string {
	for ; ; time.Sleep(time.Second) {
		response, err := send("GET", "/v1/watch?key="+key, "", "Last-Event-ID", position)
		if err != nil {
			log.Print("reconnecting: ", err)
			continue
		}
		if response.StatusCode >= 400 && response.StatusCode < 429 {
			log.Fatal(response.Status) // After 410, read the keys again: the position has left the history.
		}
		lines, event := bufio.NewReader(response.Body), map[string]string{"id": position}
		for line, err := lines.ReadString('\n'); err == nil; line, err = lines.ReadString('\n') {
			name, value, _ := strings.Cut(strings.TrimSuffix(line, "\n"), ": ")
			event[name] = value
			if line == "\n" && event["data"] != "" {
				var data struct{ Changes []change }
				check(json.Unmarshal([]byte(event["data"]), &data))
				position, event["data"] = event["id"], ""
				if done(data.Changes) {
					response.Body.Close()
					return position
				}
			}
		}
		response.Body.Close()
	}
}

func main() {
	call("PUT", "/v1/kv/"+key, "one")
	current, value := call("GET", "/v1/kv/"+key, "")
	fmt.Println("get:", string(value))
	start := watch("", func([]change) bool { return true })

	// Only the first of two writes with the same ETag succeeds.
	for _, value := range []string{"two", "three"} {
		response, _ := call("PUT", "/v1/kv/"+key, value, "If-Match", current.Header.Get("ETag"))
		if response.StatusCode == http.StatusPreconditionFailed {
			fmt.Println("conflict:", value)
		}
	}

	// The watch resumes, and gets the change that it has missed.
	watch(start, func(changes []change) bool {
		for _, change := range changes {
			fmt.Println("watch:", change.Value)
		}
		return len(changes) > 0
	})

	// For work that outlasts the TTL, renew the lease with PUT /v1/leases/{id}.
	var lock struct {
		Lease        string
		FencingToken int64 `json:"fencing_token"`
	}
	_, granted := call("POST", "/v1/locks/"+key+"?ttl=30s&wait=10s", "")
	check(json.Unmarshal(granted, &lock))
	defer call("DELETE", "/v1/leases/"+lock.Lease, "")
	fmt.Println("lock:", lock.FencingToken)
}
