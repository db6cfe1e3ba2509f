// go-ora: checks USER PASSWORD DSN. Prints a line for each check: its name, a tab, its error.
package main

import (
	"database/sql"
	"fmt"
	"os"
	"strings"
	"time"

	ora "github.com/sijms/go-ora/v3"
	"github.com/sijms/go-ora/v3/types"
)

func must[T any](value T, err error) T {
	same(nil, err)
	return value
}

func same(expected, got any) {
	if expected != got {
		panic(fmt.Sprintf("expected %.99v, got %.99v", expected, got))
	}
}

func value[T any](db *sql.DB, query string, binds ...any) (found T) {
	same(nil, db.QueryRow(query, binds...).Scan(&found))
	return
}

func check(name string, run func(db *sql.DB)) {
	defer func() {
		if err := recover(); err != nil {
			fmt.Printf("%s\t%q\n", name, fmt.Sprint(err))
		}
	}()
	db := must(sql.Open("oracle", fmt.Sprintf("oracle://%s:%s@%s", os.Args[1], os.Args[2], os.Args[3])))
	defer db.Close()
	must(db.Exec("delete from visit"))
	run(db)
	fmt.Printf("%s\t\n", name)
}

func main() {
	check("logon, ping and errors", func(db *sql.DB) {
		same(nil, db.Ping())
		_, err := db.Exec("delete from nowhere")
		same(true, strings.Contains(fmt.Sprint(err), "ORA-00942"))
	})
	check("many rows, executed again", func(db *sql.DB) {
		query := must(db.Prepare("select level, 'n' || level from dual connect by level <= :1"))
		for _, wanted := range []int{300, 2} {
			count := 0
			for rows := must(query.Query(wanted)); rows.Next(); count++ {
			}
			same(wanted, count)
		}
	})
	check("binds, arrays and transactions", func(db *sql.DB) {
		seen := time.Date(2026, 2, 3, 4, 5, 6, 0, time.UTC)
		must(db.Exec("insert into visit (id, name, fee, seen) values (:1, :2, :3, :4)", 1, "患者", 12.5, seen))
		tx := must(db.Begin())
		same(int64(2), must(must(tx.Exec("insert into visit (id) values (:1)", []int{2, 3})).RowsAffected()))
		same(nil, tx.Rollback())
		same("患者12.5", value[string](db, "select name || fee from visit order by id desc"))
		same(3, value[time.Time](db, "select seen from visit").Day())
	})
	check("CLOBs", func(db *sql.DB) {
		text := strings.Repeat("主诉:ab", 20000)
		var note types.Clob
		same(nil, note.SetValue(text))
		must(db.Exec("insert into visit (id, note) values (1, :1)", &note))
		same(text, value[string](db, "select note from visit"))
	})
	check("OUT arguments and REF CURSORs", func(db *sql.DB) {
		var twice int64
		var cursor ora.RefCursor
		must(db.Exec("begin :1 := 2 * :2; open :3 for select 7 from dual; end;", sql.Out{Dest: &twice}, 4, sql.Out{Dest: &cursor}))
		same(int64(8), twice)
		same(true, must(cursor.Query()).Next_())
	})
}
