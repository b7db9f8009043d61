// The event arrives on standard input and the response goes to standard output. Each is a line of JSON and a body.
package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"os"
)

func main() {
	event, err := io.ReadAll(os.Stdin)
	if err != nil {
		log.Fatal(err)
	}
	head, body, _ := bytes.Cut(event, []byte("\n"))
	var request struct{ Method, URL string }
	if err := json.Unmarshal(head, &request); err != nil {
		log.Fatal(err)
	}

	// Standard error is the app's log.
	fmt.Fprintln(os.Stderr, request.Method, request.URL)

	fmt.Println(`{"status":200,"headers":[["content-type","text/plain"]]}`)
	fmt.Printf("%s from Go! The request had %d bytes.\n", os.Getenv("GREETING"), len(body))
}
