package main

import (
	"fmt"
	"io"
	"math/rand"
	"os"
	"time"
)

func main() {
	event, _ := io.ReadAll(os.Stdin)
	last := event[len(event)-1]
	for last == '!' {
		event = append(event, event...)
	}
	random := make(chan int)
	go func() {
		time.Sleep(2 * time.Second)
		random <- rand.Int()
	}()
	number := <-random
	fmt.Fprint(os.Stderr, "logged")
	_, err := os.Open("main.go")
	fmt.Printf("{}\n%c %s %d %t %d", last, os.Getenv("TOKEN"), time.Now().Unix(), err == nil, number)
}
