// Uses pgx as its manual does. The argument is a URL.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func main() {
	ctx := context.Background()
	conn, err := pgx.Connect(ctx, os.Args[1])
	check(err)
	check(conn.Ping(ctx))
	for _, mode := range []pgx.QueryExecMode{pgx.QueryExecModeCacheStatement, pgx.QueryExecModeExec, pgx.QueryExecModeSimpleProtocol} {
		var balance float64
		var tags []string
		var ts time.Time
		query := "SELECT balance, tags, ts FROM customers WHERE id = $1 AND ts < $2"
		check(conn.QueryRow(ctx, query, mode, 3, time.Now()).Scan(&balance, &tags, &ts))
		fmt.Println(balance, tags, ts.UTC().Year())
	}
	var counts [2]int
	batch := &pgx.Batch{}
	for i := range counts {
		batch.Queue("SELECT count(*) FROM orders WHERE id < $1", 10+i).QueryRow(func(row pgx.Row) error {
			return row.Scan(&counts[i])
		})
	}
	check(conn.SendBatch(ctx, batch).Close())
	var failure *pgconn.PgError
	errors.As(pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error {
		_, err := tx.Exec(ctx, "SELECT nope")
		return err
	}), &failure)
	fmt.Println(counts, failure.Code)
	check(conn.Close(ctx))
}
