// Writes and reads a key at a gateway. Usage: API_KEY=... go run . HOST:PORT
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"

	quoratev1 "example.com/shop/quorate/v1"
)

func main() {
	connection, err := grpc.NewClient(os.Args[1], grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		log.Fatal(err)
	}
	defer connection.Close()
	kv := quoratev1.NewKvClient(connection)

	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	ctx = metadata.AppendToOutgoingContext(ctx, "authorization", "Bearer "+os.Getenv("API_KEY"))

	key := []byte("city/rome")
	if _, err := kv.Put(ctx, &quoratev1.PutRequest{Key: key, Value: []byte("Rome")}); err != nil {
		log.Fatal(err)
	}
	found, err := kv.Get(ctx, &quoratev1.GetRequest{Key: key})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Printf("%s = %s\n", found.Kv.Key, found.Kv.Value)
}
