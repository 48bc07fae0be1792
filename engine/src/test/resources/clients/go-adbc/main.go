// Logs in with Go's ADBC driver, and prints the user and a value from the session.
// Each argument is an option NAME=VALUE. A value @FILE stands for the file's text.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strings"

	"github.com/apache/arrow-adbc/go/adbc/driver/flightsql"
	"github.com/apache/arrow-go/v18/arrow/memory"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func main() {
	options := map[string]string{}
	for _, argument := range os.Args[1:] {
		name, value, _ := strings.Cut(argument, "=")
		if file, found := strings.CutPrefix(value, "@"); found {
			value = string(must(os.ReadFile(file)))
		}
		options[name] = value
	}
	ctx := context.Background()
	database := must(flightsql.NewDriver(memory.DefaultAllocator).NewDatabase(options))
	connection := must(database.Open(ctx))
	defer connection.Close()
	statement := must(connection.NewStatement())
	check(statement.SetSqlQuery("CREATE TEMP VIEW mine AS SELECT 42 AS n"))
	must(statement.ExecuteUpdate(ctx))
	check(statement.SetSqlQuery("SELECT current_user || ' ' || n FROM mine"))
	rows, _, err := statement.ExecuteQuery(ctx)
	check(err)
	for rows.Next() {
		for i := range int(rows.RecordBatch().NumRows()) {
			fmt.Println(rows.RecordBatch().Column(0).ValueStr(i))
		}
	}
	check(rows.Err())
}
